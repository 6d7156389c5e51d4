using Raft.Actors.Backups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Archives.Layout;

internal static class SegmentHeaders
{
    /// <summary>A longer time without a cut before a change is a <see cref="Hole"/>. An election takes less.</summary>
    public static readonly TimeSpan MaxUnknown = TimeSpan.FromSeconds(10);

    /// <summary>Returns the sets of bases whose log is being continued.</summary>
    public static IEnumerable<BaseSet> BaseSets(this SegmentHeader header) =>
        new[] { header.Current, header.Next }.OfType<BaseSet>();

    /// <summary>Returns the groups that have no base, or one from before the build that leads them.</summary>
    public static IEnumerable<ArchivedGroup> LackedBy(this SegmentHeader header, BaseSet set)
    {
        var bases = set.Bases.ToDictionary(one => one.Group, one => one.Index);
        return header.Groups.Where(group => !bases.TryGetValue(group.Id, out var index) || index < group.BuildFrom);
    }

    /// <exception cref="InvalidDataException">The stream does not begin with this base.</exception>
    public static async Task<SnapshotBytes> ReadHeaderAsync(this ArchivedBase expected, Stream content, CancellationToken stop)
    {
        var header = await BackupFormat.ReadHeaderAsync(content, stop).ConfigureAwait(false);
        return BackupFormat.HashOf(header) == expected.HeaderHash
            ? header
            : throw new InvalidDataException("Its header is not the one that was uploaded.");
    }

    /// <summary>Returns the name of a base that is missing or has another size; null if there is none.</summary>
    public static string? FindLost(this BaseSet set, Dictionary<string, long> stored) =>
        set.Bases.FirstOrDefault(one => stored.GetValueOrDefault(one.Name) != one.Length)?.Name;

    /// <summary>Whether a group takes its state from the history's parent.</summary>
    public static bool Inherits(this BaseSet set) => set.Bases.Any(one => one.Inherited is not null);
}
