using System.Globalization;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Sql;

/// <summary>
/// The file in which <c>raft recover</c> asks a service for a recovery, which needs the service's state machines. One file
/// decides for all groups at once. It names the clusters that it replaces, and it expires, so it can stay.
/// </summary>
internal static class RecoveryFile
{
    private const string Name = "recovery";
    private const string DateFormat = "yyyy-MM-dd'T'HH:mm:ss'Z'";

    /// <summary>Replaces the file. It is durable when the method returns.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public static void Write(string folder, ClusterRecovery recovery) => FileSync.Replace(
        Path.Combine(folder, Name),
        $"cluster {recovery.Cluster}\nnode {recovery.Node}\nothers {string.Join(' ', recovery.Others)}\n"
        + $"former {string.Join(' ', recovery.Former!)}\n"
        + $"decided {recovery.DecidedAt!.Value.UtcDateTime.ToString(DateFormat, CultureInfo.InvariantCulture)}\n"
        + (recovery.Floor == default ? "" : $"floor {recovery.IndexFloor} {recovery.TermFloor}\n")
        + (recovery.Abandoned.Count == 0 ? "" : $"abandon {string.Join(' ', recovery.Abandoned)}\n"));

    /// <summary>Returns the recovery that a folder asks for; null for none.</summary>
    /// <exception cref="RaftConfigurationException">The file is damaged, or can't be read.</exception>
    public static ClusterRecovery? Read(string folder)
    {
        var path = Path.Combine(folder, Name);
        if (!File.Exists(path)) return null;
        try
        {
            return Parse(File.ReadAllLines(path)) is { } recovery && recovery.WhyUnsafe() is null
                ? recovery
                : throw new RaftConfigurationException(
                    $"{path} is damaged. Delete it, and run raft recover again if the service has not started since.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RaftConfigurationException($"{path} can't be read: {e.Message}", e);
        }
    }

    private static ClusterRecovery? Parse(string[] lines) =>
        lines.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).ToArray()
            is [["cluster", var cluster], ["node", var node], ["others", .. var others], ["former", .. var former], .. var rest]
            ? rest.Aggregate<string[], ClusterRecovery?>(
                new ClusterRecovery(new ClusterId(cluster), [.. others.Select(other => new NodeId(other))])
                {
                    Node = new NodeId(node),
                    Former = [.. former.Select(id => new ClusterId(id))],

                    // Nobody knows how old a file without a date is, so it has expired.
                    DecidedAt = DateTimeOffset.UnixEpoch,
                },
                With)
            : null;

    private static ClusterRecovery? With(ClusterRecovery? recovery, string[] line) => recovery is null ? null : line switch
    {
        ["decided", var text] when DateTimeOffset.TryParseExact(
            text, DateFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var date) =>
            recovery with { DecidedAt = date },
        ["floor", var first, var second] when long.TryParse(first, out var index) && long.TryParse(second, out var term) =>
            recovery with { IndexFloor = index, TermFloor = term },
        ["abandon", .. var groups] => recovery with { Abandoned = [.. groups.Select(group => new GroupId(group))] },
        _ => null,
    };
}
