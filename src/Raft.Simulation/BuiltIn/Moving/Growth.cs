using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Slots;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Handlers;

namespace Raft.Simulation.Moving;

/// <summary>
/// Lets a service grow under the real mover, and crashes a leader or the planner at steps of its moves. A former planner goes on
/// for a while beside the next one.
/// </summary>
internal sealed class Growth
{
    private const double Crashing = 0.08;

    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan LongestRestart = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LatestCrash = TimeSpan.FromMilliseconds(5);

    private readonly SimulatedWorld _world;
    private readonly SeededRandom _random;
    private readonly SharedSet _set;
    private readonly int _firstGroups;
    private readonly List<Task> _tasks = [];
    private readonly Dictionary<HostProcess, SimulatedPlacedSet> _sets = [];
    private HostProcess? _planner;
    private bool _isRecovered;

    public Growth(SimulatedWorld world, int firstGroups)
    {
        (_world, _random, _firstGroups) = (world, world.Random("growth"), firstGroups);
        _set = new SharedSet { Count = firstGroups, Processes = firstGroups };
        Continue();
    }

    public bool HaveFaultsEnded { get; set; }

    public bool IsSpread => _firstGroups == _world.Groups.Count
        || SlotsNote.Parser.ParseFrom(_set.Note.Bytes.Span).SpreadOver == _world.Groups.Count;

    /// <summary>The first exception that has ended work of a process; null if none has.</summary>
    public Exception? Failure => _tasks.Find(task => task.IsFaulted)?.Exception?.InnerException;

    /// <summary>Returns the groups as a process that starts has them.</summary>
    public SimulatedPlacedSet NewSet(ActorProcess process) => _sets[process.Process] = new(process, _world, _set);

    public MoveSteps StepsOf(HostProcess process) =>
        new(new GroupCount(_firstGroups), group => process.ClientOf(_world.Groups[group]));

    /// <summary>Runs work in a process.</summary>
    public void Run(HostProcess process, Func<Task> work) => process.Tasks.Post(() => _tasks.Add(work()));

    /// <summary>Returns one of the processes that run; null if it has drawn one that is down.</summary>
    public HostProcess? AnyProcess() => _world.Hosts[_random.Next(_world.Hosts.Count)].Process;

    /// <summary>A step of a move is committed.</summary>
    public void OnStep(SimulatedGroup group)
    {
        if (_world.Options.IsWithoutFaults || !_random.Chance(Crashing)) return;
        var other = _world.Groups[_random.Next(_set.Count)];
        var victim = _random.Next(4) switch { 0 => _planner, 1 => LeaderOf(other), _ => LeaderOf(group) };
        _world.Loop.Schedule(_random.Between(TimeSpan.Zero, LatestCrash), () =>
        {
            const string Why = "crash during a move";
            if (HaveFaultsEnded || victim is not { IsDead: false }) return;
            victim.Host.Crash(Why);
            _world.Loop.Schedule(_random.Between(TimeSpan.Zero, LongestRestart), () => victim.Host.Start(Why));
        });
    }

    /// <summary>A group was recovered, so from now on there is always a mover.</summary>
    public void OnRecovered()
    {
        _isRecovered = true;
        Continue();
    }

    private static HostProcess? LeaderOf(SimulatedGroup group) => group.Nodes
        .FirstOrDefault(node => node.View.State is { IsRunning: true, Role: Actors.Protocol.RaftRole.Leader })?.Host.Process;

    private void Continue() => _world.Loop.Schedule(_random.Between(TimeSpan.Zero, LongestPause), () =>
    {
        _set.Processes = HaveFaultsEnded ? _world.Groups.Count : Math.Min(_world.Groups.Count, _set.Processes + _random.Next(2));
        if ((_planner is not { IsDead: false } || _random.Chance(0.2)) && AnyProcess() is { } next && next != _planner
            && _sets[next].Plan is { } plan)
            Run(_planner = next, () => plan(CancellationToken.None));

        if (!IsSpread || _isRecovered) Continue();
    });
}
