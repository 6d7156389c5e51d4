using Akka.Actor;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;

namespace Raft.Actors.Placement;

/// <summary>
/// Answers in the place of a node that this process does not have, and names a replica. So a client finds a group through any
/// process. It runs in the actor at the node's path.
/// </summary>
/// <param name="name">The group's name.</param>
/// <param name="self">This process's name.</param>
/// <param name="routes">Knows where the group is.</param>
internal sealed class Redirector(string name, NodeId self, IGroupRoutes routes)
{
    private int _turn;

    /// <summary>Why this process can't run the node that it should have, as a clause; null if it should have none.</summary>
    public string? Problem { get; set; }

    public void Answer(object message, IActorRef requester, IActorRef actor)
    {
        var placement = routes.Find(name)?.Placement;
        var cluster = placement?.ClusterId();
        if (message is FindLeader && cluster is not null)
            requester.Tell(Direction(cluster, placement!.Voters.Count), actor);
        else if (message is ClientQuery { Consistency: ReadConsistency.Stale or ReadConsistency.Follower } query
            && cluster is { } own && query.Cluster?.Covers(own) != false && !routes.IsOfService(requester))
            foreach (var one in query.Queries) _ = RelayAsync(one, query.Consistency, requester, actor);
        else if (message is not (ClusterExists or ClientReplies))
            UnavailableNode.Answer(
                message, requester, actor, self, Problem ?? "it has no replica of this group", Problem is not null);
    }

    /// <summary>The replicas take turns, because one may be down.</summary>
    private LeaderIs Direction(ClusterId? cluster, int voters)
    {
        var replicas = routes.ContactsOf(name);
        var path = replicas.Count == 0 ? null : routes.PathOf(replicas[_turn = (_turn + 1) % replicas.Count]);
        return new LeaderIs(IsSelf: false, path, Term.Zero) { Cluster = cluster, Voters = voters };
    }

    /// <summary>
    /// A client outside the service sends these queries only to the processes that it lists. The service's own clients know the
    /// replicas, and passing their queries on could go round in circles.
    /// </summary>
    private async Task RelayAsync(Query query, ReadConsistency consistency, IActorRef requester, IActorRef actor)
    {
        ClientReply reply;
        try
        {
            var answered = await routes.ClientOf(name).QueryAsync(query.Payload, consistency).ConfigureAwait(false);
            reply = new QueryAnswered(query.RequestId, answered.AppliedIndex, answered.Answer);
        }
        catch (RequestRefusedException e)
        {
            reply = new RequestRefused(query.RequestId, e.Message, e.Redirect) { Code = e.Code };
        }
        catch (Exception e) when (e is RaftClientException or ObjectDisposedException)
        {
            reply = new NotLeader(query.RequestId);
        }

        requester.Tell(new ClientReplies([reply]), actor);
    }
}
