using Akka.Actor;
using Raft.Actors.Applying;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;

namespace Raft.Actors.Reads;

/// <summary>Accepts the queries for which a node has room, and refuses the others (<c>raft.max-pending-reads</c>).</summary>
internal sealed class QueryIntake(NodeContext node, StateMachineLink machine)
{
    /// <summary>Handles a query that the node's role has not taken: only a stale read needs no leader.</summary>
    public void OnClientQuery(ClientQuery query)
    {
        if (query.Consistency == ReadConsistency.Stale) AnswerNow(query);
        else node.Redirect(query.Queries.Select(q => q.RequestId));
    }

    public void AnswerNow(ClientQuery query)
    {
        var accepted = new List<Query>();
        Accept(query, (_, query) =>
        {
            if (!machine.HasRoom(accepted.Count)) return false;
            accepted.Add(query);
            return true;
        });
        if (accepted.Count > 0) machine.Answer(node.Sender, accepted);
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
}
