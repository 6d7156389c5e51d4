using System.Collections.Immutable;
using Raft.Actors.Formatting;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Activations.Transactions;

/// <summary>
/// The handler of a command and the handlers that it calls, which become one decision. It has each of their actors to itself
/// until it ends, and starts from their committed states. Used on the turn.
/// </summary>
/// <param name="root">The command's job.</param>
/// <param name="key">The affinity key; null if the class has none, which only the method of a timer gets away with.</param>
internal sealed class Transaction(ActorJob root, string? key)
{
    /// <summary>The number of calls in one transaction.</summary>
    public const int MaxCalls = 1000;

    public const string Ended = "The transaction has ended.";

    private readonly HashSet<Activation> _changed = [];
    private readonly HashSet<Activation> _counted = [];
    private volatile ImmutableHashSet<(string Sender, string Receiver)> _lanes = [];

    /// <summary>What <see cref="Changes"/> has, for the threads of the handlers.</summary>
    private volatile ImmutableStack<ActorChange> _made = [];
    private int _calls;
    private int _unanswered;
    private long _bytes;
    private long _stateBytes;

    /// <summary>Why the transaction can't commit, whatever its handler does.</summary>
    private string? _failure;

    public ActorJob Root => root;

    public bool IsOver { get; private set; }

    public List<Activation> Held { get; } = [];

    /// <summary>Its calls that wait for their actors.</summary>
    public List<ActorJob> Waiting { get; } = [];

    /// <summary>The other transactions that have those actors.</summary>
    public IEnumerable<Transaction> Blockers =>
        Waiting.Select(call => call.Activation.Holder).OfType<Transaction>().Where(other => other != this);

    /// <summary>Whether it waits for an actor that works for others.</summary>
    public bool IsHeldUp => Waiting.Exists(call => call.Activation.Holder != this);

    /// <summary>
    /// Whether it gives way in a deadlock: nothing of this run counts, and its command runs again. Thread-safe.
    /// </summary>
    public bool Yields { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The calls of a handler outside it to which it gives way.</summary>
    public IReadOnlyList<ActorJob> YieldsTo { get; set; } = [];

    /// <summary>The actors whose transactions have given way to it, and run again when it has ended.</summary>
    public List<Activation> Losers { get; } = [];

    /// <summary>The changes of the calls; none if the transaction has failed.</summary>
    public List<ActorChange> Changes { get; } = [];

    /// <summary>The calls that have started or stopped timers; none if the transaction has failed.</summary>
    public List<ActorJob> TimerJobs { get; } = [];

    /// <summary>What the calls have broadcast; null for nothing.</summary>
    public List<BroadcastMessage>? Broadcasts { get; private set; }

    /// <summary>It has each state before and after its change, and again while it is applied.</summary>
    private long MaxStateBytes => Math.Max(Decisions.Changes.Slack, 3 * root.Host.Heap.MaxValueBytes);

    /// <summary>Whether an earlier call of an actor has left messages to another for the commit. Thread-safe.</summary>
    public bool HasMessages(string sender, string receiver) => _lanes.Contains((sender, receiver));

    /// <summary>A handler is about to make the query of a <c>ReadAsync</c> as one of its calls. Thread-safe.</summary>
    /// <exception cref="ActorDefinitionException">The actor can't be locked, or no position fits the answer.</exception>
    public void AcceptReading(HandlerJob caller, ActorKind kind, string name)
    {
        var actor = ActorKey.Of(kind.Name, name);
        var obstacle = key is null || kind.AffinityKeyOf(name) != key ? "is not co-located with it"
            : caller.Call.Chain.Append(caller.Key).Contains(actor) ? "waits for this call"
            : null;
        if (obstacle is not null)
            throw new ActorDefinitionException(
                $"{caller.Call.Kind}.{caller.Signature} runs in a transaction, which can't read {actor}, because that "
                + $"{obstacle}: read it before the transaction, and pass the answer as an argument.");
        if (_made.Any(change => change.Kind == kind.Name && change.Name == name && change.Events is not null))
            throw new ActorDefinitionException(
                $"{actor} has published events in this transaction, which have no position until the commit: call the query "
                + "without ReadAsync, or read after the transaction.");
    }

    /// <summary>
    /// Takes the command's <see cref="ActorJob.FirstLocks"/>, by calls that find no handler. On the handler's thread.
    /// </summary>
    public async Task LockFirstAsync()
    {
        foreach (var (kind, name) in root.FirstLocks.Select(ActorKey.Parse))
        {
            var call = new Call { Kind = kind, Name = name, Chain = { root.Key } };
            await root.JoinAsync(call, isCommand: false).ConfigureAwait(true);
            if (Yields || root.IsEnded) throw new OperationCanceledException(Ended);
        }
    }

    public void Hold(Activation activation)
    {
        activation.Holder = this;
        Held.Add(activation);
    }

    /// <summary>
    /// Queues a call by the age of its transaction. In the order of arrival, the winner of a deadlock would wait behind all that
    /// have not begun, and meet each of them in the same deadlock.
    /// </summary>
    public void OnCalled(ActorJob call)
    {
        _unanswered++;
        Waiting.Add(call);
        var queue = call.Activation.Joining ??= [];
        queue.Insert(queue.FindLastIndex(other => other.Transaction!.Root.Number <= root.Number) + 1, call);
    }

    /// <summary>A call starts, or never will.</summary>
    public ActorJob Take(ActorJob call)
    {
        Waiting.Remove(call);
        call.Activation.Joining?.Remove(call);
        return call;
    }

    /// <summary>Makes a call of one of its handlers, and returns the result. On that handler's thread.</summary>
    public async Task<ReadOnlyMemory<byte>> CallAsync(
        ActorJob caller, Call call, IdempotencyKey? idempotencyKey, bool isCommand, CancellationToken stop)
    {
        Accept(caller, call, isCommand && idempotencyKey is not null);
        if (caller.Span is { } span) call.Trace = Spans.ParentOf(span).Value;
        var answer = await JoinAsync(caller, call, isCommand, stop).ConfigureAwait(true);

        // A handler must not take a deadlock for a refusal or a failure of its callee.
        return Yields
            ? throw new OperationCanceledException("The transaction gives way to another one, and runs again.")
            : Outcomes.ResultOf(answer);
    }

    /// <summary>Takes the change of a call.</summary>
    /// <returns>The answer for its caller.</returns>
    public Outcome OnAnswered(ActorJob job)
    {
        if (IsOver) return Outcomes.Failed(Ended);
        _unanswered--;
        if (_counted.Add(job.Activation) && (_stateBytes += job.After?.State.Length ?? 0) > MaxStateBytes)
            _failure ??= TooLarge();
        var caller = job.Inner!.Value.Caller;
        if (job.Outcome.OutcomeCase != Outcome.OutcomeOneofCase.Result)
        {
            // Its caller may catch that, but then half of the command would remain.
            if (job.HasInnerChanges)
                _failure ??= $"{job.Key} did not complete {job.Call.Type} after it had changed other actors, so the transaction "
                    + $"has no effect: {job.Outcome.Refused}{job.Outcome.Failed}";
            return job.Outcome;
        }

        if (job.IsQuery) return job.Outcome;
        if (caller.Activation.Running != caller) _failure ??= NotAwaited(caller);
        caller.HasInnerChanges = true;
        job.Change.Follows = !_changed.Add(job.Activation);
        job.Activation.IsSpoiled |= job.Change.IsDeleted;
        Changes.Add(job.Change);
        _made = _made.Push(job.Change);
        foreach (var receiver in MessageOrder.ReceiversAfterCommit(job)) _lanes = _lanes.Add((job.Key, receiver));
        if (job.ChangesTimers) TimerJobs.Add(job);
        if (job.Broadcasts is { } messages) (Broadcasts ??= []).AddRange(messages);
        _bytes += job.Change.CalculateSize() + job.BroadcastBytes;
        _failure ??= Decisions.Changes.ProblemOf(root, _bytes)?.Message;
        return job.Outcome;
    }

    /// <summary>The command's handler has ended. All actors wait for the decision, and go on from what is committed.</summary>
    public void End(ActorJob job)
    {
        IsOver = true;
        if (_unanswered > 0 || Yields) _failure ??= NotAwaited(job);
        var isDone = job.Outcome.OutcomeCase == Outcome.OutcomeOneofCase.Result;
        if (isDone && _failure is not null)
        {
            job.Conclude(Outcomes.Failed(_failure), isHandled: true);
            job.Activation.IsSpoiled = true;
            isDone = false;
        }

        if (!isDone) Changes.Clear();
        if (!isDone) TimerJobs.Clear();

        // A field of any of its actors may hold what a call has answered, or say that the work is done.
        var isUndone = Yields || (!isDone && _changed.Count > 0);
        foreach (var held in Held)
        {
            (held.Holder, held.MustSettle) = (null, true);
            held.Unsettled++;
            held.IsSpoiled |= isUndone;
            held.Running?.Abandon(Ended);
        }
    }

    private async Task<Outcome> JoinAsync(ActorJob caller, Call call, bool isCommand, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        try
        {
            return await caller.JoinAsync(call, isCommand).WaitAsync(stop).ConfigureAwait(true);
        }
        catch (OperationCanceledException)
        {
            // The call goes on, so a handler that catches this can't know what it would commit.
            var why = $"{caller.Key} stopped waiting for {call.Type}, so the transaction has no effect.";
            caller.Scheduler.Turns.Post(() => _failure ??= why);
            throw;
        }
    }

    private static string NotAwaited(ActorJob job) =>
        $"{job.Call.Kind}.Handle({job.Call.Type}) returned before its calls did, so the transaction has no effect: await them.";

    private string TooLarge() =>
        $"The actors of the transaction have more than the {Readable.Bytes(MaxStateBytes)} that a heap of "
        + $"{Readable.Bytes(root.Host.Heap.HeapBytes)} can take at once, so it has no effect. Call fewer, or smaller ones.";

    private void Accept(ActorJob caller, Call call, bool hasIdempotencyKey)
    {
        if (Volatile.Read(ref _stateBytes) > MaxStateBytes) throw new ActorDefinitionException(TooLarge());

        // A group remembers one key for each entry, and that is the key of the transaction's own command.
        if (hasIdempotencyKey)
            throw new ActorDefinitionException(
                $"{call.Type} is called within a transaction, and can't have an idempotency key: give the key to the call that "
                + "begins the transaction, or let the receiver store the ids that it has handled.");
        var affinity = caller.Catalog.Find(call.Kind)!.AffinityKeyOf(call.Name);
        if (call.Type == ChangeSubscription.Name && (key is null || affinity != key))
            throw new ActorDefinitionException(
                $"A transaction can't subscribe to {ActorKey.Of(call.Kind, call.Name)} or unsubscribe from it, because they "
                + "share no affinity key: do that in a command outside of the transaction.");
        if (key is null)
            throw new ActorDefinitionException(
                $"{root.Call.Kind} calls another actor in a transaction, so it needs an affinity key: call "
                + $"PlaceBy<{root.Kind.Actor.Name}>.");
        if (affinity != key)
            throw Outcomes.CallRefused(
                $"A transaction of the affinity key '{key}' can't call {ActorKey.Of(call.Kind, call.Name)}, which "
                + (affinity is null ? "has none" : $"has the key '{affinity}'")
                + ": use Tell, which is sent after the commit.").ToException();
        if (Interlocked.Increment(ref _calls) > MaxCalls)
            throw Outcomes.CallRefused($"A transaction can make at most {MaxCalls} calls.").ToException();
    }
}
