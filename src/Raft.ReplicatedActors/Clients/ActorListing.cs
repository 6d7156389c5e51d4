using System.Runtime.CompilerServices;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Clients;

/// <summary>
/// Merges the names that the groups list, page by page. If slots have left a group since its last page, their new owner goes on
/// from the same name.
/// </summary>
/// <param name="router">Finds the groups.</param>
/// <param name="asking">Returns what asks a group.</param>
/// <param name="list">The kind and the prefix, and the name after which the listing begins.</param>
internal sealed class ActorListing(Router router, Func<int, AskGroup> asking, ListActors list)
{
    /// <summary>So many of the longest names fit into a message.</summary>
    public const int PageSize = 256;

    private readonly PriorityQueue<Page, string> _pages = new(StringComparer.Ordinal);

    /// <inheritdoc cref="IActorClient.ListAsync{TActor}"/>
    public static async IAsyncEnumerable<string> ListAsync(
        Router router, Func<int, AskGroup> asking, ListActors list, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (listing, last) = (new ActorListing(router, asking, list), list.After);
        await router.Count.RequireAsync(cancellationToken).ConfigureAwait(false);
        await listing.FetchAsync([SlotRange.All(router.Groups)], last, cancellationToken).ConfigureAwait(false);
        while (listing._pages.TryDequeue(out var page, out var name))
        {
            // An actor that has moved can be in the pages of two groups.
            if (name != last) yield return last = name;
            cancellationToken.ThrowIfCancellationRequested();
            if (page.Names.TryDequeue(out var next)) listing._pages.Enqueue(page, next);
            else if (page.IsFull) await listing.FetchAsync(page.Slots, name, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Gets the next page of each group that has some of the slots.</summary>
    private async Task FetchAsync(List<SlotRange> slots, string after, CancellationToken cancellationToken)
    {
        var query = new ActorQuery { List = new ListActors(list) { After = after, Limit = PageSize, FollowsMoves = true } };
        async Task<(ActorList, GroupSlots?)> AskAsync(int group)
        {
            var answer = await asking(group)(query.ToByteArray(), cancellationToken).ConfigureAwait(false);
            var actors = ActorList.Parser.ParseFrom(answer.Span);
            return (actors, actors.Slots);
        }

        foreach (var (_, answer, here) in await router.CoverAsync(slots, AskAsync, cancellationToken).ConfigureAwait(false))
        {
            var page = new Page(new Queue<string>(answer.Actors.Select(one => one.Name)), answer.Actors.Count == PageSize, here);
            if (page.Names.TryDequeue(out var first)) _pages.Enqueue(page, first);
        }
    }

    private sealed record Page(Queue<string> Names, bool IsFull, List<SlotRange> Slots);
}
