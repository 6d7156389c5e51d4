using Akka.Actor;
using Raft.Actors.Applying;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;

namespace Raft.Actors.Reads;

/// <summary>Accepts the queries for which a node has room, and refuses the others (<c>raft.max-pending-reads</c>).</summary>
internal sealed class QueryIntake(NodeContext node, StateMachineLink machine)
{
    private static readonly ClientQuery None = new([], ReadConsistency.Stale);

    /// <summary>Handles a query that the node's role has not taken: only a stale read needs no leader.</summary>
    public void OnClientQuery(ClientQuery query)
    {
        if (query.Consistency == ReadConsistency.Stale) AnswerNow(query);
        else node.Redirect(query.Queries.Select(q => q.RequestId));
    }

    /// <summary>Answers the queries for which a lease is enough.</summary>
    /// <param name="request">The queries.</param>
    /// <param name="mustWait">Returns whether it is not enough for one.</param>
    /// <param name="isAllRecent">Whether the whole state is recent, and not only what these queries read.</param>
    /// <returns>The other queries.</returns>
    public ClientQuery AnswerByLease(ClientQuery request, Func<Query, bool> mustWait, bool isAllRecent)
    {
        var (waiting, leased) = Split(request, mustWait);
        AnswerNow(leased, isLeased: true, isAllRecent);
        return waiting;
    }

    /// <summary>Tells a client that tries its nearest replica first which of its queries only the leader can answer.</summary>
    /// <returns>The other queries.</returns>
    public ClientQuery LeaveToLeader(ClientQuery request)
    {
        const string Reason = "Only the leader answers this query.";
        var (left, own) = Split(request, query => !machine.IsForAnyReplica(query));
        if (left.Queries.Count > 0)
            node.Answer(new ClientReplies(
                [.. left.Queries.Select(one => new RequestRefused(one.RequestId, Reason) { Code = RefusalCodes.ForLeader })]));
        return own;
    }

    public void AnswerNow(ClientQuery query, bool isLeased = false, bool isAllRecent = false)
    {
        var accepted = new List<Query>();
        Accept(query, (_, query) =>
        {
            if (!machine.HasRoom(accepted.Count)) return false;
            accepted.Add(query);
            return true;
        });
        if (accepted.Count == 0) return;
        if (isLeased) node.Telemetry.ReadsLeased(accepted.Count);
        machine.Answer(node.Sender, accepted, isGranted: isAllRecent);
    }

    /// <summary>Accepts queries up to the limit and refuses the others.</summary>
    public void Accept(ClientQuery request, Func<IActorRef, Query, bool> tryAdd)
    {
        List<ClientReply>? refusals = null;
        foreach (var query in request.Queries)
        {
            if (!query.IsBarrier && machine.RefusalInDispute(query.RequestId) is { } disputed)
                (refusals ??= []).Add(disputed);
            else if (!machine.HasRoom() || !tryAdd(node.Sender, query))
                (refusals ??= []).Add(new Overloaded(query.RequestId));
        }

        if (refusals is not null) node.Answer(new ClientReplies(refusals));
    }

    /// <summary>Allocates nothing if no query matches, which is usual.</summary>
    private static (ClientQuery Matching, ClientQuery Others) Split(ClientQuery request, Func<Query, bool> matches)
    {
        List<Query>? matching = null, others = null;
        for (var i = 0; i < request.Queries.Count; i++)
        {
            var query = request.Queries[i];
            if (matches(query))
            {
                others ??= [.. request.Queries.Take(i)];
                (matching ??= []).Add(query);
            }
            else
            {
                others?.Add(query);
            }
        }

        return matching is null ? (None, request) : (request with { Queries = matching }, request with { Queries = others! });
    }
}
