using System.Diagnostics;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;
using static Raft.Actors.Clients.ClientResults;

namespace Raft.Actors.Clients;

/// <summary>
/// The client of a Raft group in an ActorSystem (Raft §8). It can be given any node and finds the leader by itself, sends
/// concurrent requests in one message, and repeats unanswered requests. A session makes the group apply each command once
/// (dissertation §6.3). Thread-safe; one client serves any number of callers.
/// </summary>
/// <example>
/// <code>
/// await using var client = RaftClient.Create(system, [node], new ClientSettings(system.Settings.Config));
/// var applied = await client.ProposeAsync(command);
/// var answer = await client.QueryAsync(query);
/// </code>
/// </example>
public sealed class RaftClient : IRaftClient, IMetadataClient, IReplicaClient
{
    private static long _count;

    private readonly ActorSystem _system;
    private readonly IActorRef _actor;
    private readonly CancellationToken _stopped;
    private volatile bool _isDisposed;

    private RaftClient(ActorSystem system, IActorRef actor, CancellationToken stopped) =>
        (_system, _actor, _stopped) = (system, actor, stopped);

    /// <summary>Creates a client for nodes that the caller knows. The caller disposes of it.</summary>
    /// <param name="system">The client's ActorSystem.</param>
    /// <param name="contacts">
    /// At least one node of the cluster, to be contacted first. Stale and follower queries go to the first of them. Without
    /// <c>raft.cluster-id</c>, the client learns its cluster from a leader and at least half of the contacts, and sends requests
    /// to no other cluster from then on.
    /// </param>
    /// <param name="settings">Timeouts and limits.</param>
    /// <exception cref="ArgumentException">There is no contact.</exception>
    public static RaftClient Create(ActorSystem system, IReadOnlyList<IActorRef> contacts, ClientSettings settings)
    {
        if (contacts.Count == 0) throw new ArgumentException("Name at least one node to ask.", nameof(contacts));
        return Create(system, () => contacts, settings, ContactKind.Named, new OwnCluster(settings.ClusterId));
    }

    /// <summary>Creates a client whose contacts come and go.</summary>
    /// <param name="system">The client's ActorSystem.</param>
    /// <param name="contacts">Returns the nodes to contact first; it may return none at first.</param>
    /// <param name="settings">Timeouts and limits.</param>
    /// <param name="kind">Where the contacts come from.</param>
    /// <param name="cluster">The process's cluster, which the client learns if it is not known yet.</param>
    /// <param name="via">Returns the reference by which requests reach a node; null for the node's own.</param>
    internal static RaftClient Create(
        ActorSystem system,
        Func<IReadOnlyList<IActorRef>> contacts,
        ClientSettings settings,
        ContactKind kind,
        OwnCluster cluster,
        Func<IActorRef, IActorRef>? via = null)
    {
        Func<string, IActorRef> resolve = ((ExtendedActorSystem)system).Provider.ResolveActorRef;
        var limits = ProcessLimits.Of(system).Clients;
        var stopped = new CancellationTokenSource();
        var actor = ActorProps
            .Create(() => new RaftClientActor(contacts, resolve, settings, kind, cluster, via)
            {
                Limits = limits,
                Debugging = Debugging.Of(system),
                OnStopped = stopped.Cancel,
            })
            .WithDispatcher(RaftDispatchers.Nodes);
        return new(system, system.ActorOf(actor, $"{ActorName.OfClients}{Interlocked.Increment(ref _count)}"), stopped.Token);
    }

    /// <inheritdoc/>
    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default) =>
        SubmitAsync(new ClientRequest(RequestKind.Command, command), AppliedOf, cancellationToken);

    /// <inheritdoc/>
    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, IdempotencyKey key, CancellationToken cancellationToken = default) =>
        SubmitAsync(
            new ClientRequest(RequestKind.Command, command) { Key = key.OwnedBy(KeyOwner.Current()) },
            AppliedOf,
            cancellationToken);

    /// <inheritdoc/>
    Task<Applied<ReadOnlyMemory<byte>>> IMetadataClient.ProposeAsync(
        ReadOnlyMemory<byte> command, IdempotencyKey key, Metadata metadata, CancellationToken cancellationToken) =>
        SubmitAsync(new(RequestKind.Command, command) { Key = key, Metadata = metadata }, AppliedOf, cancellationToken);

    /// <inheritdoc/>
    public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
        ReadOnlyMemory<byte> query,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default) =>
        SubmitAsync(new ClientRequest(RequestKind.Query, query) { Consistency = consistency }, AnsweredOf, cancellationToken);

    /// <inheritdoc/>
    Task<Answered<ReadOnlyMemory<byte>>> IReplicaClient.QueryNearbyAsync(
        ReadOnlyMemory<byte> query, CancellationToken cancellationToken) =>
        SubmitAsync(new ClientRequest(RequestKind.Query, query) { IsForOwnReplica = true }, AnsweredOf, cancellationToken);

    /// <summary>
    /// Stops the client and waits until it has stopped, for up to five seconds. Pending requests end as if their timeout had
    /// expired.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        if (_system.WhenTerminated.IsCompleted) return;
        await _actor.GracefulStop(TimeSpan.FromSeconds(5)).ConfigureAwait(false);
    }

    /// <summary>Stops the client without waiting. Pending requests end as if their timeout had expired.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        _system.Stop(_actor);
    }

    /// <summary>The only asynchronous method on the way of a request, because each one allocates.</summary>
    private async Task<T> SubmitAsync<T>(
        ClientRequest request, Func<ClientReply, T> read, CancellationToken cancellationToken)
    {
        using var span = Spans.Request(request.Kind == RequestKind.Query ? "raft.query" : "raft.propose");
        request.TraceFrom(span);
        ObjectDisposedException.ThrowIf(_isDisposed || _stopped.IsCancellationRequested, this);
        using var memory = request.Memory = new AnswerMemory(HeapBudget.OfProcess);
        var reply = UrgentRequests.ReplyTo(request);
        using var unread = _stopped.UnsafeRegister(static sent => ((ClientRequest)sent!).OnClientStopped(), request);
        _actor.Tell(request, ActorRefs.NoSender);
        try
        {
            return read(await reply.WaitAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (Exception e)
        {
            span?.SetStatus(ActivityStatusCode.Error, e.Message);
            throw;
        }
    }
}
