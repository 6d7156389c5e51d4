using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Storage;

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

    /// <summary>
    /// Removes an actor without ending it. Its entry stays, because a new one for each use would survive collections.
    /// </summary>
    public ActorInstance? Take(string key)
    {
        if (!_byKey.TryGetValue(key, out var node)) return null;
        (var actor, node.ValueRef.Actor) = (node.Value.Actor, null);
        return actor;
    }

    public void Add(string key, ActorInstance actor)
    {
        if (_byKey.TryGetValue(key, out var node)) Drop(node);
        else _byKey.Add(key, node = new(new Active(key, Actor: null)));
        node.ValueRef.Actor = actor;
        _order.AddLast(node);
        if (_byKey.Count > max) Forget(_order.First!.Value.Key);
    }

    public void Forget(string key)
    {
        if (_byKey.Remove(key, out var node)) Drop(node);
    }

    public void Clear()
    {
        while (_order.First is { } node) Drop(node);
        _byKey.Clear();
    }

    private void Drop(LinkedListNode<Active> node)
    {
        _order.Remove(node);
        if (node.Value.Actor is { } actor) end(actor);
    }

    private record struct Active(string Key, ActorInstance? Actor);
}
