using Akka.Actor;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.Groups;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Joining;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Raft.Programs.Logging;

namespace Raft.Host.Hosting;

/// <summary>A running <c>raft node</c>: the node, its HTTP server, and its membership of the Akka cluster.</summary>
internal sealed class RunningNode : IRunningSystem
{
    /// <summary>
    /// How long a status query waits. A node responds only after it has read its journal, so the query is repeated.
    /// </summary>
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromSeconds(10);

    private readonly NodeHost _node;
    private readonly NodeServer _server;
    private readonly CancellationTokenSource _watches = new();

    private RunningNode(NodeHost node, NodeServer server, Task<Ending> ended)
    {
        _node = node;
        _server = server;
        var life = LifeWatch.RunAsync(node.Group.Inspection.FindFatalProblemAsync, LifeWatch.Interval, _watches.Token);
        Ended = node.Options.IsDataShared
            ? Task.WhenAny(ended, life, new TakeoverWatch(node).RunAsync(_watches.Token)).Unwrap()
            : Task.WhenAny(ended, life).Unwrap();
    }

    /// <inheritdoc/>
    public Task<Ending> Ended { get; }

    /// <summary>The options to restart the node.</summary>
    public NodeOptions Options => _node.Options with { NodeId = _node.Self.Id };

    /// <summary>For how long a stop waits for the scripts.</summary>
    public TimeSpan LeaderWorkTimeout => _node.Group.Settings.LeaderWorkTimeout;

    /// <summary>Starts the node.</summary>
    /// <param name="options">The configuration.</param>
    /// <param name="former">The state that earlier ActorSystems of this process left.</param>
    /// <param name="tools">Tools to start with it; null for none.</param>
    /// <exception cref="StartupException">The folder, an address or the configuration can't be used.</exception>
    public static async Task<RunningNode> StartAsync(NodeOptions options, RestartInfo former, OperatorTools? tools = null)
    {
        options.Api.Security.RequireListeners(options.Http, options.Security);
        var api = options.Api.WithData(options.DataFolder) with { Logins = options.Api.Logins ?? new Logins(options.Api.Time) };
        var node = NodeHost.Prepare(options with { Api = api });
        try
        {
            var halted = new TaskCompletionSource<Ending>(TaskCreationOptions.RunContinuationsAsynchronously);
            node.System.EventStream.Subscribe(
                node.System.ActorOf(Props.Create(() => new HaltListener(node.Self.Id, halted))), typeof(NodeHalted));
            var names = new KnownNames(node.Data.Folder, node.KnownMembers, new HostPort(node.Self.Host, node.Self.Port));
            if (node.GetGroups().Runtime.Starter.NodesOfCluster is { } directory) names.Guard(directory);
            await node.StartAsync().ConfigureAwait(false);
            tools?.Invoke(node.System, node.Group, node.Client);
            var joined = AkkaMembership.Join(node.System, Joining(node, names, former));
            var server = await NodeServer.StartAsync(node).ConfigureAwait(false);
            ProgramLog.Print($"{node.Self.Id} listens on {server.Api}/status");
            Greeting.Print(api, options.Http, server.Url);
            return new RunningNode(node, server, Task.WhenAny(joined, halted.Task).Unwrap());
        }
        catch
        {
            await node.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Stops the server, transfers leadership, leaves the Akka cluster and stops.</summary>
    public async ValueTask DisposeAsync()
    {
        await _watches.CancelAsync().ConfigureAwait(false);
        await _server.DisposeAsync().ConfigureAwait(false);
        await _node.DisposeAsync().ConfigureAwait(false);
        _watches.Dispose();
    }

    private static JoiningOptions Joining(NodeHost node, KnownNames names, RestartInfo former)
    {
        node.System.ActorOf(Props.Create(() => new KnownMembersWriter(node.KnownMembers)), "known-members");
        return new JoiningOptions
        {
            Seeds = node.Options.Seeds,
            Advertised = node.Options.Advertised,
            Known = () => names.Addresses,
            Names = names,
            Through = former.Through,
            Moves = former.Moves,
            RaftCluster = () => ClusterOfAsync(node),
        };
    }

    private static async Task<string?> ClusterOfAsync(NodeHost node)
    {
        try
        {
            return (await node.Group.GetStatusAsync(RecoveryTimeout).ConfigureAwait(false)).ClusterId.Value;
        }
        catch (NodeDownException)
        {
            return null;
        }
    }

    /// <summary>Ends the process when the node has halted.</summary>
    private sealed class HaltListener : ReceiveActor
    {
        public HaltListener(NodeId node, TaskCompletionSource<Ending> halted) => Receive<NodeHalted>(
            message => halted.TrySetException(new ProcessEndException($"{node} halted: {message.Reason}")));
    }
}
