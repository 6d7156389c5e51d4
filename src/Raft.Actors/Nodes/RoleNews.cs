using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Nodes;

/// <summary>
/// What a node has announced of its role, and the clients that asked it for the leader since. The node tells them the next leader
/// by itself, so a client need not ask often.
/// </summary>
internal sealed class RoleNews
{
    /// <summary>The maximum number of clients that are remembered; the others ask again.</summary>
    private const int MaxClients = 1024;

    private readonly HashSet<IActorRef> _clients = [];
    private RoleChanged? _announced;

    /// <summary>Records an announcement.</summary>
    /// <returns>False if it says the same as the one before.</returns>
    public bool Record(RoleChanged changed)
    {
        if (changed == _announced) return false;
        _announced = changed;
        return true;
    }

    /// <summary>A client asks for the leader.</summary>
    public void OnAsked(IActorRef client)
    {
        if (_clients.Count < MaxClients) _clients.Add(client);
    }

    /// <summary>Tells the clients of a new leader, and forgets them.</summary>
    public void TellClients(LeaderIs answer, IActorRef replyAs)
    {
        foreach (var client in _clients) client.Tell(answer, replyAs);
        _clients.Clear();
    }
}
