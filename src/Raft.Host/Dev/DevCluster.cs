using Akka.Actor;
using Akka.Cluster;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Addresses;
using Raft.Host.Hosting;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;

namespace Raft.Host.Dev;

/// <summary>
/// The cluster of <c>raft dev</c>: real nodes with real faults. Besides the nodes there is an observer, a gateway without faults,
/// through which the dashboards of all nodes see the cluster, even those of crashed nodes.
/// </summary>
internal sealed class DevCluster(
    ActorSystem observer, RaftGateway group, DevLinks links, SlowMotion motion, LocalCluster local, DevNode[] nodes)
    : IAsyncDisposable
{
    private readonly SemaphoreSlim _oneAtATime = new(1);

    /// <summary>The nodes, sorted by name.</summary>
    public IReadOnlyList<DevNode> Nodes => nodes;

    /// <summary>The group, as the observer sees it.</summary>
    public RaftGateway Observer => group;

    /// <summary>The nodes as they were first started.</summary>
    public LocalCluster Local => local;

    /// <summary>The speed of the nodes, and their messages.</summary>
    public SlowMotion Motion => motion;

    /// <summary>The links between the nodes.</summary>
    public DevLinks Links => links;

    /// <summary>Starts all nodes.</summary>
    /// <param name="nodes">The options of each node.</param>
    /// <param name="clusterId">The id of the cluster.</param>
    /// <exception cref="StartupException">A node can't start.</exception>
    public static async Task<DevCluster> StartAsync(IReadOnlyList<NodeOptions> nodes, ClusterId? clusterId)
    {
        nodes = [.. nodes.Select(node => node with { Overrides = $"{ConnectionTimeouts(nodes.Count)}\n{node.Overrides}" })];
        var free = new OwnAddress(new HostPort("127.0.0.1", 0));
        var config = Hocon.Parse("the options", $"{nodes[0].Overrides}\n{Hocon.Remote(free)}")
            .WithFallback(Hocon.Load("gateway.conf", "common.conf"))
            .WithFallback(RaftConfig.Reference);
        var observer = ProcessTransport.StartSystem(nodes[0].Cluster, free, config, nodes[0].Security, nodes[0].Api, node: null);
        var motion = new SlowMotion(TimeProvider.System);
        try
        {
            var links = new DevLinks();
            var cluster = Cluster.Get(observer);
            cluster.Join(cluster.SelfAddress);
            var processes = nodes.Select(n => new DevProcess(n.NodeId!.Value, links, motion)).ToArray();
            var local = await LocalCluster.StartAsync(
                [.. processes.Zip(nodes, (process, node) => process.Inside(node))], clusterId, cluster.SelfAddress)
                .ConfigureAwait(false);
            var directory = ClusterDirectory.Start(observer, local.Nodes.Select(n => n.Self));
            DevNode[] all =
                [.. nodes.Select((node, i) => new DevNode(local.Nodes[i], node, processes[i], local.JoinAsync))];
            return new DevCluster(observer, new RaftGateway(observer, directory), links, motion, local, all);
        }
        catch
        {
            motion.Dispose();
            await ActorSystems.StopAsync(observer).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Runs an action on a node, after all earlier actions.</summary>
    /// <exception cref="FaultRefusedException">The action is not possible now.</exception>
    /// <exception cref="StartupException">The node can't start again.</exception>
    public async Task DoAsync(Func<Task> fault)
    {
        await _oneAtATime.WaitAsync().ConfigureAwait(false);
        try
        {
            await fault().ConfigureAwait(false);
        }
        finally
        {
            _oneAtATime.Release();
        }
    }

    /// <summary>
    /// Crashes a node and removes it from the Akka cluster: while it is unreachable there, no restarted node could join, and its
    /// messages would not be delivered.
    /// </summary>
    public async Task CrashAsync(DevNode node)
    {
        if (node.State == DevNodeState.Crashed) return;
        var address = node.Address;
        await node.CrashAsync().ConfigureAwait(false);
        Cluster.Get(observer).Down(address);
    }

    /// <summary>Ends all faults.</summary>
    /// <exception cref="StartupException">A node can't start again.</exception>
    public async Task HealAllAsync()
    {
        links.HealAll();
        foreach (var node in Nodes)
        {
            if (node.State == DevNodeState.Paused) node.Resume();
            if (node.State == DevNodeState.Crashed) await node.RestartAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Stops all nodes and the observer.</summary>
    public async ValueTask DisposeAsync()
    {
        Motion.Dispose();
        await Task.WhenAll(Nodes.Select(n => n.StopAsync()).Append(ActorSystems.StopAsync(observer))).ConfigureAwait(false);
        _oneAtATime.Dispose();
    }

    /// <summary>
    /// Every node connects to every other one at the same moment. With the usual timeouts, the TLS handshakes of nine nodes on a
    /// busy machine all time out and start again, without end.
    /// </summary>
    private static string ConnectionTimeouts(int nodes)
    {
        var seconds = nodes * (nodes - 1) / 2;
        return nodes <= 3
            ? ""
            : $"akka.remote.dot-netty.tcp {{ connection-timeout = {seconds}s, tls.handshake-timeout = {seconds}s }}";
    }
}
