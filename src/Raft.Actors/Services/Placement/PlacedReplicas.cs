using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Nodes;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Placement;

/// <summary>
/// This process's nodes of the catalogue's groups, which come and go, and the work that goes with them. Akka.Remote remembers the
/// actor that a path led to, so the supervisor at a node's path stays, with a <see cref="Redirector"/> in between. Thread-safe.
/// </summary>
/// <param name="system">The ActorSystem.</param>
/// <param name="settings">The settings of this process's node of the system group.</param>
/// <param name="directory">The addresses of all processes.</param>
/// <param name="program">The program's groups.</param>
/// <param name="routes">Knows where the groups are.</param>
internal sealed class PlacedReplicas(
    ActorSystem system, RaftSettings settings, NodeDirectory directory, PlacedProgram program, GroupRoutes routes)
{
    private static readonly TimeSpan WorkTimeout = TimeSpan.FromSeconds(10);

    private readonly ILoggingAdapter _log = LogOf(system);

    /// <summary>The source of its lines is a word for operators, and their class selects the category.</summary>
    public static ILoggingAdapter LogOf(ActorSystem system) =>
        new BusLogging(system.EventStream, "Placement", typeof(PlacedReplicas), system.Settings.LogFormatter);
    private readonly Lock _changes = new();
    private readonly Dictionary<GroupId, (IActorRef Supervisor, Redirector Redirector)> _seats = [];
    private readonly ConcurrentDictionary<GroupId, RunningNode> _running = new();
    private readonly ConcurrentDictionary<GroupId, RaftGroup> _handles = new();
    private readonly List<(Func<CatalogEntry, bool> Wants, Func<CatalogEntry, RaftGroup, CancellationToken, Task> Work)>
        _work = [];

    /// <summary>Returns this process's node of a group; null if it has none now.</summary>
    public RaftGroup? Find(GroupId group) => _running.GetValueOrDefault(group)?.Group;

    /// <summary>Returns the client that contacts this process's node first; null unless every process has one.</summary>
    public IRaftClient? ClientOf(GroupId group) => _running.GetValueOrDefault(group)?.Client;

    /// <inheritdoc cref="Redirector.Problem"/>
    public string? ProblemOf(GroupId group)
    {
        lock (_changes) return _seats.GetValueOrDefault(group).Redirector?.Problem;
    }

    /// <summary>Returns a placed group, which stays valid while this process's replica comes and goes.</summary>
    /// <exception cref="RaftConfigurationException">A setting is wrong, or the program does not know the kind.</exception>
    public RaftGroup HandleOf(CatalogEntry entry) => _handles.GetOrAdd(entry.Id, id => new RaftGroup(
        program.SettingsOf(entry, members: []),
        routes.NodesOf(entry),
        SeatOf(id, entry.Name).Supervisor,
        new MovingReplica(routes.GatewayOf(entry), () => Find(id), (work, ends) => RunWithEachAsync(id, work, ends))));

    /// <summary>Lets this process answer for a group under its name, by which clients outside the service ask for it.</summary>
    public void Announce(CatalogEntry entry)
    {
        if (entry.BelongsToProgram) _ = SeatOf(new GroupId(entry.Name), entry.Name);
    }

    /// <summary>Runs work with each node of some groups, now and later. Its token is cancelled before the node stops.</summary>
    public void RunWithEach(Func<CatalogEntry, bool> wants, Func<CatalogEntry, RaftGroup, CancellationToken, Task> work)
    {
        lock (_changes)
        {
            _work.Add((wants, work));
            foreach (var node in _running.Values.Where(node => wants(node.Entry) && !node.Stops.IsCancellationRequested))
                node.Work.Add(ObserveAsync(node, work));
        }
    }

    /// <inheritdoc cref="IPlacedProcess.StartAsync"/>
    public void Start(CatalogEntry entry, IReadOnlyList<RaftMember> first, Func<RaftSettings, RaftSettings> guarded)
    {
        var (supervisor, redirector) = SeatOf(entry.Id, entry.Name);
        try
        {
            if (!settings.IsPlacementOn)
            {
                first = FullReplication.MembersOf(entry, directory.Find(settings.NodeId));
                foreach (var member in first) directory.PutIfNew(member);
            }

            var own = guarded(program.SettingsOf(entry, first));
            IStateMachine NewMachine() => program.Kinds[entry.Kind].StateMachine(entry.Name);
            StateMachineTrial.Run(NewMachine);
            var group = RaftGroup.Start(system, own, NewMachine, directory, supervisor);
            var node = new RunningNode(entry, group, settings.IsPlacementOn ? null : group.CreateClient());
            lock (_changes)
            {
                _running[entry.Id] = node;
                node.Work.AddRange(
                    _work.Where(one => one.Wants(entry)).Select(one => ObserveAsync(node, one.Work)).ToArray());
            }
        }
        catch (Exception e) when (!system.WhenTerminated.IsCompleted)
        {
            _log.Warning("{Node} can't run group {Group}: {Reason}", settings.NodeId, entry.Name, e.Message);
            redirector.Problem = e.Message.TrimEnd('.');
        }
    }

    /// <inheritdoc cref="IPlacedProcess.StopAsync"/>
    public async Task StopAsync(CatalogEntry entry)
    {
        SeatOf(entry.Id, entry.Name).Redirector.Problem = null;
        if (!_running.TryGetValue(entry.Id, out var node)) return;
        await node.Stops.CancelAsync().ConfigureAwait(false);
        Task work;
        lock (_changes) work = Task.WhenAll(node.Work);
        await work.WaitAsync(WorkTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (node.Client is { } client) await client.DisposeAsync().ConfigureAwait(false);
        await node.Group.StopAsync().ConfigureAwait(false);
        _running.TryRemove(entry.Id, out _);
    }

    /// <summary>Ends the supervisor of a group that was dropped, whose id is never used again.</summary>
    public void Forget(CatalogEntry entry)
    {
        if (program.Groups.Any(own => own.Id == entry.Id))
        {
            var problem = SeatOf(entry.Id, entry.Name).Redirector.Problem = "the group was dropped, so give it another name";
            _log.Error("{Node} can't run group {Group}: {Reason}.", settings.NodeId, entry.Name, problem);
            return;
        }

        _handles.TryRemove(entry.Id, out _);
        lock (_changes)
        {
            if (_seats.Remove(entry.Id, out var seat)) system.Stop(seat.Supervisor);
        }
    }

    /// <summary>Unlike <see cref="RunWithEach"/>, it ends, and throws what the work throws.</summary>
    private async Task RunWithEachAsync(GroupId group, Func<RaftGroup, CancellationToken, Task> work, CancellationToken ends)
    {
        var current = Task.CompletedTask;
        var failed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        async Task RunAsync(RaftGroup node, CancellationToken stops)
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(stops, ends);
            var running = work(node, either.Token);
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (running.IsFaulted) failed.TrySetFromTask(running);
        }

        Func<CatalogEntry, bool> wants = entry => entry.Id == group;
        RunWithEach(wants, (_, node, stops) => current = RunAsync(node, stops));
        try
        {
            await Task.WhenAny(failed.Task, system.WhenTerminated).Unwrap().WaitAsync(ends).ConfigureAwait(false);
        }
        finally
        {
            lock (_changes) _work.RemoveAll(one => one.Wants == wants);
            await current.ConfigureAwait(false);
        }
    }

    private (IActorRef Supervisor, Redirector Redirector) SeatOf(GroupId group, string name)
    {
        lock (_changes)
        {
            if (_seats.TryGetValue(group, out var seat)) return seat;
            var redirector = new Redirector(name, settings.NodeId, routes);
            var supervisor =
                system.ActorOf(RaftNodeSupervisor.Vacant(settings, redirector.Answer), RaftNodeSupervisor.NameOf(group));
            return _seats[group] = (supervisor, redirector);
        }
    }

    private async Task ObserveAsync(RunningNode node, Func<CatalogEntry, RaftGroup, CancellationToken, Task> work)
    {
        try
        {
            await work(node.Entry, node.Group, node.Stops.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The node or the process stops.
        }
        catch (Exception e)
        {
            _log.Error(e, "The work of {Node} with its node of group {Group} has failed.", settings.NodeId, node.Entry.Name);
        }
    }

    private sealed record RunningNode(CatalogEntry Entry, RaftGroup Group, IRaftClient? Client)
    {
        public CancellationTokenSource Stops { get; } = new();

        public List<Task> Work { get; } = [];
    }
}
