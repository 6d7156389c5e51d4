using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Clients.Searching;

/// <summary>
/// Gets the pages of one search from the groups: whole, however large they are, and only from complete indexes.
/// </summary>
/// <param name="router">Reaches the groups.</param>
/// <param name="filter">Takes a query through the filters; null for none.</param>
internal sealed class StatePages(Router router, Func<AskGroup, AskGroup>? filter) : IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    private readonly ReaderMemory _memory = new(router.Heap);

    public void Dispose() => _memory.Dispose();

    /// <summary>Gets the next page of each group that has some of the slots.</summary>
    public async Task<IReadOnlyList<StatePage>> CoverAsync(
        SearchStates search, IEnumerable<SlotSpan> slots, CancellationToken stop)
    {
        // It would miss the changes of the transaction before this one, which are not committed yet.
        RunningHandler.Current?.RequireNoTransaction("a search", "search before it, and have it ask the actors that were found");
        if (RunningHandler.Current?.Calls is not IHandlerSearches handler)
            return (await PartitionAsync(search, slots, stop).ConfigureAwait(false)).Pages;
        var question = new SearchStates(search) { Slots = { slots }, Limit = 0, Shape = 0 };
        return (await handler.SearchAsync(question, () => PartitionAsync(search, slots, stop)).ConfigureAwait(false)).Pages;
    }

    /// <param name="group">The group.</param>
    /// <param name="search">The search, which this completes.</param>
    /// <param name="stop">Stops waiting.</param>
    public async Task<StatePage> AskAsync(int group, SearchStates search, CancellationToken stop)
    {
        (search.Groups, search.MaxBytes) = (router.Groups, router.PartBytes);
        var (query, ask) = (new ActorQuery { Search = search }.ToByteArray(), filter?.Invoke(Asking(group)) ?? Asking(group));
        for (var began = router.Retry.Clock(); ;)
        {
            var page = StatePage.Parser.ParseFrom((await ask(query, stop).ConfigureAwait(false)).Span);
            if (page.Part is { } first) page = await JoinAsync(group, first, stop).ConfigureAwait(false);
            if (search.NeedsHeed && !page.HasHeeded && page.Unready.Length == 0)
                page = new StatePage { Unready = $"The leader of group {group} runs a release without this kind of search." };
            if (page.Invalid.Length > 0) throw new ArgumentException(page.Invalid);
            if (page.Cause.Length > 0) throw new ActorFailedException(page.Blocked, new ActorFailedException(page.Cause));
            if (page.Blocked.Length > 0) throw new ActorFailedException(page.Blocked);
            if (page.Unready.Length == 0) return page;
            await WaitAsync(began, page.Unready, stop).ConfigureAwait(false);
        }
    }

    private async Task<CoveredPages> PartitionAsync(SearchStates search, IEnumerable<SlotSpan> slots, CancellationToken stop)
    {
        async Task<(StatePage, GroupSlots?)> AskForAsync(int group, List<SlotRange> wanted)
        {
            var own = new SearchStates(search) { Slots = { wanted.Select(range => range.ToSpan()) } };
            var page = await AskAsync(group, own, stop).ConfigureAwait(false);
            return (page, page.Slots);
        }

        for (var began = router.Retry.Clock(); ;)
        {
            var pages = await router.PartitionAsync([.. slots.Select(SlotRange.Of)], AskForAsync, stop).ConfigureAwait(false);
            foreach (var (_, page, here) in pages) page.Covered.Add(here.Select(range => range.ToSpan()));
            if (pages.TrueForAll(one => one.Answer.IndexId == pages[0].Answer.IndexId))
                return new CoveredPages { Pages = { pages.Select(one => one.Answer) } };
            var why = $"A deploy changes the index {search.Kind}.{search.Index}, and has not reached all leaders yet; or "
                + "static data that it reads differs between their processes.";
            await WaitAsync(began, why, stop).ConfigureAwait(false);
        }
    }

    /// <summary>A search has many pages, and would hardly ever end if a full queue failed it.</summary>
    private AskGroup Asking(int group) => async (query, stop) =>
    {
        for (var began = router.Retry.Clock(); ;)
        {
            try
            {
                var asked = router.ClientOf(group).QueryAsync(query, ReadConsistency.Linearizable, stop);
                return (await asked.ConfigureAwait(false)).Answer;
            }
            catch (OverloadedException) when (router.Retry.Clock() - began < router.Retry.Timeout)
            {
                _memory.Release();
                await router.Retry.Pause(RetryPause, stop).ConfigureAwait(false);
            }
            catch (RequestRefusedException e)
            {
                throw new RequestRefusedException($"Group {group} can't be searched. {e.Message}");
            }
        }
    };

    private async Task<StatePage> JoinAsync(int group, TransferPart first, CancellationToken stop)
    {
        await HoldAsync(group, first.Length, stop).ConfigureAwait(false);
        var bytes = new byte[first.Length];
        for (var (part, offset) = (first, 0); !part.Bytes.IsEmpty;)
        {
            part.Bytes.CopyTo(bytes, offset);
            if ((offset += part.Bytes.Length) == bytes.Length) return StatePage.Parser.ParseFrom(bytes);
            var next = new ActorQuery { Transfer = new() { Id = first.Id, Offset = offset, MaxBytes = router.PartBytes } };
            part = TransferPart.Parser.ParseFrom((await Asking(group)(next.ToByteArray(), stop).ConfigureAwait(false)).Span);
        }

        return new StatePage { Unready = $"The leader of group {group} has changed while it sent a large state." };
    }

    private async Task HoldAsync(int group, long length, CancellationToken stop)
    {
        for (var began = router.Retry.Clock(); !_memory.TryHold(group, length);)
        {
            if (router.Retry.Clock() - began >= router.Retry.Timeout)
                throw new OverloadedException("This process has no memory for a further large page. Try again later.");
            await router.Retry.Pause(RetryPause, stop).ConfigureAwait(false);
        }
    }

    private Task WaitAsync(TimeSpan began, string why, CancellationToken stop) =>
        router.Retry.Clock() - began < router.Retry.Timeout
            ? router.Retry.Pause(RetryPause, stop)
            : throw new RaftUnavailableException($"{why} Search again later.");
}

/// <summary>A handler that searches. Like the answers to its queries, the pages are the same if it runs again.</summary>
internal interface IHandlerSearches
{
    Task<CoveredPages> SearchAsync(SearchStates question, Func<Task<CoveredPages>> ask);
}
