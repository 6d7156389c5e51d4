using Akka.Actor;

namespace Raft.Actors.Lease;

/// <summary>
/// Finds the Cluster Singleton or the shard that a lease protects, by the names that Akka.NET gives their leases. Both ignore a
/// loss while they hand over, and a singleton's manager releases its lease when the hand-over begins, not when it has ended.
/// </summary>
internal sealed class ProtectedActors
{
    private readonly ExtendedActorSystem _system;
    private readonly ActorPath? _manager;
    private readonly bool _isShard;

    /// <summary>The manager or the shard that has asked for the lease last.</summary>
    private ActorRefWithCell? _acquirer;

    public ProtectedActors(ExtendedActorSystem system, string lease)
    {
        var singleton = $"{system.Name}-singleton-";
        (_system, _isShard) = (system, lease.StartsWith($"{system.Name}-shard-", StringComparison.Ordinal));
        if (lease.StartsWith(singleton, StringComparison.Ordinal) && ActorPath.TryParse(lease[singleton.Length..], out var path))
            _manager = path;
    }

    public bool IsSingleton => _manager is not null;

    public bool IsSingletonOrShard => IsSingleton || _isShard;

    public bool RunsSingleton => Singleton is not null;

    private ActorRefWithCell? Manager => _manager is null ? null : _system.Provider.ResolveActorRef(_manager) as ActorRefWithCell;

    /// <summary>The manager's other child has a generated name.</summary>
    private IActorRef? Singleton => Manager?.Children.FirstOrDefault(child => !child.Path.Name.StartsWith('$'));

    /// <summary>Call it where the lease is acquired: a shard does that itself, and the name does not tell its path.</summary>
    /// <returns>What returns the actor while it runs; null if the lease is neither a singleton's nor a shard's.</returns>
    public Func<IActorRef?>? OfCaller()
    {
        var caller = _isShard && ActorCell.GetCurrentSelfOrNoSender() is ActorRefWithCell { Path.Elements: ["system", ..] } shard
            ? shard
            : Manager;
        if (caller is null) return null;
        if (Volatile.Read(ref _acquirer) is not { Underlying.IsTerminated: false }) Interlocked.Exchange(ref _acquirer, caller);
        return IsSingleton ? () => Singleton : () => caller.Underlying.IsTerminated ? null : caller;
    }

    /// <summary>Stops the shard, or the singleton with its manager, which may be about to start it.</summary>
    /// <returns>What completes when they have stopped; null if something else has acquired the lease.</returns>
    public Task? End()
    {
        if (Volatile.Read(ref _acquirer) is not { } actor) return null;
        _system.Stop(actor);
        return actor.WatchAsync();
    }

    /// <summary>A shard needs no waiting: it releases its lease after its entities have stopped.</summary>
    public Task WhenSingletonStoppedAsync() => Singleton?.WatchAsync() ?? Task.CompletedTask;
}
