namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Keeps transactions from creating or deleting actors while another one of their affinity key has listed them. Those that only
/// create or delete take no lock until they meet such a transaction, so that they still share commits. Used on the turn, for one
/// term.
/// </summary>
/// <param name="activations">Has the locks, as activations without an actor.</param>
/// <param name="wake">Makes a lock ask again for its next job.</param>
internal sealed class ListLocks(ActivationTable activations, Action<Activation> wake)
{
    /// <summary>For each lock, the number of decisions that create or delete actors and are not applied yet.</summary>
    private readonly Dictionary<string, int> _unsettled = [];

    /// <summary>Whether an activation is a lock whose next list would miss one of those decisions.</summary>
    public bool MustWait(Activation activation) =>
        _unsettled.Count > 0 && _unsettled.ContainsKey(activation.Key) && IsNeededForList(activation);

    /// <summary>The handler of a transaction has ended. If it would outdate a list, it runs again with the lock.</summary>
    public void OnEnding(Transaction transaction)
    {
        transaction.Prepare();
        if (transaction.ChangedList is not { } key || activations.Find(key) is not { } list) return;
        if (list.Holder == transaction || !IsNeededForList(list)) return;
        transaction.Root.FirstLocks = [.. transaction.Root.FirstLocks.Prepend(key).Distinct()];
        transaction.Yields = true;
    }

    public void OnAppended(Transaction transaction)
    {
        if (transaction.ChangedList is { } key) _unsettled[key] = _unsettled.GetValueOrDefault(key) + 1;
    }

    public void OnSettled(Transaction transaction)
    {
        if (transaction.ChangedList is not { } key || --_unsettled[key] > 0) return;
        _unsettled.Remove(key);
        if (activations.Find(key) is { } list) wake(list);
    }

    private static bool IsNeededForList(Activation list) =>
        list.Holder is { Lists: true } || list.Joining?.Exists(call => call.Transaction!.Lists) == true;
}
