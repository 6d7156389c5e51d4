using System.Collections.Immutable;
using System.Globalization;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Raft.Actors.Formatting;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Clients.Searching;

/// <summary>
/// Searches the states of one kind, and merges what the groups answer. If slots have left a group since its last page, their new
/// owner goes on from the same position. Thread-safe.
/// </summary>
/// <param name="router">Reaches the groups.</param>
/// <param name="versions">Reads the states.</param>
internal sealed class KindStates(Router router, StateVersions versions) : IKindStates
{
    private const int MinPage = 16;
    private const int FirstPage = 64;
    private const int MaxPage = 512;
    private const int MaxRemembered = 10_000_000;

    /// <summary>A history keeps its comparisons, so the states of a page share one.</summary>
    private static readonly ConditionalWeakTable<StatePage, ShapeHistory> Histories = [];

    /// <summary>The filters of the program, and the actors' class for them; null for the library's own reads.</summary>
    public (ActorFilters Filters, Type Actor)? Guard { get; init; }

    public HeapBudget Heap => router.Heap;

    /// <summary>The client of the references in the states.</summary>
    public IActorClient? Client { get; init; }

    /// <inheritdoc cref="ActorCatalog.HotReload"/>
    public HotReload? HotReload { get; init; }

    /// <inheritdoc cref="SearchStates.NeedsMigration"/>
    public bool NeedsMigration { get; init; }

    public string Kind => versions.Current.Stored.Kind;

    public ulong Shape => versions.Current.Id;

    public async IAsyncEnumerable<StateMatch> FindAsync(
        SearchStates search, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await router.Count.RequireAsync(cancellationToken).ConfigureAwait(false);
        using var pages = PagesOf(search = Completed(search));
        var sign = search.ReadsDown ? -1 : 1;
        var open = new PriorityQueue<Cursor, string>(Comparer<string>.Create((a, b) => sign * string.CompareOrdinal(a, b)));

        // A loop that raises the values which it has found would meet its actors again, and without an end.
        var seen = search is { Index.Length: > 0, Mode: SearchMode.States } ? new HashSet<UInt128>() : null;
        var wanted = Math.Min(search.Limit > 0 ? search.Limit : FirstPage, MaxPage);
        var share = Math.Min(wanted, Math.Max(MinPage, 2 * wanted / router.Owners.Count()));
        await FetchAsync([SlotRange.All(router.Groups).ToSpan()], search.After, share).ConfigureAwait(false);
        for (TimeSpan? since = null; open.TryDequeue(out var cursor, out _);)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (cursor.Next == cursor.Page.States.Count)
            {
                RequireProgress(search, since ??= router.Retry.Clock());
                await FetchAsync(cursor.Page.Covered, cursor.Page.Rest, 4 * cursor.Limit).ConfigureAwait(false);
                continue;
            }

            (var found, since) = (cursor.Page.States[cursor.Next], null);
            if (seen?.Count == MaxRemembered)
                throw new ActorRefusedException($"An enumeration by an index ends at {MaxRemembered} actors: use PageAsync.");
            if (seen?.Add(XxHash128.HashToUInt128(MemoryMarshal.AsBytes(found.Name.AsSpan()))) != false)
                yield return new StateMatch(found, cursor.Page);
            Enqueue(cursor with { Next = cursor.Next + 1 });
        }

        async Task FetchAsync(IEnumerable<SlotSpan> slots, string after, int limit)
        {
            (search.After, search.Limit) = (after, Math.Min(limit, MaxPage));
            foreach (var page in await pages.CoverAsync(search, slots, cancellationToken).ConfigureAwait(false))
            {
                search.IndexId = page.IndexId;
                Enqueue(new Cursor(page, search.Limit, Next: 0));
            }
        }

        void Enqueue(Cursor cursor)
        {
            var position = cursor.Next < cursor.Page.States.Count ? cursor.Page.States[cursor.Next].Position : cursor.Page.Rest;
            if (position.Length > 0) open.Enqueue(cursor, position);
        }
    }

    public async Task<SearchTotals> TotalAsync(SearchStates search, SearchMode mode, CancellationToken cancellationToken)
    {
        await router.Count.RequireAsync(cancellationToken).ConfigureAwait(false);
        using var pages = PagesOf(search = Completed(search));
        var totals = default(SearchTotals);
        var open = new Queue<(IEnumerable<SlotSpan> Slots, string After)>([([SlotRange.All(router.Groups).ToSpan()], "")]);
        for (TimeSpan? since = null; open.TryDequeue(out var next);)
        {
            if (next.After.Length > 0) RequireProgress(search, since ??= router.Retry.Clock());
            (search.Mode, search.After) = (mode, next.After);
            foreach (var page in await pages.CoverAsync(search, next.Slots, cancellationToken).ConfigureAwait(false))
            {
                var sum = page.Sum.Length == 0 ? 0 : decimal.Parse(page.Sum, CultureInfo.InvariantCulture);
                totals = new(totals.Count + page.Count, totals.Sum + sum, totals.RealSum + page.RealSum);
                (search.IndexId, since) = (page.IndexId, page.Count > 0 ? null : since);
                if (page.Rest.Length > 0) open.Enqueue((page.Covered, page.Rest));
            }
        }

        return totals;
    }

    /// <summary>Gets one page of one group.</summary>
    public async Task<StatePage> AskAsync(int group, SearchStates search, CancellationToken stop)
    {
        using var pages = PagesOf(search);
        return await pages.AskAsync(group, Completed(search), stop).ConfigureAwait(false);
    }

    /// <summary>Gets an actor from the group that has its slot; null if it does not exist.</summary>
    public async Task<StateMatch?> FindAsync(string name, int slot, bool omitsRows, CancellationToken stop)
    {
        var search = Completed(new SearchStates { Prefix = name, IsExact = true, Limit = 1, OmitsRows = omitsRows });
        var own = new SlotRange(slot, slot + 1).ToSpan();
        using var pages = PagesOf(search);
        var covered = await pages.CoverAsync(search, [own], stop).ConfigureAwait(false);
        return covered[0] is { States: [var found] } page ? new StateMatch(found, page) : null;
    }

    public object? Read(StateMatch match) => Use(match, versions.Read);

    /// <inheritdoc cref="StateVersions.Rewrite"/>
    public ReadOnlyMemory<byte> Rewrite(StateMatch match) => Use(match, versions.Rewrite);

    private T Use<T>(StateMatch match, Func<ReadOnlyMemory<byte>, ulong, ShapeHistory, T> read)
    {
        var (found, outer) = (match.Found, ReferenceConverter.Exchange(Client));
        try
        {
            return found.Problem.Length > 0
                ? throw new ActorFailedException(found.Problem)
                : read(found.State.Memory, found.Shape, found.Shape == Shape ? ShapeHistory.Empty : HistoryOf(match.Page));
        }
        catch (ActorFailedException e)
        {
            throw new ActorFailedException($"{ActorKey.Of(Kind, found.Name)} can't be read. {e.Message}", e);
        }
        finally
        {
            ReferenceConverter.Exchange(outer);
        }
    }

    private static ShapeHistory HistoryOf(StatePage page) => Histories.GetValue(
        page, static one => new(one.Shapes.ToImmutableDictionary(shape => shape.Id, shape => new NamedShape(shape))));

    /// <summary>A search by a prefix and an index passes over the actors of all other prefixes.</summary>
    private void RequireProgress(SearchStates search, TimeSpan since)
    {
        if (search is { Prefix.Length: > 0, Index.Length: > 0 } && router.Retry.Clock() - since > router.Retry.Timeout)
            throw new ActorRefusedException(
                $"The search of {Kind} has passed only other prefixes for {Readable.Duration(router.Retry.Timeout)}: keep the "
                + $"prefix in the state, index the tuple (prefix, {search.Index}), and search it with For.");
    }

    private SearchStates Completed(SearchStates search)
    {
        HotReload?.RequireUnchanged();
        return new(search) { Kind = Kind, Shape = Shape, NeedsMigration = NeedsMigration };
    }

    private StatePages PagesOf(SearchStates search) =>
        new(router, Guard is var (filters, actor) ? FilteredReads.Searching(filters, actor, search) : null);

    private readonly record struct Cursor(StatePage Page, int Limit, int Next);
}
