using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Clients;

/// <summary>
/// Collects the requests that leave together: commands in one message, queries in one for each consistency. No message exceeds
/// the limits, because Akka.Remote drops larger ones.
/// </summary>
/// <param name="settings">The limits of a message.</param>
/// <param name="cluster">The cluster that the messages name.</param>
/// <param name="via">Returns the reference by which to reach a node; null for the node's own.</param>
internal sealed class RequestBatches(ClientSettings settings, OwnCluster cluster, Func<IActorRef, IActorRef>? via)
{
    private readonly Batch _commands = new(null);
    private readonly Batch _ofOwnReplica = new(ReadConsistency.Follower);
    private readonly Batch _ofOwnReplicaOrLeader = new(ReadConsistency.Linearizable);
    private readonly Batch[] _queries = [.. Enum.GetValues<ReadConsistency>().Select(consistency => new Batch(consistency))];

    /// <summary>How far the leader's log time is at least ahead of the client's clock; null if it has not said.</summary>
    public TimeSpan? LogTimeOffset { get; set; }

    /// <summary>Adds a request; if its message is full, sends that one first.</summary>
    /// <param name="request">The request.</param>
    /// <param name="target">The receiver, the same for all requests of one kind and consistency.</param>
    public void Add(ClientRequest request, IActorRef target)
    {
        var batch = request.Kind != RequestKind.Query ? _commands
            : request.IsForOwnReplica ? (request.MayNeedLeader ? _ofOwnReplicaOrLeader : _ofOwnReplica)
            : _queries[(int)request.Consistency];
        var bytes = request.EncodedBytes;
        if (batch.Requests.Count == settings.MaxBatchRequests || batch.Bytes + bytes > settings.MaxBatchBytes) Send(batch);
        batch.Target = target;
        batch.Requests.Add(request);
        batch.Bytes += bytes;
    }

    /// <summary>Sends everything that was added.</summary>
    public void Send()
    {
        Send(_commands);
        Send(_ofOwnReplica);
        Send(_ofOwnReplicaOrLeader);
        foreach (var batch in _queries) Send(batch);
    }

    private void Send(Batch batch)
    {
        if (batch.Requests.Count == 0) return;
        var target = via?.Invoke(batch.Target) ?? batch.Target;
        target.Tell(batch.Consistency is { } consistency ? Query(batch.Requests, consistency) : Propose(batch.Requests));
        batch.Requests.Clear();
        batch.Bytes = 0;
    }

    private ClientQuery Query(List<ClientRequest> requests, ReadConsistency consistency)
    {
        var queries = new Query[requests.Count];
        for (var i = 0; i < queries.Length; i++)
        {
            var request = requests[i];
            queries[i] = new(request.Id, request.Payload) { HasAlternative = request.IsForOwnReplica, Memory = request.Memory };
        }

        return new ClientQuery(queries, consistency) { Cluster = cluster.Id };
    }

    private Propose Propose(List<ClientRequest> requests)
    {
        var proposals = new Proposal[requests.Count];
        for (var i = 0; i < proposals.Length; i++) proposals[i] = Proposal(requests[i]);
        return new Propose(proposals) { Cluster = cluster.Id };
    }

    private Proposal Proposal(ClientRequest request) => new(request.Id, request.Payload)
    {
        Kind = request.Kind == RequestKind.OpenSession ? EntryKind.OpenSession : EntryKind.Command,
        Origin = request.Origin(),
        Trace = request.Trace,
        Memory = request.Memory,
        Metadata = request.Metadata.Bytes,
        IsRepeated = request.Session is not null && request.IsRepeated,
        WasSent = request.WasSent,
        AgeMilliseconds = request.WasSent ? AgeOf(request) : 0,
        NewsAt = request.WasSent ? request.NewsAt(settings) + LogTimeOffset : null,
    };

    private int AgeOf(ClientRequest request) =>
        (int)Math.Min((request.SentAt!.Value - request.NewsAt(settings)).TotalMilliseconds, int.MaxValue);

    private sealed class Batch(ReadConsistency? consistency)
    {
        /// <summary>The consistency of the queries; null for commands.</summary>
        public ReadConsistency? Consistency { get; } = consistency;

        public List<ClientRequest> Requests { get; } = [];

        public int Bytes { get; set; }

        public IActorRef Target { get; set; } = ActorRefs.Nobody;
    }
}
