using System.Reflection;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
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
    private readonly bool _isClient;
    private readonly ReplicatedActorsOptions _actors = new() { StartTimeout = TimeSpan.FromMinutes(1) };
    private readonly List<Action<AkkaConfigurationBuilder>> _parts = [];

    internal RaftBuilder(IServiceCollection services, ServiceSettings settings, string application)
    {
        (_services, _isClient, _actors.IsOfClient) = (services, settings.IsClient, settings.IsClient);
        if (Find(application) is not { } assembly) return;
        if (settings.IsClient) _actors.Workers = _actors.Workers.WithThoseIn(assembly);
        else _actors.AddFrom(assembly);
    }

    /// <summary>The group that is a key-value store; null if there is none.</summary>
    internal string? Store { get; private set; }

    /// <summary>
    /// Sets the options of the actors, which are added already; or adds those that are generic. The section <c>Raft:Actors</c>
    /// overrides what this sets.
    /// </summary>
    /// <param name="configure">Sets the options. In a client, only the codec and what concerns workers count.</param>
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
    /// <param name="group">The name of its Raft group. It can't change later. It is also a key of the client.</param>
    public RaftBuilder AddStateMachine<TMachine>(string group)
        where TMachine : IStateMachine
    {
        var isAmbiguous = _services.Any(service => service.ServiceType == typeof(IRaftClient<TMachine>));
        _services.AddKeyedSingleton<IRaftClient<TMachine>>(group, (services, _) => new MachineClient<TMachine>(services, group));
        _services.AddSingleton(services =>
        {
            // Released programs rely on getting the last one, so this can't be refused.
            if (isAmbiguous)
                services.GetRequiredService<ILoggerFactory>().CreateLogger(HostingLog.Category).Doubtful(
                    $"IRaftClient<{typeof(TMachine).Name}> addresses '{group}', the last of several groups with this state "
                    + "machine. Choose one with [FromKeyedServices].");
            return services.GetRequiredKeyedService<IRaftClient<TMachine>>(group);
        });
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
        Store = LocksGroup;
        return Add(nameof(AddLocks), akka => akka.WithRaft(LocksGroup, group => group.StateMachine = () => new KeyValueStore()));
    }

    /// <summary>Returns the name of the actors' groups; null if this process hosts none.</summary>
    internal string? ActorsNameIn(ServiceSettings settings) => _actors.HasActors && !_isClient ? settings.ActorsName : null;

    /// <exception cref="RaftConfigurationException">A setting needs what the program does not host.</exception>
    internal void Require(ServiceSettings settings)
    {
        if (settings.Api.IssueTokens && Store is null)
            throw new RaftConfigurationException("Raft:Api:IssueTokens needs AddLocks, whose store keeps the tokens.");
    }

    /// <exception cref="RaftConfigurationException">There is nothing to host.</exception>
    internal void Complete()
    {
        if (_actors.HasActors || _isClient) _services.AddReplicatedActors();
        else if (_parts.Count == 0)
            throw new RaftConfigurationException(
                "UseRaft finds nothing to host: derive a class from ReplicatedActor<TState>, or call AddStateMachine, "
                + "AddGroups, AddPersistence, AddLease or AddLocks. A process that only calls actors sets Raft:Contacts.");
        if (!_isClient) _services.AddRaftGroups();
    }

    internal void AddTo(AkkaConfigurationBuilder akka, ServiceSettings settings)
    {
        settings.ApplyTo(_actors);
        if (_isClient)
            akka.WithReplicatedActorsClient(settings.ActorsName, client =>
            {
                (client.Contacts, client.Address, client.Codec) = (settings.Contacts, settings.Address, _actors.Codec);
                (client.Workers, client.HandlerTimeout) = (_actors.Workers, _actors.HandlerTimeout);
                client.NamesInTelemetry = _actors.NamesInTelemetry;
            });
        else if (_actors.HasActors) akka.WithReplicatedActors(settings.ActorsName, _actors);
        foreach (var add in _parts) add(akka);
    }

    /// <summary>An application may have been given a name that is not that of its assembly.</summary>
    private static Assembly? Find(string application) =>
        Array.Find(AppDomain.CurrentDomain.GetAssemblies(), one => one.GetName().Name == application)
            ?? Assembly.GetEntryAssembly();

    private RaftBuilder Add(string method, Action<AkkaConfigurationBuilder> part)
    {
        if (_isClient)
            throw new RaftConfigurationException(
                $"With Raft:Contacts the process is a client of actors, so it can't call {method}.");
        _parts.Add(part);
        return this;
    }
}
