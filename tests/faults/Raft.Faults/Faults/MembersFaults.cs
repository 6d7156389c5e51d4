using Raft.Faults.Cluster;

namespace Raft.Faults.Faults;

/// <summary>Changes of the members, with the commands that an operator uses.</summary>
internal static class MembersFaults
{
    private const double AfterwardsSeconds = 1;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly int[] Outsiders = [3, 4];

    /// <summary>Starts a blank node at the free place.</summary>
    public static async Task StartSpareAsync(FaultCluster cluster, CancellationToken cancellationToken)
    {
        await new Settling(cluster).WaitAsync(Patience, cancellationToken);
        var spare = SpareOf(cluster);
        if (Directory.Exists(cluster.DataOf(spare))) Directory.Delete(cluster.DataOf(spare), recursive: true);
        await StartOutsideAsync(cluster, spare, cancellationToken);
    }

    /// <summary>
    /// Any member is replaced by the node at the free place. Clients use it for another moment, in which it must not return
    /// outdated data, and then it stops.
    /// </summary>
    public static async Task ReplaceAsync(Scene scene)
    {
        var (old, spare) = (scene.Shuffled()[0], SpareOf(scene.Cluster));
        await RunAsync(scene, "replace", FaultCluster.NameOf(old), FaultCluster.NameOf(spare));
        scene.Cluster.Members.Add(spare);
        await scene.HoldAsync(AfterwardsSeconds);
        scene.Cluster.Members.Remove(old);
        await scene.Cluster.StopAsync(old);
    }

    /// <summary>Starts two more nodes. After the first round they are running already, as former members.</summary>
    public static async Task StartOutsidersAsync(FaultCluster cluster, CancellationToken cancellationToken)
    {
        await new Settling(cluster).WaitAsync(Patience, cancellationToken);
        await Task.WhenAll(Outsiders.Where(node => !cluster.IsRunning(node))
            .Select(node => StartOutsideAsync(cluster, node, cancellationToken)));
    }

    /// <summary>Two more nodes become voters, one after the other, and are removed again.</summary>
    public static async Task GrowAndShrinkAsync(Scene scene)
    {
        foreach (var node in Outsiders)
        {
            await RunAsync(scene, "add", FaultCluster.NameOf(node));
            scene.Cluster.Members.Add(node);
        }

        foreach (var node in Outsiders)
        {
            await RunAsync(scene, "remove", FaultCluster.NameOf(node));
            scene.Cluster.Members.Remove(node);
        }
    }

    /// <summary>Starts a node, and waits until it announces itself to the members.</summary>
    private static async Task StartOutsideAsync(FaultCluster cluster, int node, CancellationToken cancellationToken)
    {
        await cluster.StartAsync(node);
        await cluster.WaitForLineAsync(node, "has no cluster yet", Patience, cancellationToken);
        await cluster.WarmAsync(node);
    }

    private static int SpareOf(FaultCluster cluster) =>
        Enumerable.Range(0, FaultCluster.Places).Except(cluster.Members.Nodes).Single();

    /// <summary>Runs <c>raft members</c>, which returns when the change is done.</summary>
    private static Task RunAsync(Scene scene, params string[] change) =>
        RaftCommand.RunAsync(["members", .. change, "--node", FaultCluster.UrlOf(scene.Leader)], scene.Cancellation);
}
