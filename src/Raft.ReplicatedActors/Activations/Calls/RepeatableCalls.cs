using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>Gives the calls of one run of a command's handler the ids and answers of its other runs. Thread-safe.</summary>
/// <param name="job">The handler's job.</param>
/// <param name="requireOpen">Throws if the job has ended.</param>
internal sealed class RepeatableCalls(ActorJob job, Action requireOpen)
{
    /// <summary>The number of commands that one handler can await.</summary>
    public const int MaxCommands = 10_000;

    private readonly Lock _lock = new();
    private readonly List<SentCall> _sent = [];
    private readonly Dictionary<(string Key, string Type), CommandMatcher> _matchers = [];
    private readonly CallJournal? _journal =
        job.MayBeRetried ? new CallJournal(job.Call.Awaited.Where(call => !call.HasAnswerHash)) : null;
    private QueryJournal? _queries;
    private Task _saved = Task.CompletedTask;

    public QueryJournal Queries => LazyInitializer.EnsureInitialized(
        ref _queries, () => new QueryJournal(job.Call.Awaited.Concat(job.EarlierQueries ?? []), job.UtcNow));

    private bool IsReordered => _matchers.Values.Any(matcher => matcher.IsReordered);

    /// <inheritdoc cref="HandlerCalls.Awaited"/>
    public IReadOnlyList<AwaitedCall> Awaited()
    {
        lock (_lock) return [.. _journal?.All ?? [], .. Queries.Binding()];
    }

    /// <summary>Returns the commands that were sent. After a change of order, a late copy may need any answer.</summary>
    public IReadOnlyList<SentCall> Close()
    {
        lock (_lock) return IsReordered ? [.. _sent.Select(call => call with { IsAnswered = false })] : [.. _sent];
    }

    /// <summary>The handler has returned or refused. Returns why that must not be committed; null if it may be.</summary>
    public string? FindMistake()
    {
        KeyValuePair<(string Key, string Type), CommandMatcher>[] all;
        lock (_lock) all = [.. _matchers];
        foreach (var ((key, type), matcher) in all)
        {
            if (matcher.IsMisled)
                return $"ran again, and a {type} to {key} that its earlier run had not sent got the answer to another one";
            if (matcher.HasBorrowed)
                job.Scheduler.OnArgumentsDiffer(
                    $"{job.Call.Kind}.{job.Signature} ran again and sent {type} with other arguments.");
        }

        foreach (var (key, next) in _queries?.Replaced() ?? [])
        {
            var matchers = all.Where(one => one.Key.Key == key).Select(one => one.Value);
            if (matchers.Any(one => one.HasBorrowed) || (next is not null && !matchers.Any(one => one.Has(next.Content))))
                return $"ran again, asked {key} with other arguments than before, and then did not repeat its commands to it";
        }

        return null;
    }

    /// <summary>Returns a query's entry; null for a tick, which runs once, and an activation, which other runs lack.</summary>
    public AwaitedCall? BeginQuery(Call call) =>
        job.IsActivating || job.Timer is not null ? null : Queries.Begin(call, TypeOf(call));

    /// <summary>Returns a task that ends when all answers that may have led to a command are durable.</summary>
    /// <param name="call">The command.</param>
    /// <param name="noted">Its entry in the journal, if it has one.</param>
    /// <param name="saveAfter">Saves answers once a task has ended.</param>
    public Task SaveQueriesAsync(Call call, AwaitedCall? noted, Func<Task, List<AwaitedCall>, Task> saveAfter)
    {
        lock (_lock) return _queries?.Precede(call, noted) is [_, ..] answers ? _saved = saveAfter(_saved, answers) : _saved;
    }

    /// <summary>
    /// The commands of each type to each actor are numbered separately, so that few of them can be mistaken for each other. The
    /// type counts by its short name, the only one that is the same in every release, whatever other handlers the receiver has.
    /// </summary>
    public CommandMatcher MatcherOf(Call call)
    {
        var (key, type) = (ActorKey.Of(call.Kind, call.Name), TypeOf(call));
        lock (_lock)
            return _matchers.GetValueOrDefault((key, type)) ?? (_matchers[(key, type)] = new CommandMatcher(
                job,
                PositionOf(call, number: 0),
                content => _journal?.NumberOf(content),
                number => _journal?.Has(PositionOf(call, number)) == true));
    }

    /// <summary>Gives a command the id of the number in its mark.</summary>
    /// <returns>The index of the command among those sent, and its entry in the journal if the handler has one.</returns>
    public (int? Index, AwaitedCall? Noted) Register(Call call)
    {
        var (position, slot) = (PositionOf(call, call.Mark.Number), job.Catalog.SlotOf(call.Kind, call.Name));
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
            if (noted is not null && outcome.IsMovedFrom(call.Mark) && PositionOf(call, outcome.Mark.Number) is var position)
                (noted.Mark, noted) = (null, _journal!.Begin(position, IdOf(position), outcome.Mark));
            var isNeeded = noted is not null && !_journal!.End(noted, outcome);
            if (index is { } at) _sent[at] = _sent[at] with { IsAnswered = true, IsNeeded = isNeeded };
        }
    }

    private string TypeOf(Call call) => job.Catalog.Find(call.Kind)!.Find(call.Type, call.FullType)!.StoredName.Short;

    private string PositionOf(Call call, int number)
    {
        var (key, type) = (ActorKey.Of(call.Kind, call.Name), TypeOf(call));
        return $"{number} {job.Key.Length} {key.Length} {type.Length} {job.Key}{key}{type}";
    }

    private ByteString IdOf(string position) =>
        ByteString.CopyFrom(XxHash128.Hash(Encoding.UTF8.GetBytes(position + job.Identity)));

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
