using Raft.Actors.Groups;
using Raft.Host.Hosting;
using Raft.Programs.Addresses;

namespace Raft.Host.Dev;

/// <summary>The HTTP server of a <c>raft dev</c> node, across crashes and restarts of the node.</summary>
internal static class DevServer
{
    /// <summary>Starts the server, with the routes that inject faults and slow time down.</summary>
    /// <exception cref="AddressException">It can't listen on the address.</exception>
    public static Task<NodeServer> StartAsync(DevCluster cluster, DevNode node) => NodeServer.StartAsync(
        new DevGroup(node, cluster.Observer, cluster.Motion),
        () => node.Down is { } down ? throw new NodeDownException(down) : node.Client,
        node.Options.Http,
        ProcessTransport.Serve(node.Options.Api, cluster.Observer.Inspection.System, warningOfPeers: null),
        more: routes =>
        {
            new FaultRoutes(cluster).Map(routes);
            new MotionRoutes(cluster.Motion).Map(routes);
        });
}
