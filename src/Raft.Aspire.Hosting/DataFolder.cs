using System.Globalization;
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
    }
}
