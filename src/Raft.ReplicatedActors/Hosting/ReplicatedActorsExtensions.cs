using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Raft.Actors.Hosting;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Slots;
using Raft.ReplicatedActors.Workers;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>Hosts replicated actors in a service that hosts its ActorSystem with Akka.Hosting.</summary>
public static class ReplicatedActorsExtensions
{
    /// <summary>
    /// Hosts replicated actors in this process, which is a node of all their Raft groups unless they are placed. See
    /// <see cref="RaftHostingExtensions.WithRaft(AkkaConfigurationBuilder, string, Action{Actors.Configuration.RaftOptions})"/>
    /// for what the ActorSystem needs. The host's start throws an <see cref="ActorDefinitionException"/> if the journal has
    /// another number of <see cref="ReplicatedActorsOptions.Groups"/>; a process that learns this later stops.
    /// </summary>
    /// <example>
    /// <code>
    /// builder.Services.AddAkka("bank", akka =&gt; akka
    ///     .AddHocon(journal, HoconAddMode.Prepend)
    ///     .WithReplicatedActors("accounts", actors =&gt;
    ///     {
    ///         actors.Add&lt;Account&gt;();
    ///         actors.Raft = raft =&gt;
    ///         {
    ///             raft.NodeId = "n1";
    ///             raft.Members = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053", "n3=10.0.0.3:4053"];
    ///         };
    ///     }));
    /// builder.Services.AddReplicatedActors();
    /// </code>
    /// </example>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="name">A name for these actors, which their Raft groups have, too. It can't change later.</param>
    /// <param name="configure">Adds the actors and sets the options.</param>
    /// <exception cref="ActorDefinitionException">An actor or an option is wrong, or the name is taken.</exception>
    /// <exception cref="Actors.Configuration.RaftConfigurationException">The name can't be one of a Raft group.</exception>
    public static AkkaConfigurationBuilder WithReplicatedActors(
        this AkkaConfigurationBuilder builder, string name, Action<ReplicatedActorsOptions> configure)
    {
        var options = new ReplicatedActorsOptions();
        configure(options);
        return builder.WithReplicatedActors(name, options);
    }

    /// <summary>The same, with options that are complete.</summary>
    internal static AkkaConfigurationBuilder WithReplicatedActors(
        this AkkaConfigurationBuilder builder, string name, ReplicatedActorsOptions options)
    {
        var actors = new NamedActors(name, options.ToCatalog(options.IsGroupsUnset), options.Receivers)
        {
            Runner = new WorkerRunner(options.MaxHandlerThreads, Environment.FailFast),
            MaxGroups = options.MaxGroups,
            SplitAtBytes = options.SplitAtBytes,
            SplitAfter = options.SplitAfter,
            StartTime = options.StartTimeout,
        };
        if (!builder.SetupOfActors().Add(actors))
            throw new ActorDefinitionException($"WithReplicatedActors uses the name {name} twice.");
        var set = new NamedSet(name, (services, number) => NewMachine(services, actors, number, options), HasCalls: true)
        {
            Unset = !options.IsGroupsUnset ? null : new UnsetCount(
                OnAllFound: () => actors.Count.Assume(GroupCount.FormerDefault),
                async (system, stop) => await HostedActors.Get(system).CountGroupsAsync(name, stop).ConfigureAwait(false) > 1),
        };
        for (var number = 0; number < options.Groups; number++) builder.WithRaft(set, number, options.Raft);
        return builder;
    }

    /// <summary>
    /// Registers <see cref="IActorClient"/> and <see cref="ActorInspector"/> for the actors of <c>WithReplicatedActors</c>, keyed
    /// by their name; and without a key, for an application that uses it once. <c>WithReplicatedActorsClient</c> gives only
    /// the client. With placement there is also <see cref="ActorSlots"/>.
    /// </summary>
    /// <param name="services">The application's services. <c>AddAkka</c> may come before or after.</param>
    public static IServiceCollection AddReplicatedActors(this IServiceCollection services)
    {
        services.TryAddKeyedSingleton(KeyedService.AnyKey, (provider, key) => ClientIn(provider, $"{key}"));
        services.TryAddKeyedSingleton(KeyedService.AnyKey, (provider, key) => HostedIn(provider).GetInspector($"{key}"));
        services.TryAddKeyedSingleton(KeyedService.AnyKey, (provider, key) => HostedIn(provider).GetSlots($"{key}"));
        services.TryAddSingleton(provider => HostedIn(provider).GetSlots(name: null));
        services.TryAddSingleton(provider => ClientIn(provider, name: null));
        services.TryAddSingleton(provider => HostedIn(provider).GetInspector(name: null));
        return services;
    }

    private static IActorClient ClientIn(IServiceProvider provider, string? name) =>
        ConnectedActors.Get(provider.GetRequiredService<ActorSystem>()).Find(name) ?? HostedIn(provider).GetClient(name);

    private static HostedActors HostedIn(IServiceProvider provider) =>
        HostedActors.Get(provider.GetRequiredService<ActorSystem>());

    private static ActorStateMachine NewMachine(
        IServiceProvider services, NamedActors actors, int group, ReplicatedActorsOptions options)
    {
        var log = ActorLog.Of(services);
        var system = services.GetRequiredService<ActorSystem>();
        var clock = system.Scheduler;
        var isPlaced = RaftGroups.Get(system).IsPlaced(actors.Name);
        var host = new ActorHost
        {
            Group = group,
            Runner = actors.Runner,
            NotesAttempts = true,
            Report = report => _ = HostedActors.Get(system).GetCalls(actors.Name).ReportAsync(group, report),
            Log = log,
            Name = actors.NameOf(group),
            OnKept = NewKeptReport(actors, actors.NameOf(group), log),
            OnInboxes = counts => actors.Inboxes.OnCounted(actors.NameOf(group), counts),
            OnWouldFail = ActorLog.OnceEach(why => ActorLog.WouldFail(log, actors.NameOf(group), why)),
            OnUnstoredField = ActorLog.OnceEach(why => ActorLog.UnstoredField(log, why, actors.NameOf(group))),
            OnReplaced = copies =>
                ReplacedCopies.Keep(RaftGroups.Get(system).Serve(actors.NameOf(group)).Group!.Settings, copies, log),
            Calls = () => HostedActors.Get(system).GetCalls(actors.Name),
            Hold = actors.HoldOf(group),
            SendHandoff = isPlaced ? handoff => HostedActors.Get(system).SendHandoff(actors.Name, handoff) : null,
            Routes = isPlaced ? actors.Routes : null,
            AreSlotsRepaired = generation =>
                !isPlaced || SlotRepair.IsDone(RaftGroups.Get(system).SetOf(actors.Name)!, group, generation),
            NameOfGroup = isPlaced ? actors.NameOf : null,
            Services = services,
            Filters = new ActorFilters(services.GetServices<IActorFilter>),
            HandlerTimeout = options.HandlerTimeout,
        };
        return new ActorStateMachine(
            actors.Catalog,
            options.MaxActiveActors,
            new RecentCommands(options.RecentCommands, () => clock.HighResMonotonicClock),
            (exception, actor) => ActorLog.HandlerFailed(log, exception, actor),
            host)
        {
            OnGroups = stored => actors.Count.OnStored(group, stored),
        };
    }

    /// <summary>Each failure of a handler is logged anyway, with its exception.</summary>
    private static Action<Call, InboxMessage> NewKeptReport(NamedActors actors, string group, ILogger log)
    {
        var onWaiting = ActorLog.OnceEach(why => ActorLog.MessagesWait(log, group, why));
        return (call, kept) =>
        {
            if (kept.Status != InboxStatus.Queued) actors.Inboxes.OnFailed(group, call.Kind, kept.Status);
            if (kept.Status == InboxStatus.Waiting) onWaiting(kept.Error);
            if (kept.Status == InboxStatus.Parked)
                ActorLog.Parked(log, ActorKey.Of(call.Kind, call.Name), call.Type, kept.Failures, kept.Error);
        };
    }

    private static ReplicatedActorsSetup SetupOfActors(this AkkaConfigurationBuilder builder)
    {
        if (builder.Setups.OfType<ReplicatedActorsSetup>().FirstOrDefault() is { } present) return present;
        var setup = new ReplicatedActorsSetup();
        builder.AddSetup(setup).StartActors((system, _) => HostedActors.Get(system).StartAsync());
        return setup;
    }
}
