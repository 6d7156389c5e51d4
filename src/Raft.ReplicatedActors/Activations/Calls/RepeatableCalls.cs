using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>Matches the calls of one run of a command's handler with those of its other runs. Thread-safe.</summary>
/// <param name="job">The handler's job.</param>
/// <param name="requireOpen">Throws if the job has ended.</param>
internal sealed class RepeatableCalls(ActorJob job, Action requireOpen)
{
    /// <summary>The number of commands that one handler can await.</summary>
    public const int MaxCommands = 10_000;

    private readonly Lock _lock = new();
    private readonly List<SentCall> _sent = [];
    private readonly Dictionary<(string Key, string Type), int> _counts = [];
    private CallJournal? _journal;
    private QueryJournal? _queries;
    private Task _saved = Task.CompletedTask;

    public QueryJournal Queries => LazyInitializer.EnsureInitialized(
        ref _queries, () => new QueryJournal(job.Call.Awaited.Concat(job.EarlierQueries ?? [])));

    private IEnumerable<AwaitedCall> EarlierCommands => job.Call.Awaited.Where(call => !call.HasAnswerHash);

    /// <inheritdoc cref="HandlerCalls.Awaited"/>
    public IReadOnlyList<AwaitedCall> Awaited()
    {
        lock (_lock) return [.. _journal?.All ?? EarlierCommands, .. Queries.Binding()];
    }

    /// <inheritdoc cref="HandlerCalls.Close"/>
    public IReadOnlyList<SentCall> Close()
    {
        lock (_lock) return [.. _sent];
    }

    /// <summary>Returns a query's entry; null for a tick, which runs once, and an activation, which other runs lack.</summary>
    public AwaitedCall? BeginQuery(Call call) =>
        job.IsActivating || job.Timer is not null ? null : Queries.Begin(call, TypeOf(call));

    /// <summary>Returns a task that ends when all answers that may have led to a command are durable.</summary>
    /// <param name="command">The command's entry in the journal, if it has one.</param>
    /// <param name="saveAfter">Saves answers once a task has ended.</param>
    public Task SaveQueriesAsync(AwaitedCall? command, Func<Task, List<AwaitedCall>, Task> saveAfter)
    {
        lock (_lock) return _queries?.Precede(command) is [_, ..] answers ? _saved = saveAfter(_saved, answers) : _saved;
    }

    /// <summary>
    /// The id counts the calls of each type to each actor separately, because concurrent calls may begin in another order when
    /// the handler runs again. The content is no part of it: it may have a new Guid or date. The type counts by its short name,
    /// the only one that is the same in every release, and whatever other handlers the receiver has.
    /// </summary>
    /// <returns>The number of the command, and its entry in the journal if the handler has one.</returns>
    public (int? Number, AwaitedCall? Noted) Register(Call call)
    {
        var (key, slot) = (ActorKey.Of(call.Kind, call.Name), job.Catalog.SlotOf(call.Kind, call.Name));
        var type = TypeOf(call);
        call.CallerSlot = job.Slot;
        lock (_lock)
        {
            requireOpen();
            if (_sent.Count == MaxCommands)
                throw Outcomes.CallRefused($"A handler can await at most {MaxCommands} commands: use Tell for more.")
                    .ToException();
            var count = _counts[(key, type)] = _counts.GetValueOrDefault((key, type)) + 1;
            var position = $"{count} {job.Key.Length} {key.Length} {type.Length} {job.Key}{key}{type}";
            call.CallId = ByteString.CopyFrom(XxHash128.Hash(Encoding.UTF8.GetBytes(position + job.Identity)));
            var noted = job.MayBeRetried ? Journal(call, position) : null;
            if (noted is { Outcome.IsEmpty: false }) return (null, noted);
            var id = ReceivedMessages.IdOf(call.CallId);
            call.IsRepeated = job.IsRepeated;
            call.Caller = new Caller { Source = job.Sequencer.Source, Term = job.Sequencer.Term.Value };
            _sent.Add(new SentCall(id, slot, call.Kind, call.Name, IsAnswered: false));
            return (_sent.Count - 1, noted);
        }
    }

    /// <summary>An answer after the job's end is not in the journal that is kept, so it must not be released either.</summary>
    public void OnAnswered(int? number, AwaitedCall? noted, Outcome outcome)
    {
        lock (_lock)
        {
            if (job.IsEnded) return;
            var isNeeded = noted is not null && !_journal!.End(noted, outcome);
            if (number is { } at) _sent[at] = _sent[at] with { IsAnswered = true, IsNeeded = isNeeded };
        }
    }

    private string TypeOf(Call call) => job.Catalog.Find(call.Kind)!.Find(call.Type, call.FullType)!.StoredName.Short;

    private AwaitedCall Journal(Call call, string position)
    {
        _journal ??= new CallJournal(EarlierCommands);
        var noted = _journal.Begin(XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(position)), call.CallId);
        if (noted.Id != call.CallId) call.FirstCallId = call.CallId;
        (call.CallId, call.IsRetried) = (noted.Id, true);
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
