using Raft.Actors.Configuration;
using Raft.Actors.Deciding;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Clusters;

/// <summary>Wraps a state machine that decides, and shows the checks what it is asked and what it appends.</summary>
internal sealed class ObservedDecisions(SimulatedGroup group, SimulatedNode? node, IDecidingStateMachine machine)
    : ObservedStateMachine(group, node, machine), IDecidingStateMachine
{
    private readonly SimulatedNode? _node = node;
    private readonly IDecidingStateMachine _machine = machine;
    private Leader? _leader;

    public bool WantsSnapshot
    {
        get => _machine.WantsSnapshot;
        set => _machine.WantsSnapshot = value;
    }

    public int LatestFormat => _machine.LatestFormat;

    public bool AvoidsLeading
    {
        get
        {
            if (_machine.AvoidsLeading) _node?.View.AwaitedFormat = true;
            return _machine.AvoidsLeading;
        }
    }

    public IRunningHandlers? Running => _machine.Running;

    public void Attach(IOutbox outbox) => _machine.Attach(outbox);

    public bool IsAwaited(ReadOnlyMemory<byte> command) => _machine.IsAwaited(command);

    public void BeginTerm(IDecidingLeader leader) => _machine.BeginTerm(_leader = new Leader(_node, leader));

    public void OnReadersChanged() => _machine.OnReadersChanged();

    public void EndTerm() => _machine.EndTerm();

    public void Decide(IPendingCommand command)
    {
        var proposal = ((PendingCommand)command).Accepted.Proposal;
        _node?.Group.Observer.OnDeciding(_node.View, _leader!.Term, proposal);
        _machine.Decide(new Undecided(_leader!, command, proposal.Origin));
    }

    public void OnNotApplied(ReadOnlyMemory<byte> decision) => _machine.OnNotApplied(decision);

    private sealed class Leader(SimulatedNode? node, IDecidingLeader leader) : IDecidingLeader
    {
        public Term Term => leader.Term;

        public ClusterId Cluster => leader.Cluster;

        public TimeSpan LogTime => leader.LogTime;

        public int MaxDecisionBytes => leader.MaxDecisionBytes;

        public int MaxCommandBytes => leader.MaxCommandBytes;

        public long MaxStateBytes => leader.MaxStateBytes;

        public long MaxOutboxBytes => leader.MaxOutboxBytes;

        public MemberReports Members => leader.Members;

        public bool KeepsKeysFrom(TimeSpan time) => leader.KeepsKeysFrom(time);

        public TimeSpan MemoryOf(bool hasKey) => leader.MemoryOf(hasKey);

        public IEnumerable<Effect> Undelivered => leader.Undelivered;

        public void Measure(LaneSizes sizes) => leader.Measure(sizes);

        public void Append(ReadOnlyMemory<byte> entry)
        {
            OnDecided(origin: null, entry);
            leader.Append(entry);
        }

        public void OnDecided(CommandOrigin? origin, ReadOnlyMemory<byte> entry) =>
            node?.Group.Observer.OnDecided(node.View, Term, origin, entry);
    }

    private sealed class Undecided(Leader leader, IPendingCommand command, CommandOrigin? origin) : IPendingCommand
    {
        public ReadOnlyMemory<byte> Command => command.Command;

        public ReadOnlyMemory<byte> Metadata => command.Metadata;

        public string? Identity => command.Identity;

        public bool HasKey => command.HasKey;

        public bool IsRepeated => command.IsRepeated;

        public TraceParent? Trace => command.Trace;

        public void Append(ReadOnlyMemory<byte> decision)
        {
            leader.OnDecided(origin, decision);
            command.Append(decision);
        }

        public void Pass()
        {
            leader.OnDecided(origin, Command);
            command.Pass();
        }

        public void Overload() => command.Overload();

        public void Refuse(string why, byte[]? redirect) => command.Refuse(why, redirect);

        public void GiveUp(string why) => command.GiveUp(why);
    }
}
