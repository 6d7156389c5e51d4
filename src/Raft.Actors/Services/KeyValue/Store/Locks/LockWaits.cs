using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue.Locks;

/// <summary>
/// The queries that wait at a leader for a lock, or for its holder to change. A release wakes the next contender and the
/// observers, however many others wait.
/// </summary>
internal sealed class LockWaits
{
    /// <summary>The leader does not learn that a client has gone, so each wait has an end. The client then asks again.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(30);

    /// <summary>Stands for the lease of those who observe the holder.</summary>
    private const long Observers = 0;

    private readonly LockQueues _queues;
    private readonly LockCommands _locks;
    private readonly ILeaderTerm _leader;
    private readonly Dictionary<(string Name, long Lease), SortedDictionary<long, Waiting>> _waiting = [];
    private readonly SortedDictionary<(TimeSpan Until, long Number), Waiting> _timers = [];
    private readonly List<(string Name, long Lease)> _changed = [];
    private long _numbers;

    public LockWaits(LockQueues queues, LockCommands locks, ILeaderTerm leader)
    {
        (_queues, _locks, _leader) = (queues, locks, leader);
        queues.Changed = OnChanged;
    }

    public void Begin(LockWait wait, Action<StoreResult> answer)
    {
        var state = _locks.StateOf(wait.Name, wait.Lease);
        if (wait.Milliseconds <= 0 || IsMet(wait, state))
        {
            answer(state);
            return;
        }

        var time = TimeSpan.FromMilliseconds(Math.Min(wait.Milliseconds, (long)LongestWait.TotalMilliseconds));
        var waiting = new Waiting(wait, answer, _leader.LogTime + time, ++_numbers);
        if (!_waiting.TryGetValue((wait.Name, wait.Lease), out var all)) _waiting[(wait.Name, wait.Lease)] = all = [];
        all.Add(waiting.Number, waiting);
        _timers.Add((waiting.Until, waiting.Number), waiting);
    }

    /// <summary>Answers between two commands, so that nobody sees a part of a transaction.</summary>
    /// <returns>The log time at which the next wait ends; null if there is none.</returns>
    public TimeSpan? Continue()
    {
        foreach (var (name, lease) in _changed)
        {
            Wake(name, lease);
            Wake(name, _queues.HolderOf(name));
            Wake(name, Observers);
        }

        _changed.Clear();
        while (_timers.Count > 0)
        {
            var first = _timers.First().Value;
            if (first.Until > _leader.LogTime) return first.Until;
            End(first, _locks.StateOf(first.Wait.Name, first.Wait.Lease));
        }

        return null;
    }

    public void End() => _queues.Changed = null;

    private static bool IsMet(LockWait wait, StoreResult state) => wait.Lease == Observers
        ? (state.Holder?.Revision ?? 0) != wait.Revision
        : state.Token == 0 || state.Holder.Lease == wait.Lease;

    private void OnChanged(string name, long lease)
    {
        if (_waiting.Count > 0) _changed.Add((name, lease));
    }

    private void Wake(string name, long lease)
    {
        if (!_waiting.TryGetValue((name, lease), out var all)) return;
        var state = _locks.StateOf(name, lease);
        foreach (var waiting in all.Values.Where(waiting => IsMet(waiting.Wait, state)).ToArray()) End(waiting, state);
    }

    private void End(Waiting waiting, StoreResult state)
    {
        var place = (waiting.Wait.Name, waiting.Wait.Lease);
        _timers.Remove((waiting.Until, waiting.Number));
        _waiting[place].Remove(waiting.Number);
        if (_waiting[place].Count == 0) _waiting.Remove(place);
        waiting.Answer(state);
    }

    private sealed record Waiting(LockWait Wait, Action<StoreResult> Answer, TimeSpan Until, long Number);
}
