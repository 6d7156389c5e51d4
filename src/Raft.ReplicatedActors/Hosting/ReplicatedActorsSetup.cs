using System.Collections.Concurrent;
using Akka.Actor.Setup;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Workers;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>Passes the actors of <c>WithReplicatedActors</c> into the ActorSystem.</summary>
internal sealed class ReplicatedActorsSetup : Setup
{
    private readonly Dictionary<string, NamedActors> _actors = new(StringComparer.Ordinal);

    public IReadOnlyDictionary<string, NamedActors> Actors => _actors;

    /// <returns>False if the name is taken.</returns>
    public bool Add(NamedActors actors) => _actors.TryAdd(actors.Name, actors);
}

/// <summary>The actors of one call of <c>WithReplicatedActors</c>.</summary>
/// <param name="Name">The name.</param>
/// <param name="Catalog">The actors.</param>
/// <param name="Receivers">The receivers of their effects.</param>
internal sealed record NamedActors(
    string Name, ActorCatalog Catalog, IReadOnlyDictionary<string, EffectReceiver> Receivers)
{
    private readonly ConcurrentDictionary<int, CallHold> _holds = new();

    /// <summary>Compares the number of groups with the data.</summary>
    public GroupCount Count => Catalog.Count;

    /// <summary>Runs the handlers of all groups.</summary>
    public required WorkerRunner Runner { get; init; }

    /// <inheritdoc cref="ReplicatedActorsOptions.MaxGroups"/>
    public required int MaxGroups { get; init; }

    /// <inheritdoc cref="ReplicatedActorsOptions.SplitAtBytes"/>
    public long SplitAtBytes { get; init; }

    /// <inheritdoc cref="ReplicatedActorsOptions.SplitAfter"/>
    public TimeSpan SplitAfter { get; init; }

    /// <inheritdoc cref="ReplicatedActorsOptions.StartTimeout"/>
    public TimeSpan StartTime { get; init; }

    public InboxMeter Inboxes { get; } = new();

    /// <summary>What this process has heard of the owners of slots.</summary>
    public SlotRoutes Routes { get; } = new();

    /// <summary>The names of the first Raft groups.</summary>
    public IEnumerable<string> Groups => Enumerable.Range(0, Catalog.Groups).Select(NameOf);

    /// <summary>Returns the name of a Raft group.</summary>
    public string NameOf(int group) => $"{Name}-{group}";

    /// <summary>Returns what holds back the calls of a group's handlers during a backup.</summary>
    public CallHold HoldOf(int group) => _holds.GetOrAdd(group, _ => new CallHold());
}
