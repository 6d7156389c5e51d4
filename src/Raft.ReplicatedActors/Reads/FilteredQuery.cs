using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Reads;

/// <summary>A poll, a listing or a search whose answer leaves only if the incoming filters allow it. Used on the turn.</summary>
/// <param name="pending">The query.</param>
/// <param name="filter">Runs the filters, and gives their outcome to its argument.</param>
internal sealed class FilteredQuery(IPendingQuery pending, Action<IPendingQuery> filter) : IPendingQuery
{
    /// <summary>The answer while the filters run. It is read before them, when the node is known to be able to answer.</summary>
    private ReadOnlyMemory<byte>? _answer;

    public ClusterId Cluster => pending.Cluster;

    /// <returns>Null if the query needs no filters.</returns>
    public static FilteredQuery? Of(ActorQuery query, IPendingQuery pending, HandlerScheduler scheduler, Queries queries)
    {
        var (name, key, handler) = query.Poll is { } poll
            ? (poll.Kind, poll.Name, OwnHandler.Watching)
            : query.Search is { } search ? (search.Kind, search.Prefix, OwnHandler.Searching)
            : (query.List?.Kind ?? "", query.List?.Prefix ?? "", OwnHandler.Listing);
        if (!query.HasFiltered || scheduler.Host.Filters.IsEmpty || scheduler.Catalog.Find(name) is not { } kind) return null;

        // A refusal must not wait for an event.
        query.Poll?.Wait = 0;
        var call = new Call { Kind = name, Name = key, Type = handler.Name, Request = query.Filtered };
        call.Message = query.Search?.ToByteString() ?? ByteString.Empty;
        return new FilteredQuery(pending, self => queries.Begin(call, self, (kind, handler)));
    }

    public void Answer(ReadOnlyMemory<byte> answer)
    {
        if (_answer is not { } allowed)
        {
            _answer = answer;
            filter(this);
            return;
        }

        var outcome = Outcome.Parser.ParseFrom(answer.Span);
        outcome.Position = null;
        pending.Answer(outcome.HasResult ? allowed : new FilteredAnswer { Stopped = outcome }.ToByteArray());
    }

    public void Refuse(string why, byte[]? redirect = null) => pending.Refuse(why, redirect);

    public void Overload() => pending.Overload();
}
