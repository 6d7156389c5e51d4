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

    public ProtectedActors(ExtendedActorSystem system, string lease)
    {
        var singleton = $"{system.Name}-singleton-";
        (_system, _isShard) = (system, lease.StartsWith($"{system.Name}-shard-", StringComparison.Ordinal));
        if (lease.StartsWith(singleton, StringComparison.Ordinal) && ActorPath.TryParse(lease[singleton.Length..], out var path))
            _manager = path;
    }

    public bool IsSingleton => _manager is not null;

    /// <summary>The singleton, if it runs. The manager's other child has a generated name.</summary>
    private IActorRef? Singleton => _manager is not null && _system.Provider.ResolveActorRef(_manager) is ActorRefWithCell cell
        ? cell.Children.FirstOrDefault(child => !child.Path.Name.StartsWith('$'))
        : null;

    /// <summary>Call it where the lease is acquired: a shard does that itself, and the name does not tell its path.</summary>
    /// <returns>What returns the actor while it runs; null if the lease is neither a singleton's nor a shard's.</returns>
    public Func<IActorRef?>? OfCaller() =>
        IsSingleton ? () => Singleton
        : _isShard && ActorCell.GetCurrentSelfOrNoSender() is ActorRefWithCell { Path.Elements: ["system", ..] } shard
            ? () => shard.Underlying.IsTerminated ? null : shard
        : null;

    /// <summary>A shard needs no waiting: it releases its lease after its entities have stopped.</summary>
    public Task WhenSingletonStoppedAsync() => Singleton?.WatchAsync() ?? Task.CompletedTask;
}
