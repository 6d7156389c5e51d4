using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Placement;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Runtime;
using Raft.ReplicatedActors.Workers;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>The groups that one call of <c>WithReplicatedActors</c> adds to a service.</summary>
/// <param name="actors">The actors.</param>
/// <param name="options">Their options.</param>
internal sealed class ActorSet(NamedActors actors, ReplicatedActorsOptions options) : NamedSet(actors.Name)
{
    private readonly WorkerRunner _runner = new(options.MaxHandlerThreads, Environment.FailFast);

    public override bool HasCalls => true;

    public override bool AwaitsCommands => actors.Catalog.CanAwaitCommands;

    public override bool HasOptionalGroups { get; } = options.IsGroupsUnset;

    /// <summary>Returns the sets of actors among the groups of a service.</summary>
    public static IEnumerable<ActorSet> In(IEnumerable<RaftSetup> setups) =>
        setups.SelectMany(setup => setup.Groups).Select(group => group.Set).OfType<ActorSet>().Distinct();

    /// <summary>Returns the runtime of the actors with a name, or of the only ones.</summary>
    /// <exception cref="InvalidOperationException">There are none of this name, or several and the name is null.</exception>
    public static ActorRuntime RuntimeOf(ActorSystem system, string? name)
    {
        var all = RaftGroups.Get(system).Runtime.Hosts.Where(host => host.Key is ActorSet).ToArray();
        if (all.Where(host => name is null || host.Key.Name == name).ToArray() is [var only]) return (ActorRuntime)only.Value;
        var names = all.Length == 0
            ? "WithReplicatedActors names none"
            : $"there are {string.Join(", ", all.Select(host => host.Key.Name))}";
        throw new InvalidOperationException(name is null
            ? $"Specify which replicated actors to use: {names}."
            : $"There are no replicated actors {name}: {names}.");
    }

    /// <summary>Starts the service. An actor or a filter that can't be created stops the start, not each call.</summary>
    /// <exception cref="ActorDefinitionException">The journal does not fit the options, or an actor lacks a service.</exception>
    public static Task StartAsync(ActorSystem system)
    {
        var (runtime, services) = (RaftGroups.Get(system).Runtime, ServiceRuntime.ServicesOf(system));
        _ = services.GetServices<IActorFilter>();
        RunningGroups.Of(system).HandlerTime = ActorRuntime.DrainTimeOf(services);
        foreach (var set in runtime.Hosts.Keys.OfType<ActorSet>()) set.RequireServices(services);
        return runtime.StartAsync();
    }

    public override void OnOptionalGroupsFound() => actors.Count.Assume(GroupCount.FormerDefault);

    public override ISetHost HostOn(ActorSystem system, FixedSet groups)
    {
        var process = new AkkaEnvironment(system, actors, _runner, groups);
        return new ActorRuntime(actors, process, new FixedActorGroups(actors, process, groups));
    }

    public override ISetHost HostOn(ActorSystem system, PlacedSet groups)
    {
        var process = new AkkaEnvironment(system, actors, _runner, groups);
        return new ActorRuntime(actors, process, new PlacedActorGroups(actors, process, groups));
    }

    private void RequireServices(IServiceProvider services)
    {
        foreach (var kind in actors.Catalog.Kinds.Where(kind => kind.Factory.NeedsServices)) kind.Factory.Try(services);
        foreach (var kind in actors.Catalog.Kinds.Where(kind => kind.IsWorkflow)) WorkflowClass.Of(kind.Actor).Try(services);
        foreach (var kind in actors.Catalog.Workers.All) _ = kind.Create(services).EndAsync(static (_, _) => { });
    }
}
