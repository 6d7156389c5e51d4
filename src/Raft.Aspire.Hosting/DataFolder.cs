using System.Globalization;
using System.Security.Cryptography;
using Aspire.Hosting;

namespace Raft.Aspire.Hosting;

/// <summary>The folder that holds the folders of all nodes.</summary>
internal static class DataFolder
{
    /// <summary>
    /// Records the number of nodes, and refuses another one later. The log names the members, so fewer nodes might wait for a
    /// majority for ever, and further nodes would get no vote.
    /// </summary>
    public static void Prepare(RaftResource cluster)
    {
        var file = Path.Combine(Directory.CreateDirectory(cluster.DataFolder).FullName, "replicas");
        var wanted = cluster.Nodes.Count.ToString(CultureInfo.InvariantCulture);
        if (!File.Exists(file)) File.WriteAllText(file, wanted);
        var recorded = File.ReadAllText(file).Trim();
        if (recorded != wanted)
            throw new DistributedApplicationException(
                $"{cluster.DataFolder} holds a cluster of {recorded}, not {wanted}. Use WithReplicas({recorded}), or start an "
                + "empty cluster in another folder with WithDataFolder.");
        if (!File.Exists(cluster.TokenFile)) CreateToken(cluster.TokenFile);
    }

    /// <summary>Writes a token in the format of <c>raft</c>. A node would create it too late for the connection string.</summary>
    private static void CreateToken(string file)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using var writer = new StreamWriter(file, options);
        writer.WriteLine($"raft_{RandomNumberGenerator.GetHexString(64, lowercase: true)}");
    }
}
