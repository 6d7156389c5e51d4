using System.Text.Json;
using Raft.Actors.Clients;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Events;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Events;

public sealed class StoppedWatchTests
{
    [Fact]
    public async Task A_watch_is_cancelled_if_its_client_stops_before_the_first_answer()
    {
        var request = new ClientRequest(RequestKind.Query, default);
        var codec = new JsonRaftCodec(JsonSerializerOptions.Default);
        var watch = new ActorWatches(max: 1, () => TimeSpan.Zero).WatchAsync<object, string>(
            () => new EventCursor("Account", "ann", after: null), codec, AskAsync, CancellationToken.None);
        var reading = watch.CountAsync().AsTask();

        request.OnClientStopped();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);

        async Task<ReadOnlyMemory<byte>> AskAsync(ReadOnlyMemory<byte> query, CancellationToken stop)
        {
            await request.Reply.WaitAsync(stop);
            return query;
        }
    }
}
