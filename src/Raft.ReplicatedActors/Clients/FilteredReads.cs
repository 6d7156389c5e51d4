using Google.Protobuf;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Requests;
using Raft.ReplicatedActors.Search;

namespace Raft.ReplicatedActors.Clients;

/// <summary>
/// Takes one watch, listing or search through the filters: once through the outgoing ones, and with the resulting request context
/// through the incoming ones of the nodes. Thread-safe.
/// </summary>
internal sealed class FilteredReads
{
    private readonly Lazy<Task<ByteString>> _request;
    private readonly bool _isWatch;
    private volatile bool _isAllowed;

    private FilteredReads(ActorFilters filters, ActorMessage message, bool isWatch) => (_isWatch, _request) =
        (isWatch, new(() => filters.OutgoingAsync(message, () => Task.FromResult(RequestContext.Capture()), isInHandler: false)));

    /// <summary>Returns what asks for the events of an actor. Only its first answer needs the filters.</summary>
    public static AskGroup Watching(ActorFilters filters, Type actor, string name, AskGroup ask) =>
        new FilteredReads(filters, OwnHandler.Watching.Describe(actor, name), isWatch: true).Around(ask);

    /// <summary>Returns what asks each group for names.</summary>
    public static Func<int, AskGroup> Listing(ActorFilters filters, Type actor, string prefix, Func<int, AskGroup> asking)
    {
        var reads = new FilteredReads(filters, OwnHandler.Listing.Describe(actor, prefix), isWatch: false);
        return group => reads.Around(asking(group));
    }

    /// <summary>Returns what takes the queries of a search through the filters.</summary>
    public static Func<AskGroup, AskGroup> Searching(ActorFilters filters, Type actor, SearchStates search)
    {
        var message = OwnHandler.Searching.Describe(actor, search.Prefix) with { Body = StateSearch.Of(search) };
        return new FilteredReads(filters, message, isWatch: false).Around;
    }

    private AskGroup Around(AskGroup ask) => async (query, stop) =>
    {
        if (_isAllowed) return await ask(query, stop).ConfigureAwait(false);
        var filtered = ActorQuery.Parser.ParseFrom(query.Span);
        filtered.Filtered = await _request.Value.ConfigureAwait(false);
        var answer = await ask(filtered.ToByteArray(), stop).ConfigureAwait(false);
        if (FilteredAnswer.Parser.WithDiscardUnknownFields(true).ParseFrom(answer.Span).Stopped is { } stopped)
            throw stopped.ToException();
        _isAllowed = _isWatch;
        return answer;
    };
}
