using Google.Protobuf;
using Raft.Actors.Deciding;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Runtime;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Backups;

/// <summary>
/// A group of a new cluster that begins with a snapshot. It is the only node of the real state machine: each entry is committed
/// at once, and no time passes. It handles one command at a time.
/// </summary>
internal sealed class RestoredGroup : IStateMachineTurns, IDecidingLeader, IHandlerRunner, IPendingCommand
{
    private readonly ActorStateMachine _machine;
    private readonly List<Effect> _outbox = [];
    private readonly Queue<Action> _work = [];
    private long _index;
    private ReadOnlyMemory<byte> _result;

    private RestoredGroup(ActorCatalog catalog, SimulatedGroup former, ReadOnlyMemory<byte> snapshot)
    {
        _machine = ActorRuntime.NewDetachedMachine(
            catalog, services: null, (failure, _) => Refuse(failure.Message), leads: (former.Number, this));
        _machine.Attach(this);
        var wrapped = new ObservedStateMachine(former, node: null, _machine);
        new SnapshotReading((sessions, _) => _outbox.AddRange(sessions.Effects), wrapped).Read(snapshot, isLast: true);
        _machine.BeginTerm(this);
        Settle();
    }

    public ActorStateMachine Machine => _machine;

    public TimeSpan Now => TimeSpan.Zero;

    public DateTimeOffset UtcNow => DateTimeOffset.UnixEpoch;

    public Term Term { get; } = new(int.MaxValue);

    public ClusterId Cluster { get; } = new("restored");

    public TimeSpan LogTime => Now;

    public int MaxDecisionBytes => int.MaxValue;

    public long MaxStateBytes => 0;

    public long MaxOutboxBytes => 0;

    public MemberReports Members { get; } = new(Format: int.MaxValue, ConfirmState: true);

    public int MaxCommandBytes => int.MaxValue;

    public ReadOnlyMemory<byte> Command { get; private set; }

    public ReadOnlyMemory<byte> Metadata => default;

    public string? Identity => null;

    public bool HasKey => false;

    public bool IsRepeated => false;

    public TimeSpan Age => TimeSpan.Zero;

    public TraceParent? Trace => null;

    /// <summary>Restores all groups, and delivers the messages that were under way, which cause no further ones.</summary>
    public static RestoredGroup[] RestoreAll(
        ActorCatalog catalog, SimulatedWorld world, IReadOnlyList<ReadOnlyMemory<byte>> snapshots)
    {
        RestoredGroup[] groups = [.. world.Groups.Select(former => new RestoredGroup(catalog, former, snapshots[former.Number]))];
        foreach (var (number, sender) in groups.Index())
        {
            foreach (var effect in sender._outbox)
            {
                var command = catalog.CommandOf(number, effect with { Cluster = sender.Cluster })!;
                groups[catalog.GroupOf(command.Call.Kind, command.Call.Name)].Handle(command.ToByteArray());
            }
        }

        return groups;
    }

    public void Append(ReadOnlyMemory<byte> entry) =>
        Post(() => _result = _machine.Apply(new CommandContext(new LogIndex(++_index), Term, LogTime), entry));

    public bool KeepsKeysFrom(TimeSpan time) => false;

    /// <summary>No lane of a restored group comes near its limit.</summary>
    public void Measure(LaneSizes sizes)
    {
    }

    public void Pass() => Append(Command);

    public void Overload() => Refuse("The group is overloaded.");

    public void Refuse(string why, byte[]? redirect = null) =>
        throw new InvalidOperationException($"A message failed after a restore: {why}");

    public void GiveUp(string why) => Refuse(why);

    public void Post(Action action) => _work.Enqueue(action);

    public IDisposable Schedule(TimeSpan delay, Action action) => Stream.Null;

    public void Run(HandlerJob job) => Post(() => job.Run());

    public void Resume(Action action) => Post(action);

    /// <returns>The result of the last entry.</returns>
    public ReadOnlyMemory<byte> Handle(ReadOnlyMemory<byte> command)
    {
        Command = command;
        _machine.Decide(this);
        Settle();
        return _result;
    }

    /// <summary>Runs all that can run.</summary>
    public void Settle()
    {
        while (_work.TryDequeue(out var next)) next();
    }
}
