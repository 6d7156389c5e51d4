using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Deciding;

/// <summary>Tells clients which of their requests the state machine still works on, so that they go on waiting.</summary>
/// <param name="sender">The sender of the messages.</param>
/// <param name="maxBytes">Maximum encoded size of one message in bytes.</param>
internal sealed class SlowRequests(IActorRef sender, int maxBytes)
{
    /// <summary>A client hears of a slow request twice before it would give up the node.</summary>
    public const int LooksPerFailover = 4;

    private const int BytesOfId = 16;

    private readonly Dictionary<IActorRef, List<long>> _requests = [];

    public void Add(IActorRef client, long requestId)
    {
        if (!_requests.TryGetValue(client, out var ids)) _requests[client] = ids = [];
        ids.Add(requestId);
    }

    public void Send()
    {
        foreach (var (client, ids) in _requests)
        {
            foreach (var some in ids.Chunk(maxBytes / BytesOfId)) client.Tell(new ClientReplies([]) { Slow = some }, sender);
        }
    }
}
