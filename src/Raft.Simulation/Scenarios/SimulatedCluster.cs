using Akka.Actor;
using Raft.Actors.Nodes;
using Raft.Actors.StateMachines;
using Raft.Simulation.Checks;
using Raft.Simulation.Checks.Elections;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Network;
using Raft.Simulation.Traces;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Scenarios;

/// <summary>
/// A cluster for scenarios: real Raft nodes n1, n2 … with their real codecs, timers and persistence protocol, in one thread and
/// in virtual time. Its methods are verbs, so that a scenario reads like the paper. <para> Every verb lets the cluster settle
/// before it returns: all its consequences have happened. To create states in between, hold messages or writes, cut links, or
/// drop messages. Little virtual time passes meanwhile; <see cref="Run"/> lets it pass on purpose. </para> <para> Names of
/// machines are separated by spaces: <c>"n1 n2"</c>. Besides nodes there are real clients, <c>c1</c>, <c>c2</c> …, and
/// <c>client</c>, which sends the scenario's requests directly to a node. Logs are written as the paper draws them: <c>1 1 4</c>
/// has entries of these terms, <c>1 1:a 4:b</c> also names commands. </para> <para> All checks of a simulated run are active:
/// whatever a scenario expects, a violated property ends it with a <see cref="ViolationException"/>. Only the checks of when a
/// node campaigns are off, because scenarios fire election timers. A scenario depends only on its verbs, its options and its
/// seed. It may change its thread between two verbs, as an <c>async</c> test does. </para>
/// </summary>
/// <example>
/// Raft §5.3: a minority commits nothing, and its entries are replaced.
/// <code>
/// using var cluster = new SimulatedCluster(nodes: 3, seed: 1).Start();
/// cluster.Elect("n1");
/// cluster.Isolate("n1");
/// var lost = cluster.Propose("n1", "a");
/// cluster.Elect("n2");
/// cluster.Propose("n2", "b").ExpectDone();
/// lost.ExpectUnderWay();
/// cluster.Heal();
/// cluster.Heartbeat("n2");
/// cluster.ExpectLog("n1 n2 n3", "1 2 2:b");
/// lost.ExpectUnknown();
/// </code>
/// </example>
public sealed partial class SimulatedCluster : IDisposable
{
    /// <summary>The maximum virtual time of a verb. If it is exceeded, the cluster does not settle at all.</summary>
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(60);

    private const int MaxAttempts = 10;

    private readonly ScenarioNetwork _network;
    private readonly TraceRecorder _recorder = new();
    private readonly Listener _halts;
    private readonly Dictionary<string, string> _halted = [];
    private readonly HashSet<string> _unnoticedHalts = [];
    private readonly ElectionTimers _electionTimers;
    private readonly Lock _turn = new();
    private readonly HashSet<IStateMachine> _stateMachines = new(ReferenceEqualityComparer.Instance);
    private readonly List<Operation> _queries = [];

    /// <summary>A mistake of the test that showed within an actor, where an exception is lost or blamed on a node.</summary>
    private ScenarioException? _mistake;
    private bool _hasStarted;
    private bool _isDisposed;

    /// <param name="nodes">The number of nodes.</param>
    /// <param name="seed">Determines the order of actors that could run at the same moment.</param>
    /// <param name="options">The options of the cluster; null for the defaults.</param>
    /// <exception cref="ArgumentException">The number of nodes is out of range.</exception>
    /// <exception cref="Raft.Actors.Configuration.RaftConfigurationException">A setting is unknown or invalid.</exception>
    public SimulatedCluster(int nodes = 3, long seed = 1, ScenarioOptions? options = null)
    {
        options ??= new ScenarioOptions();
        if (nodes < 1 || options.Outsiders < 0 || nodes + options.Outsiders > SimulatedWorld.MaxNodes)
            throw new ArgumentException($"A cluster of {nodes} nodes can't be simulated. Use 1 to {SimulatedWorld.MaxNodes}.");
        SimulatedSettings.RefuseUnknownKeys(options.Settings, nodes + options.Outsiders);
        bool Applies(Check check) =>
            check is not CampaignsNotEarly && (options.HasElectionTimers || check is not CampaignsInTime);
        var world = new SimulatedWorld(seed, new WorldOptions(
            [SimulatedSettings.Of(nodes, options.Settings, options.Outsiders)],
            options.Clients,
            () => new ScenarioWorkload(() => RequireNew(options.StateMachine())),
            ThinkTime: TimeSpan.FromTicks(1),
            MaxOperations: 0,
            new Latency(options.Latency, options.Latency),
            _recorder,
            [.. StandardChecks.Create().Where(Applies)],
            HasOldJournals: options.HasOldJournals));
        Group = world.Groups[0];
        Group.Observer.QueryThrew = OnQueryThrew;
        foreach (var node in Group.Nodes) node.Disk.Latency = new Latency(options.DiskLatency, options.DiskLatency);
        world.IsLoaded = false;
        _electionTimers = new ElectionTimers(world.Loop) { AreHeld = !options.HasElectionTimers };
        Client = new ScenarioClient(Group);
        _network = new ScenarioNetwork(Group.Network);
        _halts = new Listener(Group.System, "halts", message =>
        {
            if (message is not NodeHalted halted) return;
            _halted[halted.Node.Value] = halted.Reason;
            _unnoticedHalts.Add(halted.Node.Value);
        });
        Group.System.EventStream.Subscribe(_halts, typeof(NodeHalted));
    }

    /// <summary>The virtual time since the start.</summary>
    public TimeSpan Now => Group.Loop.Now;

    /// <summary>Returns the names of all other nodes, in the form that verbs accept.</summary>
    /// <param name="nodes">The nodes, such as <c>n1</c>.</param>
    public string Others(string nodes) => string.Join(' ', Group.Nodes.Except(AnyNodes(nodes)));

    /// <summary>Ends the simulation. The cluster can't be used any more.</summary>
    public void Dispose()
    {
        if (_isDisposed) return;
        using var turn = TakeTurn();
        _isDisposed = true;
        Group.System.EventStream.Unsubscribe(_halts);
        Group.World.Dispose();
    }

    /// <summary>Lets virtual time pass, with heartbeats, election timeouts and restarts of failed nodes.</summary>
    /// <param name="time">The duration.</param>
    public void Run(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        using var turn = TakeTurn();
        RunUntil(time, () => false);
        Settle();
    }

    /// <summary>
    /// Lets the cluster settle: no message is in flight, no actor has work, and no disk write is in progress except held ones.
    /// Only timers remain. Every verb and every expectation does this.
    /// </summary>
    /// <exception cref="ScenarioException">The cluster does not settle.</exception>
    public void Settle()
    {
        using var turn = TakeTurn();
        if (!RunUntil(SettleTimeout, IsAtRest))
            throw Failed("the cluster is expected to settle", $"it has not within {SettleTimeout.TotalSeconds} s");
    }

    /// <summary>Fires the heartbeat timers of these nodes. A node that does not lead ignores it.</summary>
    /// <param name="nodes">The nodes, such as <c>n1</c>.</param>
    public void Heartbeat(string nodes) => TellNodes(nodes, HeartbeatDue.Instance);

    /// <summary>Makes these nodes take a snapshot and drop the log entries that it replaces (Raft §7).</summary>
    /// <param name="nodes">The nodes, such as <c>n1 n2</c>.</param>
    /// <exception cref="ViolationException">A state machine can't write its state.</exception>
    public void TakeSnapshot(string nodes) => TellNodes(nodes, Raft.Actors.Protocol.TakeSnapshot.Instance);

    /// <summary>Returns the trace so far, for the space-time diagram.</summary>
    /// <param name="title">The title of the diagram.</param>
    public Trace ToTrace(string title)
    {
        using var turn = TakeTurn();
        return _recorder.ToTrace(title, command: "", Group, Group.Observer.Violation);
    }

    internal SimulatedGroup Group { get; }

    internal ScenarioClient Client { get; }

    internal MachineCodec Codec => Group.Observer.Replay.Codec;

    /// <summary>Why a node last halted; null if it never did.</summary>
    internal string? HaltReason(string node) => _halted.GetValueOrDefault(node);

    /// <summary>Gives the cluster to this thread until the end of a verb.</summary>
    private Turn TakeTurn()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (!_turn.TryEnter())
            throw new InvalidOperationException(
                "Another thread is in a verb of this scenario. Use one verb at a time, and give each test a cluster of its own.");
        Group.Loop.MoveToThisThread();
        return new Turn(_turn);
    }

    /// <returns>Whether the condition holds in time.</returns>
    private bool RunUntil(TimeSpan within, Func<bool> condition)
    {
        var holds = Group.World.RunUntil(Now + within, () => _mistake is not null || condition());
        ThrowMistake();
        return holds;
    }

    private void ThrowMistake()
    {
        if (_mistake is not { } mistake) return;
        _mistake = null;
        throw mistake;
    }

    private IStateMachine RequireNew(IStateMachine machine)
    {
        if (!_stateMachines.Add(machine))
            _mistake ??= new ScenarioException(
                $"StateMachine has returned the same {machine.GetType().Name} twice, so nodes would share their state. "
                + "Create a new one in each call.");
        return machine;
    }

    private void TellNodes(string nodes, object message)
    {
        using var turn = TakeTurn();
        foreach (var node in Nodes(nodes))
        {
            if (!node.View.State.IsRunning) throw Failed($"{node} is expected to run", "it is down");
            node.NodeEndpoint.Actor.Tell(message, ActorRefs.NoSender);
        }

        Settle();
    }

    private bool IsAtRest()
    {
        if (Group.Loop.IsBusy || Group.Nodes.Any(n => !n.Disk.IsIdle)) return false;
        var machines = Everybody.ToArray();
        return !machines.Any(one => machines.Any(other => Group.Network[one, other].UnderWay > 0));
    }

    private IEnumerable<Machine> Everybody => Group.Machines.Append(Client);

    private Machine[] Machines(string names) => [.. Names(names).Select(Machine)];

    private Machine Machine(string name) =>
        Everybody.FirstOrDefault(m => m.Name == name)
        ?? throw new ArgumentException(
            $"There is no {name} in the cluster. It has {string.Join(", ", Everybody)}."
            + (name.StartsWith('c') ? $" ScenarioOptions.Clients is {Group.Clients.Count}." : ""));

    /// <summary>Returns real nodes: only they have a process, a disk and a state.</summary>
    private SimulatedNode[] Nodes(string names)
    {
        var nodes = AnyNodes(names);
        return Array.Find(nodes, node => node.View.IsPlayed) is { } played
            ? throw new InvalidOperationException(
                $"An actor plays {played}, so it has no process, disk or state. Use the actor, or Isolate to silence it.")
            : nodes;
    }

    private SimulatedNode[] AnyNodes(string names) =>
    [
        .. Names(names).Select(name => Machine(name) as SimulatedNode ?? throw new ArgumentException($"{name} is not a node.")),
    ];

    private SimulatedNode Node(string name) => One(Nodes(name), name);

    private static SimulatedNode One(SimulatedNode[] nodes, string name) =>
        nodes is [var node] ? node : throw new ArgumentException($"'{name}' is not one node.");

    private static string[] Names(string names) => names.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, ..] all
        ? all
        : throw new ArgumentException("The list of names is empty, so nothing would be done or checked. Name a machine.");

    private NodeState StateOf(string node) => Node(node).View.State;

    private readonly struct Turn(Lock held) : IDisposable
    {
        public void Dispose() => held.Exit();
    }
}
