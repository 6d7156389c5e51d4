using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <param name="locks">The term's transactions.</param>
/// <summary>
/// Finds handlers that began apart and now wait for each other. An actor that has a handler's call in its queue, and waits
/// itself, follows the waits from leader to leader (edge chasing, after Chandy, Misra and Haas). If they lead to that caller, a
/// transaction in the cycle gives way, or else the call is refused before it has begun. Used on the turn, for one term.
/// </summary>
/// <param name="sequencer">The leader's term.</param>
/// <param name="host">What the process provides.</param>
/// <param name="turns">The state machine's turns.</param>
internal sealed class WaitCycles(CommandSequencer sequencer, TransactionLocks locks, ActorHost host, IStateMachineTurns turns)
{
    /// <summary>The number of actors that one search asks.</summary>
    private const int MaxAsked = 64;

    /// <summary>Most queues move on sooner, and cost no search.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private readonly HashSet<Activation> _watched = [];
    private bool _isOver;

    /// <summary>Returns the answer to the call that would close a cycle.</summary>
    /// <param name="keys">The actors in their order, with the first one again at the end.</param>
    public static Outcome Refusal(IEnumerable<string> keys) =>
        Outcomes.CallRefused($"These actors would wait for each other: {string.Join(" → ", keys)}. Use Tell for one call.");

    /// <summary>The call of a handler has been queued, and could not start.</summary>
    public void Watch(Activation activation)
    {
        if (_watched.Add(activation)) LookAfter(FirstPause, activation);
    }

    public void End() => _isOver = true;

    /// <summary>Returns what an actor waits for.</summary>
    /// <param name="activation">Null if it has no work.</param>
    /// <param name="maxCallers">How many callers to name at most.</param>
    public ActorWaits WaitsOf(Activation? activation, int maxCallers = MaxAsked)
    {
        var waits = new ActorWaits { Term = sequencer.Term.Value };
        if (activation is null) return waits;
        var root = activation.Running is null ? activation.Holder?.Root : null;
        waits.Job = (activation.Running ?? root)?.Number ?? 0;
        waits.Awaited.Add((root is null ? AwaitedBy(activation.Running) : [root.Key]).Take(MaxAsked));
        foreach (var call in CallsAt(activation).DistinctBy(call => call.CallerKey).Take(maxCallers))
        {
            waits.Callers.Add(call.CallerKey);
            if (IsLockedOut(call)) waits.LockedOut.Add(call.CallerKey);
        }

        return waits;
    }

    private static IEnumerable<string> AwaitedBy(ActorJob? job) =>
        (job?.Transaction?.Waiting.Where(call => call.Inner!.Value.Caller == job).Select(call => call.Key) ?? [])
            .Union(job?.Calls?.Awaiting() ?? []);

    /// <summary>A transaction that waits for a command is not among them: such a cycle is broken at another actor.</summary>
    private static IEnumerable<ActorJob> CallsAt(Activation activation) => activation.Waiting
        .Where(job => job.CallerKey is not null).Concat(activation is { Holder: not null, Joining: { } joining } ? joining : []);

    private static bool IsLockedOut(ActorJob call) => call.Activation.Holder is { } holder && holder != call.Transaction;

    private static ActorJob? WorkOf(Activation activation) => activation.Holder?.Root ?? activation.Running;

    /// <summary>
    /// Each actor of a cycle that has a call in its queue finds it. Only one gives way: a locked one if there is any, and among
    /// equals the one with the last key.
    /// </summary>
    private static bool GivesWay(List<Link> cycle) => cycle[0].Key == cycle
        .Zip(cycle.Prepend(cycle[^1]), (link, caller) => (link.Key, link.Waits, Caller: caller.Key))
        .Where(one => one.Waits.Callers.Contains(one.Caller))
        .OrderBy(one => one.Waits.LockedOut.Contains(one.Caller)).ThenBy(one => one.Key, StringComparer.Ordinal).Last().Key;

    private void LookAfter(TimeSpan pause, Activation activation)
    {
        var work = WorkOf(activation);
        turns.Schedule(pause, () => Look(2 * pause < MaxPause ? 2 * pause : MaxPause, activation, work));
    }

    private void Look(TimeSpan pause, Activation activation, ActorJob? formerWork)
    {
        var own = _isOver || activation.IsEvicted ? null : WaitsOf(activation, maxCallers: int.MaxValue);
        if (own is null || (own.Callers.Count == 0 && activation.Joining is not { Count: > 0 })) _watched.Remove(activation);
        else if (WorkOf(activation) != formerWork) LookAfter(FirstPause, activation);
        else if (own.Awaited.Count == 0 || own.Callers.Count == 0) LookAfter(pause, activation);
        else host.Runner.Resume(() => _ = SearchAsync(activation, own, pause));
    }

    private async Task SearchAsync(Activation activation, ActorWaits own, TimeSpan pause)
    {
        List<Link>? cycle = null;
        try
        {
            List<Link> path = [new(activation.Key, own)];
            if (await FindAsync(path, [activation.Key]).ConfigureAwait(false) && GivesWay(path)
                && await IsUnchangedAsync(path).ConfigureAwait(false))
                cycle = path;
        }
        catch (Exception)
        {
            // A group that can't answer, or has an earlier release, leaves the cycle to the time limit.
            cycle = null;
        }

        turns.Post(() => OnSearched(activation, cycle, pause));
    }

    /// <summary>Extends a path until it ends with an actor whose call is queued at its first one.</summary>
    private async Task<bool> FindAsync(List<Link> path, HashSet<string> asked)
    {
        foreach (var key in path[^1].Waits.Awaited)
        {
            if (asked.Count > MaxAsked || !asked.Add(key)) continue;
            path.Add(new Link(key, await host.Calls().GetWaitsAsync(key).ConfigureAwait(false)));
            var isClosed = path[0].Waits.Callers.Contains(key) && path[^1].Waits.Awaited.Contains(path[0].Key);
            if (isClosed || await FindAsync(path, asked).ConfigureAwait(false)) return true;
            path.RemoveAt(path.Count - 1);
        }

        return false;
    }

    /// <summary>The answers are from different moments. Waits that are still the same have all existed at once.</summary>
    private async Task<bool> IsUnchangedAsync(List<Link> cycle)
    {
        for (var i = 1; i < cycle.Count; i++)
        {
            var now = await host.Calls().GetWaitsAsync(cycle[i].Key).ConfigureAwait(false);
            if (!cycle[i].StillWaitsFor(cycle[(i + 1) % cycle.Count].Key, now)) return false;
        }

        return true;
    }

    private void OnSearched(Activation activation, List<Link>? cycle, TimeSpan pause)
    {
        if (cycle is not null && !_isOver && !activation.IsEvicted && cycle[0].StillWaitsFor(cycle[1].Key, WaitsOf(activation)))
            Break(activation, cycle);
        LookAfter(cycle is null ? pause : FirstPause, activation);
    }

    private void Break(Activation activation, List<Link> cycle)
    {
        ActorJob[] calls = [.. CallsAt(activation).Where(call => call.CallerKey == cycle[^1].Key)];
        if (Array.Exists(calls, IsLockedOut))
        {
            locks.GiveWay(activation.Holder!, calls);
            return;
        }

        var refusal = Refusal(cycle.Select(link => link.Key).Prepend(cycle[^1].Key));
        foreach (var call in calls)
        {
            if (call.Inner is null) sequencer.RefuseOutOfTurn(call, refusal);
            else locks.Refuse(call, refusal);
        }
    }

    private readonly record struct Link(string Key, ActorWaits Waits)
    {
        public bool StillWaitsFor(string next, ActorWaits now) =>
            (now.Term, now.Job) == (Waits.Term, Waits.Job) && now.Awaited.Contains(next);
    }
}
