using System.Buffers;
using System.Buffers.Binary;
using Raft.Actors.Deciding;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;

namespace Raft.Simulation.Clusters;

/// <summary>
/// Wraps the user's state machine and observes it. Its snapshots begin with the index of the last command, which tells what a
/// restored state contains.
/// </summary>
internal class ObservedStateMachine(SimulatedGroup group, SimulatedNode? node, IStateMachine inner)
    : ICapturingStateMachine, ISizedStateMachine, IHasCapabilities
{
    private readonly IStateMachine _machine = inner;
    private LogIndex _lastCommand = LogIndex.Zero;
    private bool _isRestoring;

    /// <summary>The user's state machine.</summary>
    public IStateMachine Inner => _machine;

    /// <summary>The index of the last command that the state contains.</summary>
    public LogIndex LastCommand => _lastCommand;

    /// <summary>What the user's state machine threw when it applied a command or restored a snapshot; null if nothing.</summary>
    public Exception? Thrown { get; private set; }

    public long StateBytes => (_machine as ISizedStateMachine)?.StateBytes ?? 0;

    /// <summary>Those of the user's state machine. A store has its leader tasks only if the workload asks for them.</summary>
    public Capabilities Capabilities
    {
        get
        {
            var own = Capabilities.Of(_machine) with { Skipping = null, ReadLimits = null };
            if (own.Leading is not null && !group.Workload.HasLeaderTasks)
                own = new Capabilities { Stored = own.Stored, GrowthOf = own.GrowthOf };
            if (own.GrowthOf is { } growthOf) own = own with { GrowthOf = command => OnWeighed(command, growthOf(command)) };
            if (own.Stored is { } stored) own = own with { Stored = stored with { CaptureHead = () => Headed(stored) } };
            return _machine is ICanonicalStateMachine ? own with { CaptureCanonical = Capture } : own;
        }
    }

    /// <summary>Faults harm a state store on purpose. A node stops if it can't read its store, and that is checked.</summary>
    private bool IsToBlame =>
        node is not null && group.Workload is not IHostedWorkload && Capabilities.Of(_machine).Stored?.Tables.Store is null;

    /// <summary>Wraps a new state machine of the workload.</summary>
    public static ObservedStateMachine Create(NodeMachine machine)
    {
        var (group, node) = (machine.Group, machine as SimulatedNode);
        var inner = group.Workload is IHostedWorkload hosted
            ? hosted.CreateStateMachine(machine)
            : group.Workload.CreateStateMachine();
        return inner is IDecidingStateMachine deciding
            ? new ObservedDecisions(group, node, deciding)
            : new ObservedStateMachine(group, node, inner);
    }

    public bool NeedsSpace(ReadOnlyMemory<byte> command) => (_machine as ISizedStateMachine)?.NeedsSpace(command) ?? true;

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        ReadOnlyMemory<byte> result;
        try
        {
            result = _machine.Apply(context, command);
        }
        catch (Exception e)
        {
            Thrown = e;
            throw;
        }

        _lastCommand = context.Index;
        if (node is not null) group.Observer.OnApplied(node.View, context, command, result, _machine);
        return result;
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        try
        {
            return _machine.Query(query);
        }
        catch (Exception e)
        {
            if (group.Observer.QueryThrew is { } tell) tell(query, e);
            else if (IsToBlame) group.Observer.OnQueryThrew(node!, e);
            throw;
        }
    }

    public IStateCapture Capture() => new ObservedCapture(this, Write(() => WholeState.CaptureOf(_machine)), isWhole: true);

    /// <summary>Tells the observer if the state can't be written. One that captures may be in the middle of a snapshot.</summary>
    public void TryWrite()
    {
        if (_machine is ICapturingStateMachine || node is not { View.State.IsRunning: true }) return;
        try
        {
            _machine.TakeSnapshot(new ArrayBufferWriter<byte>());
        }
        catch (Exception e)
        {
            OnUnwritable(e);
        }
    }

    public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
    {
        try
        {
            RestorePart(ref snapshot, isFirst, isLast);
        }
        catch (Exception e)
        {
            Thrown = e;
            throw;
        }
    }

    private void RestorePart(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
    {
        var nothing = ReadOnlySequence<byte>.Empty;
        if (isFirst) (_machine as ICapturingStateMachine)?.RestoreNext(ref nothing, isFirst: true, isLast: false);
        if (isFirst) _isRestoring = false;
        if (!_isRestoring)
        {
            if (snapshot.Length < sizeof(long)) return;
            _lastCommand = new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(snapshot.Slice(0, sizeof(long)).ToArray()));
            snapshot = snapshot.Slice(sizeof(long));
        }

        if (_machine is ICapturingStateMachine stepwise) stepwise.RestoreNext(ref snapshot, isFirst: false, isLast);
        else if (isLast) _machine.Restore(snapshot);
        _isRestoring = true;
        if (node is null || !isLast) return;
        var restored = new ArrayBufferWriter<byte>();
        _machine.TakeSnapshot(restored);
        group.Observer.OnSnapshot(node.View, _lastCommand, restored.WrittenSpan, _machine);
    }

    /// <summary>A copy of the state machine shows what the command really adds.</summary>
    private long OnWeighed(ReadOnlyMemory<byte> command, long growth)
    {
        if (growth > 0 || node is null) return growth;
        var (copy, state) = ((ISizedStateMachine)group.Workload.CreateStateMachine(), new ArrayBufferWriter<byte>());
        _machine.TakeSnapshot(state);
        copy.Restore(new ReadOnlySequence<byte>(state.WrittenMemory));
        copy.Apply(new CommandContext(_lastCommand.Next()), command);
        if (copy.StateBytes <= StateBytes) node.View.Weightless.Add(command);
        return growth;
    }

    private T Write<T>(Func<T> write)
    {
        try
        {
            return write();
        }
        catch (Exception e)
        {
            OnUnwritable(e);
            throw;
        }
    }

    private void OnUnwritable(Exception cause)
    {
        if (IsToBlame) group.Observer.OnUnwritable(node!, cause);
    }

    private ObservedCapture Headed(StoredState stored) => new(this, stored.CaptureHead(), isWhole: false);

    private void OnCaptured(LogIndex lastCommand, ReadOnlySpan<byte> bytes)
    {
        if (node is not null) group.Observer.OnSnapshot(node.View, lastCommand, bytes, restored: null);
    }

    private sealed class ObservedCapture(ObservedStateMachine machine, IStateCapture capture, bool isWhole) : IStateCapture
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

            var hasMore = machine.Write(() => capture.WriteNext(_bytes, bytes));
            snapshot.Write(_bytes.WrittenSpan[written..]);
            if (!hasMore && isWhole) machine.OnCaptured(_lastCommand, _bytes.WrittenSpan);
            return hasMore;
        }

        public void Dispose() => capture.Dispose();
    }
}
