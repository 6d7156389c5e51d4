using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>Gives the calls of one run of a command's handler the ids and answers of its other runs. Thread-safe.</summary>
/// <param name="job">The handler's job.</param>
/// <param name="requireOpen">Throws if the job has ended.</param>
/// <param name="pause">Waits.</param>
internal sealed class RepeatableCalls(ActorJob job, Action requireOpen, Func<TimeSpan, CancellationToken, Task> pause)
{
    /// <summary>The number of commands that one handler can await.</summary>
    public const int MaxCommands = 10_000;

    private readonly Lock _lock = new();
    private readonly List<SentCall> _sent = [];
    private readonly Dictionary<(string Key, string Type), CommandMatcher> _matchers = [];
    private readonly CallJournal? _journal =
        job.MayBeRetried ? new CallJournal(job.Call.Awaited.Where(call => !call.HasAnswerHash)) : null;
    private readonly Dictionary<(string Key, string Type), (AwaitedCall? Note, bool IsMade)> _sentAhead = [];
    private readonly OwnerWait _wait = new(job, pause);
    private readonly CaughtFailures? _caught = job.MayBeRetried ? new CaughtFailures() : null;
    private QueryJournal? _queries;
    private Task _saved = Task.CompletedTask;
    private Task? _opened;

    public QueryJournal Queries => LazyInitializer.EnsureInitialized(
        ref _queries, () => new QueryJournal(job.Call.Awaited.Concat(job.EarlierQueries ?? []), job.UtcNow));

    private bool IsReordered => _matchers.Values.Any(matcher => matcher.IsReordered);

    /// <inheritdoc cref="HandlerCalls.Awaited"/>
    public IReadOnlyList<AwaitedCall> Awaited()
    {
        lock (_lock)
        {
            _caught?.Settle(_journal!);
            return [.. _journal?.All ?? [], .. Queries.Binding()];
        }
    }

    /// <summary>An exception ends this attempt.</summary>
    public void OnFailed(Exception failure)
    {
        if (failure is not ActorRefusedException) Queries.OnFailed(failure);
        lock (_lock) _caught?.OnThrown(failure);
    }

    /// <inheritdoc cref="CaughtFailures.OnRaised"/>
    public void OnRaised(Outcome outcome, Exception raised)
    {
        lock (_lock) _caught?.OnRaised(outcome, raised);
    }

    /// <summary>Returns the answer that an earlier attempt has got for a command.</summary>
    public Outcome Recall(Call call, AwaitedCall noted)
    {
        var outcome = new Outcome(Outcome.Parser.ParseFrom(noted.Outcome)) { Mark = noted.Mark };
        lock (_lock)
        {
            _caught!.OnGoingOn();
            _caught.OnAnswered(call, noted, outcome);
        }

        return outcome;
    }

    /// <summary>Returns the commands that were sent. After a change of order, a late copy may need any answer.</summary>
    public IReadOnlyList<SentCall> Close()
    {
        lock (_lock) return IsReordered ? [.. _sent.Select(call => call with { IsAnswered = false })] : [.. _sent];
    }

    /// <summary>The handler has returned or refused. Returns why that must not be committed; null if it may be.</summary>
    /// <param name="isParallel">Whether the run has had several calls open at once.</param>
    public string? FindMistake(bool isParallel)
    {
        lock (_lock)
        {
            var borrower = _matchers.FirstOrDefault(one => one.Value.HasBorrowed || one.Value.IsMisled).Key;
            if (borrower.Type is not null && IsMixedUp(isParallel))
            {
                _journal?.OnMixedUp();
                return $"ran again, and its calls of {borrower.Type} on {borrower.Key} got mixed up with earlier ones. "
                    + "Make such calls one after the other, with the same arguments in each run.";
            }

            foreach (var (key, next) in _queries?.Replaced() ?? [])
            {
                if (ActorKey.Parse(key) is (var kind, ""))
                    return $"ran again, searched {kind} with other values than before, and found other actors. Search with the "
                        + "same values in each run, and take dates from Context.UtcNow.";
                var sent = _matchers.Where(one => one.Key.Key == key).SelectMany(one => one.Value.Commands()).ToList();
                if (sent.Exists(one => one.HasChanged) || (next is not null && !sent.Exists(one => one.Repeats == next.Content)))
                    return $"ran again, asked {key} with other arguments than before, and then sent it other commands. "
                        + "Give its queries the same arguments in each run.";
            }

            if (borrower.Type is not null)
                Warn($"sent {borrower.Type} to {borrower.Key} with new arguments, which counted as the earlier command");
            if (_journal?.HasMoreThan(_matchers.Values.SelectMany(one => one.Commands())) == true)
                Warn("did not repeat a command of an earlier attempt, which stays in effect");
            return null;
        }
    }

    /// <summary>Whether an earlier run has sent a one-way call of the same method and receiver ahead of its commit.</summary>
    public bool WasSentAhead(Call message)
    {
        lock (_lock) return SentAhead(message).Note is { HasAnswerHash: true };
    }

    /// <summary>A one-way call is about to leave ahead of the commit. That is saved like the answer to a query.</summary>
    public void OnSendingAhead(Call message)
    {
        lock (_lock)
        {
            if (SentAhead(message) is not ({ HasAnswerHash: false } note, IsMade: false)) return;
            Queries.End(note, Outcomes.Done(default));
            _sentAhead[MethodOf(message)] = (note, IsMade: true);
        }
    }

    /// <summary>Returns a query's entry; null for a tick, which runs once, and an activation, which other runs lack.</summary>
    public AwaitedCall? BeginQuery(Call call, string? type = null) =>
        job.IsActivating || job.Timer is not null ? null : Queries.Begin(call, type ?? TypeOf(call));

    /// <summary>A search counts as a query of an actor without a name. As JSON, its dates are recognised.</summary>
    public AwaitedCall? BeginSearch(SearchStates search) =>
        BeginQuery(new Call { Kind = search.Kind, Message = ByteString.CopyFromUtf8(search.ToString()) }, search.Index);

    /// <summary>Returns a task that ends when all answers that may have led to a command are durable.</summary>
    /// <param name="call">The command.</param>
    /// <param name="noted">Its entry in the journal, if it has one.</param>
    /// <param name="saveAfter">Saves answers once a task has ended.</param>
    public Task SaveQueriesAsync(Call call, AwaitedCall? noted, Func<Task, List<AwaitedCall>, Task> saveAfter)
    {
        lock (_lock)
        {
            _caught?.OnSending(call, noted);
            return _queries?.Precede(call, noted) is [_, ..] answers ? _saved = saveAfter(_saved, answers) : _saved;
        }
    }

    /// <summary>Returns a task that ends when the <see cref="CommandKeeper"/> has the job's own command.</summary>
    public Task OpenOnce(Func<Task> open)
    {
        lock (_lock) return _opened ??= open();
    }

    /// <summary>
    /// The commands of each type to each actor are numbered separately, so that few of them can be mistaken for each other. The
    /// type counts by its short name, the only one that is the same in every release, whatever other handlers the receiver has.
    /// </summary>
    public CommandMatcher MatcherOf(Call call)
    {
        var method = MethodOf(call);
        lock (_lock)
            return _matchers.GetValueOrDefault(method) ?? (_matchers[method] = new CommandMatcher(
                job, number => PositionOf(method, number), _journal, arrival => _wait.WaitAsync(method.Type, arrival)));
    }

    /// <summary>Gives a command the id of the number in its mark.</summary>
    /// <returns>The index of the command among those sent, and its entry in the journal if the handler has one.</returns>
    public (int? Index, AwaitedCall? Noted) Register(Call call)
    {
        var (position, slot) = (PositionOf(MethodOf(call), call.Mark.Number), job.Catalog.SlotOf(call.Kind, call.Name));
        call.CallerSlot = job.Slot;
        lock (_lock)
        {
            requireOpen();

            // A command that meets the answer to another one is sent again.
            if (_sent.Count >= MaxCommands && (_sent.Count >= 3 * MaxCommands || !IsReordered))
                throw Outcomes.CallRefused($"A handler can await at most {MaxCommands} commands: use Tell for more.")
                    .ToException();
            call.CallId = IdOf(position);
            var noted = _journal is null ? null : Journal(call, position);
            if (noted is { Outcome.IsEmpty: false }) return (null, noted);
            var id = ReceivedMessages.IdOf(call.CallId);
            call.IsRepeated = job.IsRepeated;
            call.Caller = new Caller { Source = job.Sequencer.Source, Term = job.Sequencer.Term.Value };
            _sent.Add(new SentCall(id, slot, call.Kind, call.Name, IsAnswered: false));
            return (_sent.Count - 1, noted);
        }
    }

    /// <summary>An answer after the job's end is not in the journal that is kept, so it must not be released either.</summary>
    public void OnAnswered(Call call, int? index, AwaitedCall? noted, Outcome outcome)
    {
        lock (_lock)
        {
            if (job.IsEnded) return;
            if (noted is not null && outcome.IsMovedFrom(call.Mark)
                && PositionOf(MethodOf(call), outcome.Mark.Number) is var position)
            {
                // Another command may have found its answer under this number meanwhile.
                if (noted.Mark?.Content == call.Mark.Content) noted.Mark = null;
                noted = _journal!.Begin(position, IdOf(position), outcome.Mark);
            }

            var isNeeded = noted is not null && !_journal!.End(noted, outcome);
            if (noted is not null) _caught!.OnAnswered(call, noted, outcome);
            if (index is { } at) _sent[at] = _sent[at] with { IsAnswered = true, IsNeeded = isNeeded };
        }
    }

    private string TypeOf(Call call) => job.Catalog.Find(call.Kind)!.Find(call.Type, call.FullType)!.StoredName.Short;

    private (string Key, string Type) MethodOf(Call call) => (ActorKey.Of(call.Kind, call.Name), TypeOf(call));

    private string PositionOf((string Key, string Type) method, int number) =>
        $"{number} {job.Key.Length} {method.Key.Length} {method.Type.Length} {job.Key}{method.Key}{method.Type}";

    private ByteString IdOf(string position) =>
        ByteString.CopyFrom(XxHash128.Hash(Encoding.UTF8.GetBytes(position + job.Identity)));

    private void Warn(string what) => ActorLog.RunDiffers(job.Host.Log, job.Key, job.Signature, what);

    private bool IsMixedUp(bool isParallel)
    {
        if (_journal is { WasMixedUp: true } || _matchers.Values.Any(matcher => matcher.IsMisled)) return true;
        IReadOnlyList<MatchedCommand>[] methods = [.. _matchers.Values.Select(matcher => matcher.Commands())];
        var all = methods.SelectMany(commands => commands);
        if (!isParallel) return all.Any(command => command.Borrowed is { } answer && !command.HasSeen(answer));

        // Nothing tells which branch had which answer to equal calls, so new arguments may come from another one's.
        var hasEqualCalls = _queries is { HasEqualQueries: true } || _matchers.Values.Any(matcher => matcher.HasEqualCommands);
        return (hasEqualCalls && all.Any(command => command.HasChanged)) || BorrowCheck.FindsMixUp(methods, job.HasDrawn);
    }

    private (AwaitedCall? Note, bool IsMade) SentAhead(Call message) => _sentAhead.TryGetValue(MethodOf(message), out var known)
        ? known
        : _sentAhead[MethodOf(message)] = (BeginQuery(new Call(message) { Message = ByteString.Empty }), IsMade: false);

    private AwaitedCall Journal(Call call, string position)
    {
        var noted = _journal!.Begin(position, call.CallId, call.Mark);
        call.FirstCallId = noted.Id != call.CallId ? call.CallId : ByteString.Empty;
        (call.CallId, call.IsRetried) = (noted.Id, true);
        call.Awaited.Clear();
        call.Awaited.Add(noted.Awaited.Select(inner => inner.Clone()));
        return noted;
    }
}

/// <summary>A command that a handler has sent.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Slot">The receiver's slot.</param>
/// <param name="Kind">The receiver's kind.</param>
/// <param name="Name">The receiver's name.</param>
/// <param name="IsAnswered">Whether it was answered, and no other attempt is on its way.</param>
internal readonly record struct SentCall(Guid Id, int Slot, string Kind, string Name, bool IsAnswered)
{
    /// <summary>Whether another attempt of the handler would have to get the answer from the receiver again.</summary>
    public bool IsNeeded { get; init; }
}
