using System.Collections.Concurrent;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Rows;
using Raft.ReplicatedActors.Indexes;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Upkeep;

/// <summary>
/// Gives the actors the index entries of the leader's build, one batch at a time. It needs no state of its own in the log: an
/// actor says which indexes have seen it. Used on the turn, for one term.
/// </summary>
internal sealed class IndexBuilder(ActorStore store, CommandSequencer sequencer, HandlerScheduler scheduler)
{
    public const int BatchActors = 512;

    private const int BatchBytes = 1 << 20;
    private const int BatchesPerReport = 256;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BlockedPause = TimeSpan.FromMinutes(1);

    /// <summary>The pause between batches for which no search waits.</summary>
    private static readonly TimeSpan BackgroundPause = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<string, Pass> _passes = new(StringComparer.Ordinal);
    private readonly Dictionary<long, Pass> _appended = [];

    /// <summary>Why an index could not take some actor in the last pass, by its id.</summary>
    private readonly Dictionary<string, string> _problems = new(StringComparer.Ordinal);
    private readonly Action<string> _log =
        ActorLog.OnceEach(why => ActorLog.IndexBlocked(scheduler.Host.Log, scheduler.Host.Name, why));

    private readonly IndexVerification _verification = new();
    private bool _isOver;

    /// <summary>Whether it removes the entries of indexes that this build lacks.</summary>
    public bool RemovesOthers { get; set; }

    public string? ProblemOf(StateIndex index) => _problems.GetValueOrDefault(index.Id);

    /// <summary>Whether this leader has yet to compare its first batch of entries, or to correct those of an index.</summary>
    public bool IsInDoubt(ActorKind kind, StateIndex index) => store.Actors.Indexes.IsStale(index.Id)
        || (_passes.TryGetValue(kind.Name, out var pass)
            && (pass.Stale.ContainsKey(index.Id) || !_verification.IsSampled(kind.Name)));

    public void OnArrived()
    {
        _verification.Arrivals++;
        Review();
    }

    /// <summary>Begins a pass over each kind that needs one.</summary>
    public void Review()
    {
        if (_isOver || !sequencer.KeepsRows) return;
        foreach (var kind in scheduler.Catalog.Kinds.Where(kind => !_passes.ContainsKey(kind.Name) && NeedsPass(kind)))
        {
            var pass = _passes[kind.Name] = new Pass(kind) { Rest = KeyRange.WithPrefix(ActorKey.Of(kind.Name, "")) };
            pass.VerifiesSince = IsUnverified(kind) ? _verification.Arrivals : null;
            ContinueSoon(pass);
        }
    }

    public void OnSettled(long decision)
    {
        if (_appended.Count > 0 && _appended.Remove(decision, out var pass)) ContinueSoon(pass);
    }

    public void End()
    {
        _isOver = true;
        foreach (var pass in _passes.Values) pass.Timer?.Dispose();
    }

    private KindIndexes IndexesOf(ActorKind kind) => scheduler.Catalog.Shapes.IndexesOf(kind);

    private long Indexed(ActorKind kind) =>
        IndexesOf(kind).All.Min(index => (long?)store.Actors.Indexes.SeenBy(kind.Name, index.Id))
        ?? store.Actors.CountOf(kind.Name);

    /// <summary>The index of workflows is the library's, and depends on nothing but their states.</summary>
    private bool IsUnverified(ActorKind kind) =>
        !kind.IsWorkflow && IndexesOf(kind).All.Count > 0 && _verification.IsDue(kind.Name);

    private bool IsAwaited(ActorKind kind) =>
        Indexed(kind) < store.Actors.CountOf(kind.Name) || IndexesOf(kind).All.Any(index => IsInDoubt(kind, index));

    private bool NeedsPass(ActorKind kind) => IsUnverified(kind) || Indexed(kind) < store.Actors.CountOf(kind.Name)
        || (RemovesOthers && store.Actors.Indexes.All.Any(one => one.Kind == kind.Name && !IndexesOf(kind).HasId(one.Id)));

    private bool NeedsWork(KindIndexes indexes, ActorRecord actor) =>
        IndexEntries.IdsOf(actor.Indexed).Count(indexes.HasId) < indexes.All.Count
        || (RemovesOthers && !IndexEntries.IdsOf(actor.Indexed).All(indexes.HasId));

    private void ContinueSoon(Pass pass) => scheduler.Turns.Post(() => Continue(pass));

    private void Continue(Pass pass)
    {
        if (_isOver) return;
        var (kind, indexes) = (pass.Kind, IndexesOf(pass.Kind));
        var lacksSpace = sequencer.IsFull && Indexed(kind) < store.Actors.CountOf(kind.Name);
        foreach (var index in lacksSpace ? indexes.All : [])
            pass.Problems[index.Id] = $"The index {index.Title} can't be built while its group exceeds raft.max-state-bytes.";
        if (pass.Rest is not { } range || lacksSpace || store.ResyncFrom is not null || !NeedsPass(kind))
        {
            Finish(pass);
            return;
        }

        if (Indexed(kind) < store.Actors.CountOf(kind.Name) && pass.Batches++ % BatchesPerReport == 0) Report(kind);
        var (batch, read, bytes) = (new List<(string Key, ActorRecord Record)>(), 0, 0L);
        pass.Rest = null;
        foreach (var actor in store.Actors.In(range with { LikelyRows = BatchActors }))
        {
            if (pass.VerifiesSince is not null || NeedsWork(indexes, actor.Record)) batch.Add(actor);
            if (++read < BatchActors && (bytes += actor.Record.Bytes) < BatchBytes) continue;
            pass.Rest = range.After(actor.Key);
            break;
        }

        Compute(pass, batch);
    }

    private void Compute(Pass pass, List<(string Key, ActorRecord Record)> batch)
    {
        var indexed = new IndexedActors { Kind = pass.Kind.Name };
        StoredStates.Read(scheduler, pass.Kind, batch.Select(one => one.Record), Add, _ =>
        {
            if (_isOver) return;
            _verification.OnSampled(pass.Kind.Name);
            indexed.Stale.Add(pass.Stale.Keys.Order(StringComparer.Ordinal));
            if (indexed.Actors.Count > 0) _appended[sequencer.Append(new Decision { Indexed = indexed })] = pass;
            else if (pass.Rest is null || IsAwaited(pass.Kind)) Continue(pass);
            else pass.Timer = scheduler.Turns.Schedule(BackgroundPause, () => Continue(pass));
        });

        void Add(int position, ActorRecord record)
        {
            var actor = new IndexedActor { Name = ActorKey.Parse(batch[position].Key).Name, StateHash = record.StateHash };
            AddEntries(pass, actor, record);
            if (!actor.Entries.SequenceEqual(record.Indexed ?? [])) indexed.Actors.Add(actor);
        }
    }

    /// <summary>
    /// Runs away from the turn. Entries of other builds stay, so that a rollback finds its indexes nearly whole.
    /// </summary>
    private void AddEntries(Pass pass, IndexedActor actor, ActorRecord record)
    {
        var (indexes, states) = (IndexesOf(pass.Kind), scheduler.Catalog.Shapes.StatesOf(pass.Kind));
        object? Read() => states.Read(record.State, record.Shape, scheduler.Shapes.History);
        var state = new Lazy<object?>(Read);
        List<string> entries = [.. record.Indexed ?? []];
        if (RemovesOthers) entries.RemoveAll(entry => !indexes.HasId(entry[..IndexEntries.IdLength]));
        foreach (var index in indexes.All)
        {
            string[] stored = [.. IndexEntries.Of(record.Indexed, index.Id)];
            if (stored.Length > 0 && pass.VerifiesSince is null) continue;
            try
            {
                var own = index.EntriesOf(state.Value);
                if (index.MayVary && !own.SequenceEqual(index.EntriesOf(Read())))
                    throw new ActorDefinitionException(
                        "Its state has not stored the value, and gets another one from an initializer or a migration at each "
                        + "reading. Assign the value in a handler instead, or send each such actor a command.");
                if (stored.Length > 0 && !own.SequenceEqual(stored)) pass.Stale[index.Id] = true;
                entries = [.. entries.Except(stored), .. own];
            }
            catch (Exception e) when (e is ActorFailedException or ActorDefinitionException)
            {
                entries = [.. entries.Except(stored)];
                pass.Problems.TryAdd(index.Id, $"The index {index.Title} lacks the actor '{actor.Name}'. {e.Message}");
            }
        }

        actor.Entries.Add(entries.Order(StringComparer.Ordinal));
    }

    private void Finish(Pass pass)
    {
        foreach (var index in IndexesOf(pass.Kind).All) _problems.Remove(index.Id);
        foreach (var (id, why) in pass.Problems) _log(_problems[id] = why);
        foreach (var index in IndexesOf(pass.Kind).All.Where(one => pass.Stale.ContainsKey(one.Id)))
            ActorLog.IndexCorrected(scheduler.Host.Log, scheduler.Host.Name, index.Title);
        if (pass.Batches > 0) Report(pass.Kind);
        if (pass is { Rest: null, VerifiesSince: { } arrivals }) OnVerified(pass.Kind, arrivals);
        else _verification.OnSampled(pass.Kind.Name);
        if (pass.Rest is null) pass.Stale.Clear();
        if (!NeedsPass(pass.Kind)) _passes.Remove(pass.Kind.Name);
        else pass.Timer = scheduler.Turns.Schedule(pass.Problems.Count > 0 ? BlockedPause : RetryPause, Repeat);

        void Repeat()
        {
            _passes.Remove(pass.Kind.Name);
            Review();
        }
    }

    private void OnVerified(ActorKind kind, int arrivals)
    {
        _verification.OnPassed(kind.Name, arrivals);
        var repaired = IndexesOf(kind).All.Select(index => index.Id).Where(store.Actors.Indexes.IsStale).ToArray();
        if (repaired.Length > 0 && !IsUnverified(kind))
            sequencer.Append(new Decision { Indexed = new IndexedActors { Kind = kind.Name, Repaired = { repaired } } });
    }

    private void Report(ActorKind kind)
    {
        var (indexed, actors) = (Indexed(kind), store.Actors.CountOf(kind.Name));
        if (actors > 0) ActorLog.IndexProgress(scheduler.Host.Log, kind.Name, scheduler.Host.Name, indexed, actors);
    }

    private sealed class Pass(ActorKind kind)
    {
        public ActorKind Kind => kind;

        /// <summary>The actors that it has not read yet; null for none.</summary>
        public KeyRange? Rest { get; set; }

        public int Batches { get; set; }

        /// <summary>The number of arrivals before its start; null if it computes only the entries that are missing.</summary>
        public int? VerifiesSince { get; set; }

        /// <summary>The ids of the indexes whose entries it has corrected, as a set that any thread may use.</summary>
        public ConcurrentDictionary<string, bool> Stale { get; } = new(StringComparer.Ordinal);

        public Dictionary<string, string> Problems { get; } = new(StringComparer.Ordinal);

        public IDisposable? Timer { get; set; }
    }
}
