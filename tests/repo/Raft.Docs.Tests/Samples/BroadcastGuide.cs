using Microsoft.AspNetCore.SignalR;
using Raft.ReplicatedActors;

namespace Raft.Docs.Tests.Samples.Broadcasts;

public sealed record Typing(string User);

public sealed class RoomHub(IActorClient actors) : Hub
{
    public Task Type(string room, string user) => actors.GetBroadcast<Typing>(room).SendAsync(new Typing(user));

    public IAsyncEnumerable<Typing> Watch(string room, CancellationToken stop) =>
        actors.GetBroadcast<Typing>(room).WatchAsync(stop);
}
