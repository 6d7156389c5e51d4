using System.Globalization;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Rows;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Indexes;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Reads;

/// <summary>Answers searches: completely, or with the reason why it can't. Used on the turn.</summary>
/// <param name="scheduler">Runs the program's code.</param>
/// <param name="store">The group's state.</param>
/// <param name="build">Has the leader go on with an incomplete index, and returns why that can't end, or null.</param>
internal sealed class Searches(HandlerScheduler scheduler, ActorStore store, Func<StateIndex, string?> build)
{
    /// <summary>The number of pages that the program's code works on. They must leave threads and memory to handlers.</summary>
    private const int MaxConverting = 16;

    /// <summary>The growing buffer of a state, its copy, and the page's.</summary>
    private const long BytesPerByte = 6;

    private int _converting;

    public ChangePolls Polls { get; } = new(scheduler.Turns);

    public required Func<ActorKind, StateIndex, bool> IsInDoubt { get; init; }

    private ActorCatalog Catalog => scheduler.Catalog;

    public void Begin(SearchStates search, IPendingQuery pending)
    {
        var (kind, reader) = (Catalog.Find(search.Kind), new PageReader(store, Catalog, scheduler.Host.Group ?? 0, search));
        var page = reader.Page;
        if (kind is null) page.Unready = $"The leader of {scheduler.Host.Name} runs a build without {search.Kind}.";
        else if (ProblemOf(kind, search) is { } problem) page.Blocked = problem;
        else if (search.ChangedAfter is not null) reader.ReadChanges(pending.Cluster);
        else if (search.Index.Length == 0) reader.ReadByName();
        else ReadByIndex(kind, search, reader);

        if (search.Wait > 0 && page.Reached?.Equals(search.ChangedAfter) == true) Polls.Wait(search, pending);
        else if (search is { Mode: SearchMode.Check, Index: "" }) Check(kind!, search, reader, pending);
        else if (search.Mode == SearchMode.States) Convert(kind!, search, reader, pending);
        else Answer(search, page, pending);
    }

    private static bool HasRowsFor(SearchStates search, ActorRecord actor) => actor.Rows is not null && !search.OmitsRows;

    private string? ProblemOf(ActorKind kind, SearchStates search) => store.Groups > 0 && store.Groups != search.Groups
        ? GroupCount.Refusal(store.Groups, search.Groups)
        : kind.Misplaced ?? (store.Shapes.HeldKinds.TryGetValue(kind, out var held) ? held.Why : null);

    private void ReadByIndex(ActorKind kind, SearchStates search, PageReader reader)
    {
        var (page, group, actors) = (reader.Page, scheduler.Host.Name, store.Actors.CountOf(kind.Name));
        if (Catalog.Shapes.IndexesOf(kind).Find(search.Index) is not { } index)
        {
            page.Unready = $"The leader of {group} runs a build without the index {kind.Name}.{search.Index}.";
        }
        else if (NamedShape.VersionOf(search.Shape) != Catalog.Shapes.StatesOf(kind).Current.Version)
        {
            // A migration may change what a value means.
            page.Unready = $"The leader of {group} runs a build with another [StateVersion] of {kind.Name} than this process.";
        }
        else if (search.IndexId.Length > 0 && search.IndexId != index.Id)
        {
            page.Invalid = $"A deploy has changed the index {index.Title} since this search began: begin it again.";
        }
        else if (store.Actors.Indexes.SeenBy(kind.Name, index.Id) is var seen && seen < actors)
        {
            if (build(index) is { } why)
                (page.Blocked, page.Cause) = ($"The index {index.Title} can't be built; raft doctor says why.", why);
            else if (store.Format < Formats.Rows) page.Unready = $"{group} has no indexes until all members run this release.";
            else page.Unready = $"The index {index.Title} is being built: in {group} it has {seen} of {actors} actors.";
        }
        else if (IsInDoubt(kind, index))
        {
            page.Unready = $"The index {index.Title} is being built again in {group}, whose leader may compute other values.";
        }
        else
        {
            try
            {
                reader.ReadByIndex(index, IndexRange.Of(index, search));
                if (reader.Sum != 0) page.Sum = reader.Sum.ToString(CultureInfo.InvariantCulture);
            }
            catch (Exception e) when (e is ArgumentException or OverflowException)
            {
                page.Invalid = e.Message;
            }
        }
    }

    /// <summary>Puts the rows into the states that have some, and migrates those that the reader can't.</summary>
    private void Convert(ActorKind kind, SearchStates search, PageReader reader, IPendingQuery pending)
    {
        var actors = reader.Actors.FindAll(one => HasRowsFor(search, one.Actor)
            || (search.NeedsMigration && NamedShape.VersionOf(one.Actor.Shape) != NamedShape.VersionOf(search.Shape)));
        var history = store.Shapes.History;
        if (reader.Actors.Exists(one => one.Actor.Shape != search.Shape) || actors.Count > 0)
        {
            var own = Catalog.Shapes.StatesOf(kind).Current;
            var isNew = history.Find(own.Id) is null;
            reader.Page.Shapes.Add(history.All.Where(own.IsNamedLike).Select(shape => shape.Stored));
            if (isNew) reader.Page.Shapes.Add(new StoredShape(own.Stored) { Since = long.MaxValue });
        }

        AnswerAfter(kind, search, reader.Page, pending, actors, (found, actor) =>
        {
            var states = Catalog.Shapes.StatesOf(kind);
            using var rows = RowScopes.Enter(RowScopes.Current!, isStoring: search.OmitsRows);
            var (limit, text) = scheduler.Memory.Lowered(InlinedRows.MaxBytes, $"{InlinedRows.MaxBytes >> 20} MiB");
            if (!search.OmitsRows && actor.Rows?.Bytes > limit)
                throw new ActorFailedException(
                    $"Its stored collections exceed {text}, so only a search WithoutRows and a "
                    + "projection that OmitsRows can have it. Read its elements through its handlers.");
            found.State = UnsafeByteOperations.UnsafeWrap(states.Rewrite(actor.State, actor.Shape, history));
            found.Shape = states.Current.Id;
        });
    }

    private void Check(ActorKind kind, SearchStates search, PageReader reader, IPendingQuery pending)
    {
        foreach (var (found, actor) in reader.Actors)
        {
            if (actor.Indexed?.All(entry => store.Actors.Indexes.Has(entry, found.Name)) == false)
                found.Problem = "An index lacks a row of it.";
        }

        AnswerAfter(kind, search, reader.Page, pending, reader.Actors, (found, actor) =>
        {
            var state = Catalog.Shapes.StatesOf(kind).Read(actor.State, actor.Shape, store.Shapes.History);
            var wrong =
                from index in Catalog.Shapes.IndexesOf(kind).All
                let stored = IndexEntries.Of(actor.Indexed, index.Id)
                where stored.Any() && !stored.SequenceEqual(index.EntriesOf(state))
                select $"The index {index.Title} has another value than its state gives now.";
            found.Problem = string.Join(' ', wrong.Append(found.Problem)).TrimEnd();
        });
    }

    private void AnswerAfter(
        ActorKind kind, SearchStates search, StatePage page, IPendingQuery pending,
        List<(FoundState Found, ActorRecord Actor)> actors, Action<FoundState, ActorRecord> work)
    {
        var held = 0L;
        var bytes = actors.Sum(one => search.OmitsRows ? one.Actor.State.Length : one.Actor.StateBytes) * BytesPerByte;
        if (actors.Count == 0) Answer(search, page, pending);
        else if (_converting == MaxConverting || !TryHold(ref held, bytes)) pending.Overload();
        else Start();

        void Start()
        {
            _converting++;
            StoredStates.Read(scheduler, kind, actors.Select(one => one.Actor), (at, one) => work(actors[at].Found, one), OnRead);
        }

        void OnRead(string?[]? problems)
        {
            _converting--;
            scheduler.Memory.Hold(ref held, 0, HeapHolder.Pages);
            foreach (var ((found, _), problem) in actors.Zip(problems ?? [])) found.Problem = problem ?? found.Problem;
            if (problems is null) pending.Overload();
            else Answer(search, page, pending);
        }
    }

    private bool TryHold(ref long held, long bytes) =>
        scheduler.Memory.TryHold(ref held, Math.Min(bytes, scheduler.Host.Heap.MaxWeight), isAwaited: false, HeapHolder.Pages);

    private void Answer(SearchStates search, StatePage page, IPendingQuery pending)
    {
        var (size, held) = (page.CalculateSize(), 0L);
        if (size <= search.MaxBytes) pending.Answer(page.ToByteArray());
        else if (TryHold(ref held, 2L * size)) scheduler.Host.Runner.Resume(Offer);
        else pending.Overload();

        // Copying and hashing many megabytes would hold up the turn.
        void Offer()
        {
            var bytes = page.ToByteArray();
            var id = Entries.TransferIdOf(bytes);
            scheduler.Turns.Post(() =>
            {
                scheduler.Memory.Hold(ref held, 0, HeapHolder.Pages);
                if (scheduler.Transfers.Offer(id, bytes, search.MaxBytes) is not { } first) pending.Overload();
                else pending.Answer(new StatePage { Part = first }.ToByteArray());
            });
        }
    }
}
