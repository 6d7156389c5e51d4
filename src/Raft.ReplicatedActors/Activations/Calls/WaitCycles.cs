using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Finds handlers that began apart and now wait for each other. An actor that has a handler's call in its queue, and waits
/// itself, follows the waits from leader to leader (edge chasing, after Chandy, Misra and Haas). If they lead to that caller, the
/// call is refused before it has begun. Used on the turn, for one term.
/// </summary>
/// <param name="sequencer">The leader's term.</param>
/// <param name="host">What the process provides.</param>
/// <param name="turns">The state machine's turns.</param>
internal sealed class WaitCycles(CommandSequencer sequencer, ActorHost host, IStateMachineTurns turns)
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
    public ActorWaits WaitsOf(Activation? activation)
    {
        var waits = new ActorWaits { Term = sequencer.Term.Value };
        if (activation is null) return waits;
        var root = activation.Running is null ? activation.Holder?.Root : null;
        waits.Job = (activation.Running ?? root)?.Number ?? 0;
        waits.Awaited.Add((root is null ? activation.Running?.Calls?.Awaiting() ?? [] : [root.Key]).Take(MaxAsked));
        waits.Callers.Add(activation.Waiting.Select(CallerOf).OfType<string>().Distinct().Take(MaxAsked));
        return waits;
    }

    private static string? CallerOf(ActorJob job) => job.Call.Chain is [.., var caller] ? caller : null;

    /// <summary>Each actor of a cycle that has a call in its queue finds it. Only the one with the last key gives way.</summary>
    private static bool GivesWay(List<Link> cycle) => cycle.Skip(1).Zip(cycle).All(pair =>
        !pair.First.Waits.Callers.Contains(pair.Second.Key) || string.CompareOrdinal(pair.First.Key, cycle[0].Key) < 0);

    private void LookAfter(TimeSpan pause, Activation activation) =>
        turns.Schedule(pause, () => Look(2 * pause < MaxPause ? 2 * pause : MaxPause, activation));

    private void Look(TimeSpan pause, Activation activation)
    {
        var own = _isOver || activation.IsEvicted ? null : WaitsOf(activation);
        if (own is not { Callers.Count: > 0 }) _watched.Remove(activation);
        else if (own.Awaited.Count == 0) LookAfter(pause, activation);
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
        {
            var refusal = Refusal(cycle.Select(link => link.Key).Prepend(cycle[^1].Key));
            foreach (var job in activation.Waiting.Where(job => CallerOf(job) == cycle[^1].Key).ToArray())
                sequencer.RefuseOutOfTurn(job, refusal);
        }

        LookAfter(pause, activation);
    }

    private readonly record struct Link(string Key, ActorWaits Waits)
    {
        public bool StillWaitsFor(string next, ActorWaits now) =>
            (now.Term, now.Job) == (Waits.Term, Waits.Job) && now.Awaited.Contains(next);
    }
}
