using System.Reflection;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Lease;
using Raft.Actors.Persistence;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Coordination;
using Raft.Hosting.Settings;
using Raft.ReplicatedActors.Hosting;

namespace Raft.Hosting;

/// <summary>Says what a service replicates. All of it shares the node, the folder and the members of the configuration.</summary>
public sealed class RaftBuilder
{
    private const string LocksGroup = "locks";

    private readonly IServiceCollection _services;
    private readonly ServiceSettings _settings;
    private readonly ReplicatedActorsOptions _actors = new() { StartTimeout = TimeSpan.FromMinutes(1) };
    private readonly List<Action<AkkaConfigurationBuilder>> _parts = [];

    internal RaftBuilder(IServiceCollection services, ServiceSettings settings, string application)
    {
        (_services, _settings) = (services, settings);
        if (!settings.IsClient && Find(application) is { } assembly) _actors.AddFrom(assembly);
    }

    /// <summary>The name of the actors' groups; null if this process hosts none.</summary>
    internal string? ActorsName => _actors.HasActors && !_settings.IsClient ? _settings.ActorsName : null;

    /// <summary>
    /// Sets the options of the actors, which are added already; or adds those that are generic. The section <c>Raft:Actors</c>
    /// overrides what this sets.
    /// </summary>
    /// <param name="configure">Sets the options. In a client, only the codec counts.</param>
    public RaftBuilder AddActors(Action<ReplicatedActorsOptions> configure)
    {
        configure(_actors);
        return this;
    }

    /// <summary>Replicates a state machine of your own, and registers its <see cref="IRaftClient{TMachine}"/>.</summary>
    /// <typeparam name="TMachine">
    /// A <see cref="RaftStateMachine{TState,TCommand,TResult,TQuery,TAnswer}"/>, or any other state machine. Its constructor may
    /// take services.
    /// </typeparam>
    /// <param name="group">The name of its Raft group. It can't change later.</param>
    public RaftBuilder AddStateMachine<TMachine>(string group)
        where TMachine : IStateMachine
    {
        _services.AddSingleton<IRaftClient<TMachine>>(services => new MachineClient<TMachine>(services, group));
        return Add(nameof(AddStateMachine), akka => akka.WithRaft<TMachine>(group));
    }

    /// <summary>Lets the service create and drop groups at run time, through <see cref="RaftGroups"/>.</summary>
    /// <param name="configure">Adds the kinds of their state machines.</param>
    public RaftBuilder AddGroups(Action<RaftGroupsOptions> configure) =>
        Add(nameof(AddGroups), akka => akka.WithRaftGroups(configure));

    /// <summary>Makes Raft the journal and the snapshot store of Akka.Persistence (docs/persistence.md).</summary>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    public RaftBuilder AddPersistence(Action<RaftPersistenceOptions>? configure = null) =>
        Add(nameof(AddPersistence), akka => akka.WithRaftPersistence(options => configure?.Invoke(options)));

    /// <summary>Provides the lease of Akka.Coordination, for singletons, shards and the resolver (docs/akka-lease.md).</summary>
    /// <param name="options">What you also pass as the <c>LeaseImplementation</c>; null for the defaults.</param>
    public RaftBuilder AddLease(RaftLeaseOptions? options = null)
    {
        options ??= new RaftLeaseOptions();
        if (options.ConnectionString is null) options.Raft ??= _ => { };
        return Add(nameof(AddLease), akka => akka.WithRaftLease(options));
    }

    /// <summary>
    /// Replicates a key-value store in the group <c>locks</c>. It registers a <see cref="Coordinator"/>, for locks and elections,
    /// and a <see cref="KeyValueClient"/> (docs/leases.md).
    /// </summary>
    public RaftBuilder AddLocks()
    {
        _services.AddSingleton(services => new KeyValueClient(services.GetRequiredKeyedService<IRaftClient>(LocksGroup)));
        _services.AddSingleton(services => services.GetRequiredService<KeyValueClient>().Coordinator);
        _settings.Api.Store = LocksGroup;
        return Add(nameof(AddLocks), akka => akka.WithRaft(LocksGroup, group => group.StateMachine = () => new KeyValueStore()));
    }

    /// <exception cref="RaftConfigurationException">There is nothing to host, or a setting is wrong.</exception>
    internal void Complete()
    {
        _settings.ApplyTo(_actors);
        if (_settings.Api is { IssueTokens: true } and ({ Store: null } or { Token: null }))
            throw new RaftConfigurationException(
                "Raft:Api:IssueTokens needs AddLocks, whose store keeps the tokens, and a Raft:Api:Token that creates them.");
        if (_actors.HasActors || _settings.IsClient) _services.AddReplicatedActors();
        else if (_parts.Count == 0)
            throw new RaftConfigurationException(
                "UseRaft finds nothing to host: derive a class from ReplicatedActor<TState>, or call AddStateMachine, "
                + "AddGroups, AddPersistence, AddLease or AddLocks. A process that only calls actors sets Raft:Contacts.");
        if (!_settings.IsClient) _services.AddRaftGroups();
    }

    internal void AddTo(AkkaConfigurationBuilder akka)
    {
        if (_settings.IsClient)
            akka.WithReplicatedActorsClient(_settings.ActorsName, client =>
                (client.Contacts, client.Address, client.Codec) = (_settings.Contacts, _settings.Address, _actors.Codec));
        else if (_actors.HasActors) akka.WithReplicatedActors(_settings.ActorsName, _actors);
        foreach (var add in _parts) add(akka);
    }

    /// <summary>An application may have been given a name that is not that of its assembly.</summary>
    private static Assembly? Find(string application) =>
        Array.Find(AppDomain.CurrentDomain.GetAssemblies(), one => one.GetName().Name == application)
            ?? Assembly.GetEntryAssembly();

    private RaftBuilder Add(string method, Action<AkkaConfigurationBuilder> part)
    {
        if (_settings.IsClient)
            throw new RaftConfigurationException(
                $"With Raft:Contacts the process is a client of actors, so it can't call {method}.");
        _parts.Add(part);
        return this;
    }
}
