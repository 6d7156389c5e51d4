using Raft.Actors.Formatting;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>
/// What one replica holds of its process's budget, and the calls that wait for some. It gives all back when the replica stops.
/// Any thread may hold bytes; the rest is used on the turn.
/// </summary>
/// <param name="budget">The budget of the process.</param>
/// <param name="turns">The state machine's turns.</param>
internal sealed class GroupMemory(HeapBudget budget, IStateMachineTurns turns)
{
    /// <summary>A holder that has this many bytes gets no more.</summary>
    private const long Closed = -1;

    /// <summary>How often those that wait look whether others in the process have made room.</summary>
    public static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(20);

    private readonly Lock _lock = new();
    private readonly long[] _held = new long[Enum.GetValues<HeapHolder>().Length];
    private readonly LinkedList<Waiter> _awaited = new();
    private readonly LinkedList<Waiter> _others = new();

    /// <summary>The calls that have begun without room. Each was awaited by the one before it.</summary>
    private readonly Stack<HandlerJob> _overdrawn = new();
    private IDisposable? _timer;
    private bool _isServing;
    private bool _isListening;
    private int _isShedding;
    private bool _isStopped;

    /// <summary>Asks for idle objects to go, until this share of their bytes is left.</summary>
    public event Action<double>? Short;

    public HeapBudget Budget => budget;

    public StateWeights Weights { get; } = new(budget);

    public UnweighedResults Unweighed { get; } = new(budget.Max / 32);

    /// <summary>Returns a limit for one value as the heap lowers it, and words for it.</summary>
    /// <param name="bytes">The limit.</param>
    /// <param name="name">The words for it as it is.</param>
    public (long Bytes, string Text) Lowered(long bytes, string name) => bytes <= budget.MaxValueBytes
        ? (bytes, name)
        : (budget.MaxValueBytes, $"the {Readable.Bytes(budget.MaxValueBytes)} that a heap of {Readable.Bytes(budget.HeapBytes)} "
            + "can take");

    /// <summary>Changes what a holder has, unless it needs more than there is.</summary>
    /// <param name="held">What it has.</param>
    /// <param name="bytes">What it needs.</param>
    /// <param name="isAwaited">Whether admitted work waits for it.</param>
    /// <param name="holder">Its kind.</param>
    public bool TryHold(ref long held, long bytes, bool isAwaited, HeapHolder holder = HeapHolder.Handlers)
    {
        if (bytes > held && held != Closed && !budget.HasRoom(holder, bytes - held, isAwaited)) return false;
        Hold(ref held, bytes, holder);
        return true;
    }

    /// <summary>Changes what a holder has, whatever there is.</summary>
    public void Hold(ref long held, long bytes, HeapHolder holder = HeapHolder.Handlers)
    {
        if (bytes == held) return;
        lock (_lock)
        {
            if (_isStopped || held == Closed) return;
            (var growth, held) = (Math.Max(bytes, 0) - held, bytes);
            if (holder == HeapHolder.IdleActors && !_isListening) budget.Short += OnShort;
            _isListening |= holder == HeapHolder.IdleActors;
            _held[(int)holder] += growth;
            budget.Add(holder, growth);
            if (growth >= 0 || _isServing || _awaited.Count + _others.Count == 0) return;
            _isServing = true;
        }

        turns.Post(Serve);
    }

    /// <summary>A handler is about to start. Idle actors that left on a later turn would be too late for it.</summary>
    public void MakeRoom()
    {
        if (_held[(int)HeapHolder.IdleActors] > 0 && budget.IdleShare is { } share) Short?.Invoke(share);
    }

    /// <summary>Takes back what a handler has, although it may still run and ask for more.</summary>
    public void Close(ref long held) => Hold(ref held, Closed);

    /// <summary>
    /// Whether an awaited call may begin without room. Otherwise callers that have all of it would wait for their callees for
    /// ever. One line of calls at a time may, so at least that one ends.
    /// </summary>
    public bool MayOverdraw(Call call)
    {
        lock (_lock) return call.Chain.Count > 0 && IsInLine(call);
    }

    public void OnOverdrawn(HandlerJob job)
    {
        lock (_lock) _overdrawn.Push(job);
    }

    /// <summary>Lets a running handler have more, if there is room or it is in that line.</summary>
    public bool TryGrow(HandlerJob job, ref long held, long bytes)
    {
        if (TryHold(ref held, bytes, isAwaited: true)) return true;
        lock (_lock)
        {
            var isListed = _overdrawn.Contains(job);
            if (!isListed && !IsInLine(job.Call)) return false;
            if (!isListed) _overdrawn.Push(job);
        }

        Hold(ref held, bytes);
        return true;
    }

    /// <summary>Has a call try again when there may be room for it.</summary>
    /// <param name="bytes">What it needs.</param>
    /// <param name="cause">Returns the call for whose sake it would begin now. A handler may come to await it meanwhile.</param>
    /// <param name="isAwaited">Whether admitted work waits for it.</param>
    /// <param name="retry">Tries again.</param>
    public void Wait(long bytes, Func<Call> cause, bool isAwaited, Action retry)
    {
        (isAwaited ? _awaited : _others).AddLast(new Waiter(bytes, cause, retry));
        _timer ??= turns.Schedule(LookInterval, Look);
    }

    public void Stop()
    {
        _timer?.Dispose();
        Unweighed.Stop();
        budget.Short -= OnShort;
        lock (_lock)
        {
            foreach (var holder in _isStopped ? [] : Enum.GetValues<HeapHolder>()) budget.Add(holder, -_held[(int)holder]);
            _isStopped = true;
        }
    }

    private bool IsInLine(Call call)
    {
        while (_overdrawn.TryPeek(out var last) && last.IsEnded) _overdrawn.Pop();
        return _overdrawn.Count == 0 || call.Chain.Contains(_overdrawn.Peek().Key);
    }

    private void Look()
    {
        _timer = null;
        for (var (node, next) = (_others.First, _others.First); node is not null; node = next)
        {
            next = node.Next;
            if (node.Value.Cause().Chain.Count == 0) continue;
            _others.Remove(node);
            _awaited.AddLast(node);
        }

        Serve();
        if (_awaited.Count + _others.Count > 0) _timer ??= turns.Schedule(LookInterval, Look);
    }

    private void Serve()
    {
        lock (_lock)
        {
            _isServing = false;
            if (budget.HasRoom(HeapHolder.Handlers, bytes: 1)) _overdrawn.Clear();
        }

        Serve(_awaited, isAwaited: true);
        if (_awaited.FirstOrDefault(one => MayOverdraw(one.Cause())) is { } next && _awaited.Remove(next)) next.Retry();
        Serve(_others, isAwaited: false);
    }

    private void Serve(LinkedList<Waiter> waiting, bool isAwaited)
    {
        for (var left = waiting.Count; left > 0 && waiting.First?.Value is { } first; left--)
        {
            if (!budget.HasRoom(HeapHolder.Handlers, first.Bytes, isAwaited)) return;
            waiting.RemoveFirst();
            first.Retry();
        }
    }

    private void OnShort(double share)
    {
        if (_held[(int)HeapHolder.IdleActors] == 0 || Interlocked.Exchange(ref _isShedding, 1) == 1) return;
        turns.Post(() =>
        {
            Volatile.Write(ref _isShedding, 0);
            Short?.Invoke(share);
        });
    }

    private sealed record Waiter(long Bytes, Func<Call> Cause, Action Retry);
}
