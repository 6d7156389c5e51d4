namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Keeps the other transactions of an affinity key from committing while one has read what it can't lock, such as a list of
/// actors. They take the key's lock only when they meet such a reader, so that they otherwise share commits. Used on the turn,
/// for one term.
/// </summary>
/// <param name="activations">Has the locks, as activations without an actor.</param>
/// <param name="wake">Makes a lock ask again for its next job.</param>
internal sealed class KeyLocks(ActivationTable activations, Action<Activation> wake)
{
    /// <summary>For each lock, the number of decisions of its key's transactions that are not applied yet.</summary>
    private readonly Dictionary<string, int> _unsettled = [];

    /// <summary>Whether an activation is a lock whose reader would miss one of those decisions.</summary>
    public bool MustWait(Activation activation) => HasReader(activation) && _unsettled.ContainsKey(activation.Key);

    /// <summary>A transaction begins. Waiting for a reader now saves a second run.</summary>
    public void OnStarting(Transaction transaction) => TakesLock(transaction);

    /// <summary>A transaction's handler has ended. If its commit would outdate a reader, it runs again with the lock.</summary>
    public void OnEnding(Transaction transaction)
    {
        if (transaction.MayCommit && TakesLock(transaction)) transaction.Yields = true;
    }

    public void OnAppended(Transaction transaction)
    {
        if (transaction.KeyLock is { } key) _unsettled[key] = _unsettled.GetValueOrDefault(key) + 1;
    }

    public void OnSettled(Transaction transaction)
    {
        if (transaction.KeyLock is not { } key || --_unsettled[key] > 0) return;
        _unsettled.Remove(key);
        if (activations.Find(key) is { } found) wake(found);
    }

    private static bool HasReader(Activation activation) => activation.IsKeyLock && (activation.Holder is { ReadsUnlocked: true }
        || activation.Joining?.Exists(call => call.Transaction!.ReadsUnlocked) == true);

    /// <summary>Has the next run of a transaction begin with the lock, if a reader has that or waits for it.</summary>
    private bool TakesLock(Transaction transaction)
    {
        if (transaction.KeyLock is not { } key || activations.Find(key) is not { } found) return false;
        if (found.Holder == transaction || !HasReader(found)) return false;

        // An actor to which it has given way stays first: that actor's command may await a transaction that needs this lock.
        transaction.Root.FirstLocks = [.. transaction.Root.FirstLocks.Union([key])];
        return true;
    }
}
