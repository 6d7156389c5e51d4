using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Transactions;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Cycles;

/// <summary>
/// Finds handlers that began apart and now wait for each other. An actor that has a handler's call in its queue, and waits
/// itself, follows the waits from leader to leader (edge chasing, after Chandy, Misra and Haas). If they lead to that caller, a
/// transaction in the cycle gives way, or else the call is refused before it has begun. Used on the turn, for one term.
/// </summary>
/// <param name="sequencer">The leader's term.</param>
/// <param name="locks">The term's transactions.</param>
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
        waits.Callers.Add(CallsAt(activation).Select(call => call.CallerKey).Distinct().Take(maxCallers));
        if (activation.Holder?.Root is not { } first) return waits;

        // A call also waits for the earlier messages of its sender to the same actor.
        waits.Transaction = first.Key;
        if (first.Call.Chain.Count > 0 || first.Activation == activation) waits.Owner = first.CallerKey;
        return waits;
    }

    /// <summary>Returns the keys of the actors that must answer before a job can go on.</summary>
    public static IEnumerable<string> AwaitedBy(ActorJob? job) =>
        (job?.Transaction?.Waiting.Where(call => call.Inner!.Value.Caller == job).Select(call => call.Key) ?? [])
            .Union(job?.Calls?.Awaiting() ?? []);

    private static IEnumerable<ActorJob> QueuedAt(Activation activation) => activation.Waiting.Concat(activation.Joining ?? []);

    /// <summary>A command whose handler has begun can't be refused, and neither can a copy of it.</summary>
    private static IEnumerable<ActorJob> CallsAt(Activation activation) => QueuedAt(activation).Where(job =>
        job is { Call.Chain.Count: > 0, Resumed: null }
        && (job.RepeatableId == Guid.Empty || job.RepeatableId != activation.Running?.RepeatableId));

    private static ActorJob? WorkOf(Activation activation) => activation.Holder?.Root ?? activation.Running;

    private void LookAfter(TimeSpan pause, Activation activation)
    {
        var work = WorkOf(activation);
        turns.Schedule(pause, () => Look(2 * pause < MaxPause ? 2 * pause : MaxPause, activation, work));
    }

    private void Look(TimeSpan pause, Activation activation, ActorJob? formerWork)
    {
        var own = _isOver || activation.IsEvicted ? null : WaitsOf(activation, maxCallers: int.MaxValue);
        if (own is not { Callers.Count: > 0 }) _watched.Remove(activation);
        else if (WorkOf(activation) != formerWork) LookAfter(FirstPause, activation);
        else if (own.Awaited.Count == 0) LookAfter(pause, activation);
        else host.Runner.Resume(() => _ = SearchAsync(activation, own, pause));
    }

    private async Task SearchAsync(Activation activation, ActorWaits own, TimeSpan pause)
    {
        List<WaitLink>? cycle = null;
        try
        {
            List<WaitLink> path = [new(activation.Key, own)];
            if (await FindAsync(path, [activation.Key]).ConfigureAwait(true)
                && await IsUnchangedAsync(path).ConfigureAwait(true))
                cycle = path;
        }
        catch (Exception)
        {
            // A group that can't answer, or has an earlier release, leaves the cycle to the time limit.
            cycle = null;
        }

        turns.Post(() => OnSearched(activation, cycle, pause));
    }

    /// <summary>Extends a path until it is a cycle that its first actor has to break.</summary>
    private async Task<bool> FindAsync(List<WaitLink> path, HashSet<string> asked)
    {
        foreach (var key in path[^1].Waits.Awaited)
        {
            if (asked.Count > MaxAsked || !asked.Add(key)) continue;
            path.Add(new WaitLink(key, await AskAsync(key).ConfigureAwait(true)));
            var isClosed = path[0].Waits.Callers.Contains(key) && path[^1].Waits.Awaited.Contains(path[0].Key);
            if ((isClosed && WaitLink.FirstBreaks(path)) || await FindAsync(path, asked).ConfigureAwait(true)) return true;
            path.RemoveAt(path.Count - 1);
        }

        return false;
    }

    /// <summary>An actor of this group needs no query, which a full node would turn away.</summary>
    private async Task<ActorWaits> AskAsync(string key)
    {
        var own = new TaskCompletionSource<ActorWaits?>();
        turns.Post(() =>
        {
            var waits = sequencer.Activations.Find(key) is { } activation ? WaitsOf(activation) : null;
            host.Runner.Resume(() => own.SetResult(waits));
        });
        return await own.Task.ConfigureAwait(true) ?? await host.Calls().GetWaitsAsync(key).ConfigureAwait(true);
    }

    /// <summary>The answers are from different moments. Waits that are still the same have all existed at once.</summary>
    private async Task<bool> IsUnchangedAsync(List<WaitLink> cycle)
    {
        for (var i = 1; i < cycle.Count; i++)
        {
            var now = await AskAsync(cycle[i].Key).ConfigureAwait(true);
            if (!cycle[i].StillWaitsFor(cycle[(i + 1) % cycle.Count].Key, now)) return false;
        }

        return true;
    }

    private void OnSearched(Activation activation, List<WaitLink>? cycle, TimeSpan pause)
    {
        if (cycle is not null && !_isOver && !activation.IsEvicted && cycle[0].StillWaitsFor(cycle[1].Key, WaitsOf(activation)))
            Break(activation, cycle);
        LookAfter(cycle is null ? pause : FirstPause, activation);
    }

    private void Break(Activation activation, List<WaitLink> cycle)
    {
        ActorJob[] calls = [.. CallsAt(activation).Where(call => call.CallerKey == cycle[^1].Key)];
        if (WaitLink.LockBefore(cycle, 0) is var (caller, locked))
        {
            if (sequencer.Activations.Find(locked) is not { Holder: { } holder } held
                || !Array.Exists(calls, call => call.Transaction == holder))
                return;
            if (locks.GiveWay(holder, [.. QueuedAt(held).Where(job => job.CallerKey == caller)])) return;
        }

        var refusal = Refusal(cycle.Select(link => link.Key).Prepend(cycle[^1].Key));
        foreach (var call in calls)
        {
            if (call.Inner is null) sequencer.RefuseOutOfTurn(call, refusal);
            else locks.Refuse(call, refusal);
        }
    }
}
