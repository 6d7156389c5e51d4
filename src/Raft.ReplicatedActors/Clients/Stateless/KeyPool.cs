using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Clients.Stateless;

/// <summary>The objects and the calls of one key of a stateless worker. Its <see cref="KeyPools"/> lock it.</summary>
internal sealed class KeyPool
{
    /// <summary>The number of calls that may run beyond the default limit.</summary>
    public const int MaxExtras = 1024;

    private readonly int _maxObjects;
    private readonly int _maxExtras;
    private readonly LinkedList<WorkerCall> _waiting = [];
    private readonly LinkedList<WorkerCall> _running = [];

    /// <summary>The last one was used last, and is used next, so that the others can expire.</summary>
    private readonly List<WorkerInstance> _idle = [];
    private int _nestedWaiting;
    private int _extras;

    /// <summary>The running calls that wait for an actor or a worker.</summary>
    private int _blocked;

    public KeyPool(string name, int maxObjects, bool mayGrow) =>
        (Name, _maxObjects, _maxExtras, Node) = (name, maxObjects, mayGrow ? MaxExtras : 0, new(this));

    public string Name { get; }

    /// <summary>Its place among the pools without calls.</summary>
    public LinkedListNode<KeyPool> Node { get; }

    public int WaitingCount => _waiting.Count;

    public bool HasCalls => _running.Count > 0 || _waiting.Count > 0;

    public bool HasObjects => _idle.Count > 0;

    public IEnumerable<WorkerCall> Running => _running;

    private bool HasRoom => _running.Count - _extras < _maxObjects;

    /// <summary>
    /// If every running call waits for an actor or a worker, that may be the one which a nested call keeps busy. As long as one
    /// does not, it will end or begin such a wait by itself.
    /// </summary>
    private bool MayDeadlock => _blocked == _running.Count && _extras < _maxExtras;

    public bool CanRun(WorkerCall call) => HasRoom || (call.IsNested && MayDeadlock);

    public void Run(WorkerCall call)
    {
        (call.Phase, call.IsExtra) = (WorkerPhase.Running, !HasRoom);
        _running.AddLast(call.Node);
        if (call.IsExtra) _extras++;
        if (call.IsExtra || _idle.Count == 0) return;
        call.Instance = _idle[^1];
        _idle.RemoveAt(_idle.Count - 1);
    }

    public void Enqueue(WorkerCall call)
    {
        (call.Phase, call.Turn) = (WorkerPhase.Waiting, new());
        _waiting.AddLast(call.Node);
        if (call.IsNested) _nestedWaiting++;
    }

    public void Dequeue(WorkerCall call)
    {
        _waiting.Remove(call.Node);
        if (call.IsNested) _nestedWaiting--;
    }

    /// <summary>Each change of the pool makes room for at most one call, which does not wait for others at its start.</summary>
    /// <returns>The waiting call that runs now; null for none.</returns>
    public WorkerCall? RunNext()
    {
        var next = HasRoom ? _waiting.First?.Value
            : _nestedWaiting > 0 && MayDeadlock ? _waiting.First(call => call.IsNested)
            : null;
        if (next is null) return null;
        Dequeue(next);
        Run(next);
        return next;
    }

    public void CountWait(WorkerCall call, int change)
    {
        if (call.Waits > 0) _blocked--;
        if ((call.Waits += change) > 0) _blocked++;
    }

    /// <summary>A call runs no more.</summary>
    public void Remove(WorkerCall call)
    {
        _running.Remove(call.Node);
        if (call.IsExtra) _extras--;
        if (call.Waits > 0) _blocked--;
    }

    public void Keep(WorkerInstance instance)
    {
        instance.IdleLooks = 0;
        _idle.Add(instance);
    }

    /// <summary>Removes and returns the idle objects that have now been found idle more than a number of times.</summary>
    public WorkerInstance[] TakeIdle(int maxLooks)
    {
        foreach (var instance in _idle) instance.IdleLooks++;
        WorkerInstance[] expired = [.. _idle.TakeWhile(instance => instance.IdleLooks > maxLooks)];
        _idle.RemoveRange(0, expired.Length);
        return expired;
    }
}
