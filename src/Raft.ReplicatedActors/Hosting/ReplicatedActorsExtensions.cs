using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Raft.Actors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Runtime;
using Raft.ReplicatedActors.Slots;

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
    ///     .WithRaftTls("certs")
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
        var set = new ActorSet(options.ToActors(name, options.ToCatalog(options.IsGroupsUnset)), options);
        ActorSet[] others = [.. ActorSet.In(builder.Setups.OfType<RaftSetup>())];
        if (others.Any(other => other.Name == name))
            throw new ActorDefinitionException($"WithReplicatedActors uses the name {name} twice.");
        if (others.Length == 0) builder.StartActors((system, _) => ActorSet.StartAsync(system));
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
        services.TryAddKeyedSingleton(KeyedService.AnyKey, (provider, key) => RuntimeIn(provider, $"{key}").Inspector);
        services.TryAddKeyedSingleton(KeyedService.AnyKey, (provider, key) => RuntimeIn(provider, $"{key}").Slots);
        services.TryAddSingleton(provider => RuntimeIn(provider, name: null).Slots);
        services.TryAddSingleton(provider => ClientIn(provider, name: null));
        services.TryAddSingleton(provider => RuntimeIn(provider, name: null).Inspector);
        return services;
    }

    private static IActorClient ClientIn(IServiceProvider provider, string? name) =>
        ConnectedActors.Get(provider.GetRequiredService<ActorSystem>()).Find(name) ?? RuntimeIn(provider, name).Client;

    private static ActorRuntime RuntimeIn(IServiceProvider provider, string? name) =>
        ActorSet.RuntimeOf(provider.GetRequiredService<ActorSystem>(), name);
}
