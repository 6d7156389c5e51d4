using Akka.Actor;
using Raft.Actors.Configuration;

namespace Raft.Actors.Links;

/// <summary>The addresses of the newest processes that have asked a node of this one for the leader. Thread-safe.</summary>
internal sealed class RemoteClients : IExtension
{
    private const int Max = 4096;

    private readonly HashSet<(string? Host, int? Port)> _all = [];
    private readonly Queue<(string? Host, int? Port)> _order = new();

    public static RemoteClients Of(ActorSystem system) => system.GetOrAdd(_ => new RemoteClients());

    public void Add(Address client)
    {
        lock (_all)
        {
            if (_all.Add((client.Host, client.Port))) _order.Enqueue((client.Host, client.Port));
            if (_order.Count > Max) _all.Remove(_order.Dequeue());
        }
    }

    public bool Contains(Address address)
    {
        lock (_all) return _all.Contains((address.Host, address.Port));
    }
}
