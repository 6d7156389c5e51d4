using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Storage;

/// <summary>
/// The actors that were used lately, as objects. All others exist only as the bytes of their state. Which ones are active
/// differs from node to node and makes no difference, because the bytes of an active actor are always up to date.
/// </summary>
/// <param name="max">The number of active actors.</param>
/// <param name="end">Ends an actor that is dropped.</param>
/// <param name="onWeighed">Learns the new sum of their <see cref="ActorInstance.Bytes"/>; null for nobody.</param>
internal sealed class ActiveActors(int max, Action<ActorInstance> end, Action<long>? onWeighed = null)
{
    private readonly Dictionary<string, LinkedListNode<Active>> _byKey = new(StringComparer.Ordinal);
    private readonly LinkedList<Active> _order = new();
    private long _bytes;

    /// <summary>
    /// Removes an actor without ending it. Its entry stays, because a new one for each use would survive collections.
    /// </summary>
    public ActorInstance? Take(string key)
    {
        if (!_byKey.TryGetValue(key, out var node)) return null;
        (var actor, node.ValueRef.Actor) = (node.Value.Actor, null);
        Count(actor, -1);
        return actor;
    }

    public void Add(string key, ActorInstance actor)
    {
        if (_byKey.TryGetValue(key, out var node)) Drop(node);
        else _byKey.Add(key, node = new(new Active(key, Actor: null)));
        node.ValueRef.Actor = actor;
        _order.AddLast(node);
        Count(actor, 1);
        if (_byKey.Count > max) Forget(_order.First!.Value.Key);
    }

    public void Forget(string key)
    {
        if (_byKey.Remove(key, out var node)) Drop(node);
    }

    /// <summary>Drops those that were used longest ago, until a share of their bytes is left.</summary>
    public void Shed(double share)
    {
        for (var left = _bytes * share; _bytes > left;) Forget(_order.First!.Value.Key);
    }

    public void Clear()
    {
        while (_order.First is { } node) Drop(node);
        _byKey.Clear();
    }

    private void Drop(LinkedListNode<Active> node)
    {
        _order.Remove(node);
        Count(node.Value.Actor, -1);
        if (node.Value.Actor is { } actor) end(actor);
    }

    private void Count(ActorInstance? actor, int sign)
    {
        _bytes += sign * (actor?.Bytes ?? 0);
        onWeighed?.Invoke(_bytes);
    }

    private record struct Active(string Key, ActorInstance? Actor);
}
