using System.Buffers;
using System.Buffers.Binary;
using Raft.Actors.Deciding;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;

namespace Raft.Simulation.Clusters;

/// <summary>
/// Wraps the user's state machine and observes it. Its snapshots begin with the index of the last command, which tells what a
/// restored state contains.
/// </summary>
internal class ObservedStateMachine(SimulatedGroup group, SimulatedNode? node, IStateMachine inner)
    : ICapturingStateMachine, ISizedStateMachine
{
    private readonly IStateMachine _machine = inner;
    private LogIndex _lastCommand = LogIndex.Zero;
    private bool _isRestoring;

    /// <summary>The user's state machine.</summary>
    public IStateMachine Inner => _machine;

    public long StateBytes => (_machine as ISizedStateMachine)?.StateBytes ?? 0;

    /// <summary>
    /// Wraps a new state machine of the workload. The wrapper is canonical, or decides, if that one does.
    /// </summary>
    public static ObservedStateMachine Create(NodeMachine machine)
    {
        var (group, node) = (machine.Group, machine as SimulatedNode);
        var inner = group.Workload is IHostedWorkload hosted
            ? hosted.CreateStateMachine(machine)
            : group.Workload.CreateStateMachine();
        return inner switch
        {
            IDecidingStateMachine deciding => new ObservedDecisions(group, node, deciding),
            IVersionedStateMachine versions and ILeadingStateMachine tasks and ICanonicalStateMachine
                when group.Workload.HasLeaderTasks => new Leading(group, node, versions, tasks),
            ICanonicalStateMachine => new Canonical(group, node, inner),
            IWaitingStateMachine waiting => new Waiting(group, node, waiting),
            _ => new ObservedStateMachine(group, node, inner),
        };
    }

    public bool NeedsSpace(ReadOnlyMemory<byte> command) => (_machine as ISizedStateMachine)?.NeedsSpace(command) ?? true;

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        var result = _machine.Apply(context, command);
        _lastCommand = context.Index;
        if (node is not null) group.Observer.OnApplied(node.View, context, command, result, _machine);
        return result;
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => _machine.Query(query);

    public IStateCapture Capture() => new ObservedCapture(this, WholeState.CaptureOf(_machine));

    public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
    {
        if (isFirst) _isRestoring = false;
        if (!_isRestoring)
        {
            if (snapshot.Length < sizeof(long)) return;
            _lastCommand = new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(snapshot.Slice(0, sizeof(long)).ToArray()));
            snapshot = snapshot.Slice(sizeof(long));
        }

        if (_machine is ICapturingStateMachine stepwise) stepwise.RestoreNext(ref snapshot, isFirst: !_isRestoring, isLast);
        else if (isLast) _machine.Restore(snapshot);
        _isRestoring = true;
        if (node is null || !isLast) return;
        var restored = new ArrayBufferWriter<byte>();
        _machine.TakeSnapshot(restored);
        group.Observer.OnSnapshot(node.View, _lastCommand, restored.WrittenSpan, _machine);
    }

    private void OnCaptured(LogIndex lastCommand, ReadOnlySpan<byte> bytes)
    {
        if (node is not null) group.Observer.OnSnapshot(node.View, lastCommand, bytes, restored: null);
    }

    private sealed class Canonical(SimulatedGroup group, SimulatedNode? node, IStateMachine inner)
        : ObservedStateMachine(group, node, inner), ICanonicalStateMachine;

    private sealed class Waiting(SimulatedGroup group, SimulatedNode? node, IWaitingStateMachine inner)
        : ObservedStateMachine(group, node, inner), IWaitingStateMachine
    {
        private readonly IWaitingStateMachine _waiting = inner;

        public void Attach(IStateMachineTurns turns) => _waiting.Attach(turns);

        public void Detach() => _waiting.Detach();

        public bool MayWait(ReadOnlySpan<byte> query) => _waiting.MayWait(query);

        public bool TryBeginQuery(ReadOnlyMemory<byte> query, IPendingQuery pending) => _waiting.TryBeginQuery(query, pending);
    }

    private sealed class Leading(
        SimulatedGroup group, SimulatedNode? node, IVersionedStateMachine versions, ILeadingStateMachine tasks)
        : ObservedStateMachine(group, node, tasks), ICanonicalStateMachine, IVersionedStateMachine, ILeadingStateMachine
    {
        private readonly ILeadingStateMachine _leaderTasks = tasks;

        public int Version => versions.Version;

        public int LatestVersion => versions.LatestVersion;

        public ILeaseCounts Counts => _leaderTasks.Counts;

        public VersionWish WishOf(ReadOnlySpan<byte> command) => versions.WishOf(command);

        public ReadOnlyMemory<byte> Mark(ReadOnlyMemory<byte> command, int version) => versions.Mark(command, version);

        public bool GrantsLease(ReadOnlyMemory<byte> command) => _leaderTasks.GrantsLease(command);

        public bool IsForLeader(ReadOnlySpan<byte> query) => _leaderTasks.IsForLeader(query);

        public ILeaderTasks Lead(ILeaderTerm term) => _leaderTasks.Lead(term);

        public bool MayWait(ReadOnlySpan<byte> query) => _leaderTasks.MayWait(query);

        public bool TryBeginQuery(ReadOnlyMemory<byte> query, IPendingQuery pending) =>
            _leaderTasks.TryBeginQuery(query, pending);
    }

    private sealed class ObservedCapture(ObservedStateMachine machine, IStateCapture capture) : IStateCapture
    {
        private readonly LogIndex _lastCommand = machine._lastCommand;
        private readonly ArrayBufferWriter<byte> _bytes = new();

        public bool WriteNext(IBufferWriter<byte> snapshot, int bytes)
        {
            var written = _bytes.WrittenCount;
            if (written == 0)
            {
                BinaryPrimitives.WriteInt64LittleEndian(snapshot.GetSpan(sizeof(long)), _lastCommand.Value);
                snapshot.Advance(sizeof(long));
            }

            var hasMore = capture.WriteNext(_bytes, bytes);
            snapshot.Write(_bytes.WrittenSpan[written..]);
            if (!hasMore) machine.OnCaptured(_lastCommand, _bytes.WrittenSpan);
            return hasMore;
        }

        public void Dispose() => capture.Dispose();
    }
}
