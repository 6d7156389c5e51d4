using Akka.Actor;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Clusters;

/// <summary>Uses the real actor in place of <see cref="RaftClient"/>, whose tasks continue in the thread pool.</summary>
internal sealed class ProcessClient(Func<IActorRef> actor, Func<Func<bool>, Task> when)
    : IRaftClient, IMetadataClient, IReplicaClient
{
    public Action<ClientRequest>? OnSubmitted { get; init; }

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default) =>
        ProposeAsync(new ClientRequest(RequestKind.Command, command), cancellationToken);

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, IdempotencyKey key, CancellationToken cancellationToken = default) =>
        ProposeAsync(command, key, metadata: default, cancellationToken);

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, IdempotencyKey key, Metadata metadata, CancellationToken cancellationToken) =>
        ProposeAsync(new ClientRequest(RequestKind.Command, command) { Key = key, Metadata = metadata }, cancellationToken);

    public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
        ReadOnlyMemory<byte> query,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default) =>
        QueryAsync(new ClientRequest(RequestKind.Query, query) { Consistency = consistency }, cancellationToken);

    public Task<Answered<ReadOnlyMemory<byte>>> QueryNearbyAsync(
        ReadOnlyMemory<byte> query, CancellationToken cancellationToken) =>
        QueryAsync(new ClientRequest(RequestKind.Query, query) { IsForOwnReplica = true }, cancellationToken);

    /// <summary>The actor ends with its process.</summary>
    public void Dispose()
    {
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(ClientRequest request, CancellationToken stop) =>
        ClientResults.AppliedOf(await SubmitAsync(request, stop).ConfigureAwait(false));

    private async Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(ClientRequest request, CancellationToken stop) =>
        ClientResults.AnsweredOf(await SubmitAsync(request, stop).ConfigureAwait(false));

    private async Task<ClientReply> SubmitAsync(ClientRequest request, CancellationToken cancellationToken)
    {
        OnSubmitted?.Invoke(request);
        actor().Tell(request, ActorRefs.NoSender);
        await when(() => request.IsDone || cancellationToken.IsCancellationRequested).ConfigureAwait(false);
        if (!request.IsDone) throw new OperationCanceledException(cancellationToken);
        return await request.Reply.ConfigureAwait(false);
    }
}
