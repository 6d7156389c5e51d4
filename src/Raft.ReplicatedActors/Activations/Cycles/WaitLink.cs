using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Cycles;

/// <summary>An actor in a cycle of waits. Each waits for the next one, and the last for the first.</summary>
internal readonly record struct WaitLink(string Key, ActorWaits Waits)
{
    /// <summary>
    /// Each actor of a cycle that has a call in its queue finds it. Any of them lets a calling transaction give way, which harms
    /// nobody. If none can, only the one with the last key refuses its call.
    /// </summary>
    public static bool FirstBreaks(List<WaitLink> cycle) => LockBefore(cycle, 0) is not null
        || Enumerable.Range(1, cycle.Count - 1).All(at => LockBefore(cycle, at) is null
            && (!cycle[at].Waits.Callers.Contains(cycle[at - 1].Key) || string.CompareOrdinal(cycle[at].Key, cycle[0].Key) < 0));

    /// <summary>Returns who waits for which lock of the transaction that calls an actor of a cycle.</summary>
    /// <returns>Null if no transaction comes to that actor from outside, or if giving way would not end the cycle.</returns>
    public static (string Caller, string Locked)? LockBefore(List<WaitLink> cycle, int at)
    {
        var transaction = Before(cycle, at, 1).Waits.Transaction;
        if (transaction.Length == 0 || transaction == cycle[at].Waits.Transaction) return null;

        var steps = 1;
        while (Before(cycle, at, steps + 1).Waits.Transaction == transaction) steps++;
        var (caller, locked) = (Before(cycle, at, steps + 1), Before(cycle, at, steps));
        var isOwner = caller.Key == locked.Waits.Owner && caller.Waits.Transaction.Length == 0;
        return isOwner ? null : (caller.Key, locked.Key);
    }

    public bool StillWaitsFor(string next, ActorWaits now) =>
        (now.Term, now.Job) == (Waits.Term, Waits.Job) && now.Awaited.Contains(next);

    private static WaitLink Before(List<WaitLink> cycle, int at, int steps) => cycle[(at - steps + cycle.Count) % cycle.Count];
}
