using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Handlers;

/// <summary>What a simulated process gives the handlers of all its groups: a runner, services and the real client.</summary>
internal sealed class ActorProcess : IActorCalls, IDisposable
{
    private readonly SimulatedWorld _world;
    private readonly HostProcess _process;
    private readonly ActorCatalog _catalog;
    private readonly SimulatedRunner _runner;
    private readonly ActorFilters _filters;
    private CallMeter? _meter;

    public ActorProcess(
        SimulatedWorld world, HostProcess process, ActorCatalog catalog, HandlerWaits waits, Action<IServiceCollection> add)
    {
        (_world, _process, _catalog, Count) = (world, process, catalog, new GroupCount(catalog.Groups));
        _runner = new SimulatedRunner(process, world.Random($"handlers of process {process.Number}"), waits);
        Services = ServicesOf(services => add(services
            .AddSingleton<TimeProvider>(new VirtualTime(_runner, world.System.Scheduler))
            .AddSingleton<IActorClient>(_ => Client)));
        _filters = new ActorFilters(Services.GetServices<IActorFilter>);
    }

    public GroupCount Count { get; }

    public IServiceProvider Services { get; }

    public ActorClient Client => field ??= NewClient();

    public FailedMessages Messages => new(_catalog, Routing);

    /// <summary>Reaches the groups; null if no slots move. Set it before the client is used.</summary>
    public Router? Router { get; set; }

    private Router Routing => Router ??= Router.Of([.. _world.Groups.Select(_process.ClientOf)]);

    /// <summary>Returns silent loggers and further services. As in a killed process, nobody disposes of them.</summary>
    public static IServiceProvider ServicesOf(Action<IServiceCollection> add)
    {
        var services = new ServiceCollection()
            .AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance)
            .AddSingleton(typeof(ILogger<>), typeof(Logger<>));
        add(services);
        return services.BuildServiceProvider();
    }

    /// <summary>Adds the parts of this process to what the options say.</summary>
    public ActorHost Complete(ActorHost host) => host with
    {
        Runner = _runner,
        Calls = () => this,
        Services = Services,
        Filters = _filters,
        NotesAttempts = true,
        Report = report => Run(() => _ = Client.ReportAsync(host.Group!.Value, report)),
    };

    /// <summary>Runs something in a step of the process.</summary>
    public void Run(Action action) => _runner.Resume(action);

    public async Task<ReadOnlyMemory<byte>> CallAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken cancellationToken)
    {
        var endWait = _runner.Waits.Begin();
        try
        {
            return await Client.CallAsync(call, key, consistency, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            endWait();
        }
    }

    public Task<ActorWaits> GetWaitsAsync(string key) => Client.GetWaitsAsync(key);

    public void Dispose() => _meter?.Dispose();

    private ActorClient NewClient()
    {
        string[] groups = [.. _world.Groups.Select(group => group.Settings.Group.Value)];
        _meter = new CallMeter(_catalog, groups, _process.Machines[0].Name, () => _world.Loop.Now);
        return new ActorClient(_catalog, Routing, _meter, Count)
        {
            Filters = _filters,
            Watches = new(int.MaxValue, () => _world.Loop.Now) { PauseAsync = (time, _) => _process.Tasks.PauseAsync(time) },
        };
    }
}
