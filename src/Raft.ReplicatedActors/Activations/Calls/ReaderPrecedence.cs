using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Keeps a transaction that has locked its affinity key from starving. Each command of that key that awaits another transaction
/// can make it give way, so once it has, no further command that may await begins for a while. Used on the turn, for one term.
/// </summary>
/// <param name="activations">Has the locks of the keys.</param>
/// <param name="turns">The state machine's turns.</param>
/// <param name="wake">Makes an actor ask again for its next job.</param>
internal sealed class ReaderPrecedence(ActivationTable activations, IStateMachineTurns turns, Action<Activation> wake)
{
    /// <summary>A command that the reader waits for may itself wait for one that is held back.</summary>
    private static readonly TimeSpan MaxTime = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Precedence> _readers = [];

    /// <summary>A run of a transaction has ended. Those that wait for the key's lock would meet the same commands.</summary>
    public void OnEnded(Transaction run)
    {
        if (run.Key is not { } key) return;
        var hasGivenWay = run is { ReadsUnlocked: true, YieldsTo.Count: > 0 };
        if (!_readers.TryGetValue(key, out var known))
        {
            if (!hasGivenWay) return;
            _readers[key] = known = Begin(key);
        }

        if (hasGivenWay) known.Readers.Add(run.Root.Number);
        else if (!run.Yields) known.Readers.Remove(run.Root.Number);
        if (known.Readers.Count == 0 && activations.Find(run.KeyLock!) is not { Joining.Count: > 0 }) Release(key);
    }

    /// <summary>Whether the next job of an actor must wait. One that an actor of the same key awaits must go on.</summary>
    public bool HoldsBack(ActorJob job) => _readers.Count > 0 && job.HasHandler && CallHold.CanCall(job.Handler) && Waits(job);

    private bool Waits(ActorJob job)
    {
        if (KeyOf(job.Catalog, job.Key) is not { } key || !_readers.TryGetValue(key, out var reader)) return false;
        if (job.Call.Chain.Any(caller => KeyOf(job.Catalog, caller) == key)) return false;
        reader.Waiting.Add(job.Activation);
        return true;
    }

    private static string? KeyOf(ActorCatalog catalog, string actor) =>
        UserCode.OrDefault(() => ActorKey.Parse(actor) is var (kind, name) ? catalog.Find(kind)?.AffinityKeyOf(name) : null);

    private Precedence Begin(string key) => new([], [], turns.Schedule(MaxTime, () => Release(key)));

    private void Release(string key)
    {
        if (!_readers.Remove(key, out var reader)) return;
        reader.Timer.Dispose();
        turns.Post(() =>
        {
            foreach (var activation in reader.Waiting) wake(activation);
        });
    }

    /// <param name="Readers">The numbers of the commands that have given way, and have not ended yet.</param>
    /// <param name="Waiting">The actors whose next job is held back.</param>
    /// <param name="Timer">Ends it at the latest.</param>
    private sealed record Precedence(HashSet<long> Readers, HashSet<Activation> Waiting, IDisposable Timer);
}
