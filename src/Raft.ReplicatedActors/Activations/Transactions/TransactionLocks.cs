using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Transactions;

/// <summary>
/// Gives actors to transactions, which keep them to their end (strict two-phase locking). In a deadlock the youngest one gives
/// way. It keeps its age when it runs again, so each becomes the oldest in time. Used on the turn, for one term.
/// </summary>
/// <param name="scheduler">Runs the handlers.</param>
/// <param name="wake">Makes an actor ask again for its next job.</param>
internal sealed class TransactionLocks(HandlerScheduler scheduler, Action<Activation> wake)
{
    /// <summary>Awaited transactions that give way to each other so often each need the other's caller.</summary>
    private const int MaxRounds = 8;

    /// <summary>How long a run that gives way may take to end. Its handler may catch that, or wait for something else.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(250);

    /// <summary>A job starts at an actor that no transaction has.</summary>
    public void OnStarting(ActorJob job)
    {
        if (job is { Inner: null, HasHandler: true, Handler.IsTransaction: true })
            job.Transaction = new Transaction(job, job.Kind.AffinityKeyOf(job.Call.Name));
        if (job.Transaction is not { } transaction) return;
        transaction.Hold(job.Activation);
        BreakCycles(transaction);
    }

    /// <summary>Call it when a transaction has begun to wait, or others for it. Any new cycle then leads through it.</summary>
    public void BreakCycles(Transaction transaction)
    {
        while (transaction.Waiting.Count > 0 && YoungestInCycleOf(transaction) is { } youngest)
        {
            // At once it would lock what the older one needs next. But that one may be waiting for a sender of the command.
            if (youngest.Root.CallerKey.Length == 0)
                youngest.Root.Winner = youngest.Blockers.MinBy(other => other.Root.Number);
            youngest.Root.Winner?.Losers.Add(youngest.Root.Activation);
            Yield(youngest);
        }
    }

    /// <summary>
    /// Ends a deadlock with a command, which can't run again. The next run first locks the actors that this one waits for, or it
    /// would meet their next command in the same way.
    /// </summary>
    /// <param name="transaction">The one that gives way.</param>
    /// <param name="calls">The calls that wait for one of its actors.</param>
    /// <returns>False if giving way does not help, because the calls themselves form a cycle.</returns>
    public bool GiveWay(Transaction transaction, IReadOnlyList<ActorJob> calls)
    {
        if (transaction.Root is { Call.Chain.Count: > 0 } root && calls is [var first, ..]
            && (first.Transaction?.Root ?? first) is { FirstLocks.Count: > 0 } other)
        {
            var rounds = root.GivenWay.GetValueOrDefault(other.Number);
            if (rounds == MaxRounds) return false;
            root.GivenWay = root.GivenWay.SetItem(other.Number, rounds + 1);
            if (root.GivenWay.Count > Transaction.MaxCalls) root.GivenWay = root.GivenWay.Remove(root.GivenWay.Keys.Min());
        }

        var awaited = transaction.Waiting.Where(call => call.Activation.Holder != transaction).Select(call => call.Key);
        transaction.Root.FirstLocks = [.. awaited.Union(transaction.Root.FirstLocks).Take(Transaction.MaxCalls)];
        transaction.YieldsTo = calls;
        Yield(transaction);
        return true;
    }

    /// <summary>Refuses a call of a transaction that closes a cycle in which nobody can give way.</summary>
    public void Refuse(ActorJob call, Outcome refusal)
    {
        call.Transaction!.Take(call).Conclude(refusal, isHandled: false);
        scheduler.Answer(call.Inner!.Value.Answer, call.Transaction.OnAnswered(call));
    }

    /// <summary>The handler of a transaction has ended.</summary>
    public void OnEnded(Transaction transaction)
    {
        Withdraw(transaction);
        foreach (var loser in transaction.Losers) scheduler.Turns.Post(() => wake(loser));
    }

    /// <summary>Fails the calls of a transaction that have not started.</summary>
    private void Withdraw(Transaction transaction)
    {
        while (transaction.Waiting is [var call, ..])
        {
            scheduler.Answer(transaction.Take(call).Inner!.Value.Answer, Outcomes.Failed(Transaction.Ended));
            scheduler.Turns.Post(() => wake(call.Activation));
        }
    }

    private void Yield(Transaction transaction)
    {
        transaction.Yields = true;
        Withdraw(transaction);
        scheduler.Turns.Schedule(Grace, () => transaction.Root.Abandon(Transaction.Ended));
    }

    private static Transaction? YoungestInCycleOf(Transaction first)
    {
        var (open, seen) = (new Stack<(Transaction Last, Transaction Youngest)>([(first, first)]), new HashSet<Transaction>());
        while (open.TryPop(out var path))
        {
            foreach (var next in path.Last.Blockers)
            {
                if (next == first) return path.Youngest;
                if (seen.Add(next)) open.Push((next, next.Root.Number > path.Youngest.Root.Number ? next : path.Youngest));
            }
        }

        return null;
    }
}
