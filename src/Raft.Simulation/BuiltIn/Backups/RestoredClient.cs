using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Simulation.Backups;

/// <summary>Reaches a restored group without a network.</summary>
internal sealed class RestoredClient(RestoredGroup group, RestoredService service) : IRaftClient
{
    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken) =>
        group.ProposeAsync(command);

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, IdempotencyKey key, CancellationToken cancellationToken) =>
        throw new NotSupportedException("A restored group has no sessions.");

    public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var pending = new Pending(group.Cluster, service);
        service.Post(() =>
        {
            if (!group.Machine.TryBeginQuery(query, pending)) pending.Answer(group.Machine.Query(query));
        });
        service.Settle();
        return pending.Task;
    }

    public void Dispose()
    {
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private sealed class Pending(ClusterId cluster, RestoredService service)
        : TaskCompletionSource<Answered<ReadOnlyMemory<byte>>>, IPendingQuery
    {
        public ClusterId Cluster => cluster;

        public void Answer(ReadOnlyMemory<byte> answer) => service.Reply(() => SetResult(new(default, answer)));

        public void Refuse(string why, byte[]? redirect = null) =>
            service.Reply(() => SetException(new RequestRefusedException(why) { Redirect = redirect }));

        public void Overload() => Refuse("The group is overloaded.");
    }
}
