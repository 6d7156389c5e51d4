using System.Buffers.Text;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Clients.Searching;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Workflows;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>
/// Reads one page of workflows. Their index is ordered by the start only within a kind and a status, so this merges one search
/// for each of those, and takes from each only as much as the page needs.
/// </summary>
/// <param name="catalog">The program's actors.</param>
/// <param name="router">Reaches the groups.</param>
/// <param name="after">Where the previous page has ended; empty for the first.</param>
/// <param name="limit">The maximum number of workflows.</param>
internal sealed class WorkflowListing(ActorCatalog catalog, Router router, string after, int limit)
{
    private const string Index = nameof(WorkflowState.ByStatus);

    private readonly Place? _after = after.Length == 0
        ? null
        : Place.Parse(after) ?? throw new ArgumentException(
            "The position is not one that a page of workflows has returned.", nameof(after));

    public async Task<WorkflowPage> ReadAsync(IEnumerable<ActorKind> kinds, WorkflowStatus[] statuses, CancellationToken stop)
    {
        IAsyncEnumerator<ListedWorkflow>[] searches =
            [.. from kind in kinds from status in statuses select SearchAsync(kind, status, stop).GetAsyncEnumerator(stop)];
        try
        {
            var open = new PriorityQueue<IAsyncEnumerator<ListedWorkflow>, Place>(Place.NewestFirst);
            var hasFirst = await Task.WhenAll(searches.Select(one => one.MoveNextAsync().AsTask())).ConfigureAwait(false);
            open.EnqueueRange(searches.Where((_, at) => hasFirst[at]).Select(one => (one, Place.Of(one.Current))));
            var (page, last) = (new List<ListedWorkflow>(), _after);
            while (open.TryDequeue(out var search, out var place))
            {
                // One whose status changes can be in two searches, and each search begins at the end of the previous page.
                if (last is null || Place.NewestFirst.Compare(place, last) > 0)
                {
                    if (page.Count == limit) return new WorkflowPage(page, last!.Write());
                    page.Add(search.Current);
                    last = place;
                }

                if (await search.MoveNextAsync().ConfigureAwait(false)) open.Enqueue(search, Place.Of(search.Current));
            }

            return new WorkflowPage(page, Next: null);
        }
        finally
        {
            foreach (var search in searches) await search.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async IAsyncEnumerable<ListedWorkflow> SearchAsync(
        ActorKind kind, WorkflowStatus status, [EnumeratorCancellation] CancellationToken stop)
    {
        // The page before may have ended among those of the same start, and with a workflow of another kind and the same id.
        var parts = catalog.Shapes.IndexesOf(kind).Named(Index).Parts;
        var first = _after is null ? "" : $"{parts[0].KeyOf(status)}{parts[1].KeyOf(_after.StartedAt)}{_after.Id}\0";
        var search = new SearchStates { Index = Index, IsDescending = true, After = first, Limit = limit + 2, OmitsRows = true };
        search.Equal.Add(StateSearch.ValueOf(status));
        var states = new KindStates(router, catalog.Shapes.StatesOf(kind));
        await foreach (var match in states.FindAsync(search, stop).ConfigureAwait(false))
            yield return new ListedWorkflow(kind.Name, match.Found.Name, ((WorkflowState)states.Read(match)!).ToInfo());
    }

    /// <summary>The place of a workflow in every list. It does not change with the status.</summary>
    private sealed record Place(DateTimeOffset StartedAt, string Id, string Kind)
    {
        public static Comparer<Place> NewestFirst { get; } = Comparer<Place>.Create((a, b) =>
            a.StartedAt != b.StartedAt ? b.StartedAt.CompareTo(a.StartedAt)
            : a.Id != b.Id ? string.CompareOrdinal(b.Id, a.Id)
            : string.CompareOrdinal(b.Kind, a.Kind));

        public static Place Of(ListedWorkflow workflow) => new(workflow.Info.StartedAt, workflow.Id, workflow.Kind);

        public static Place? Parse(string text) =>
            Base64Url.IsValid(text)
            && Encoding.UTF8.GetString(Base64Url.DecodeFromChars(text)).Split('/', 3) is [var start, var kind, var id]
            && long.TryParse(start, NumberStyles.None, CultureInfo.InvariantCulture, out var ticks)
            && ticks <= DateTimeOffset.MaxValue.UtcTicks
                ? new Place(new DateTimeOffset(ticks, TimeSpan.Zero), id, kind)
                : null;

        public string Write() => Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{StartedAt.UtcTicks}/{Kind}/{Id}"));
    }
}
