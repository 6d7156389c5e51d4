using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Storage.Legacy;

/// <summary>
/// The actors that were used lately, as objects. All others exist only as the bytes of their state. Which ones are active
/// differs from node to node and makes no difference, because the bytes of an active actor are always up to date.
/// </summary>
/// <param name="max">The number of active actors.</param>
/// <param name="end">Ends an actor that is dropped.</param>
internal sealed class ActiveActors(int max, Action<ActorInstance> end)
{
    private readonly Dictionary<string, LinkedListNode<Active>> _byKey = new(StringComparer.Ordinal);
    private readonly LinkedList<Active> _order = new();

    /// <summary>Removes an actor without ending it.</summary>
    public ActorInstance? Take(string key)
    {
        if (!_byKey.Remove(key, out var node)) return null;
        _order.Remove(node);
        return node.Value.Actor;
    }

    public void Add(string key, ActorInstance actor)
    {
        Forget(key);
        _byKey.Add(key, _order.AddLast(new Active(key, actor)));
        if (_byKey.Count > max) Forget(_order.First!.Value.Key);
    }

    public void Forget(string key)
    {
        if (Take(key) is { } actor) end(actor);
    }

    public void Clear()
    {
        foreach (var active in _order) end(active.Actor);
        _byKey.Clear();
        _order.Clear();
    }

    private sealed record Active(string Key, ActorInstance Actor);
}
