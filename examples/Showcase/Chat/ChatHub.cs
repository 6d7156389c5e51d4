using Microsoft.AspNetCore.SignalR;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Showcase.Chat;

/// <summary>The rooms for SignalR clients. Each connection has its own subscription, so the nodes need no backplane.</summary>
public sealed class ChatHub(IActorClient actors) : Hub
{
    public async Task Say(string room, string name, string text)
    {
        try
        {
            await actors.Get<IRoom>(room).Say(name, text);
        }
        catch (ActorRefusedException e)
        {
            // SignalR hides the messages of other exceptions.
            throw new HubException(e.Message);
        }
    }

    public Task<IReadOnlyList<Said>> History(string room, int first) => actors.Get<IRoom>(room).GetHistory(first);

    /// <summary>A client that reconnects, to any node, passes the last position that it got and misses nothing.</summary>
    public IAsyncEnumerable<ActorEvent<Said>> Watch(string room, EventPosition? after, CancellationToken cancellationToken) =>
        actors.Get<IRoom>(room).WatchAsync<Said>(after, cancellationToken);
}
