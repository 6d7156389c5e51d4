using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Coordination;
using Raft.DistributedLock;
using Xunit;

namespace Raft.Host.Tests.Locks;

/// <summary>A service with a store of one node, whose locks it has registered for DistributedLock.</summary>
public sealed class EmbeddedLocks : IAsyncLifetime
{
    private const string Settings = """
        akka { loglevel = OFF, stdout-loglevel = OFF, remote.flush-wait-on-shutdown = 10ms }
        raft { allow-in-memory-journal = on, transfer-at-shutdown = off, client.request-timeout = 60s }
        """;

    private readonly IHost _host;

    public EmbeddedLocks()
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddRaftGroups().AddAkka("locks", akka => akka
            .AddHocon(Settings, HoconAddMode.Prepend)
            .WithRaft<KeyValueStore>(
                "locks", raft => (raft.NodeId, raft.Members) = ("n1", [$"n1=127.0.0.1:{RaftProcess.FreePorts(1)}"])));
        builder.Services.AddRaftDistributedLock(
            services => new KeyValueClient(services.GetRequiredKeyedService<IRaftClient>("locks")).Coordinator,
            new LockOptions { TimeToLive = TimeSpan.FromMinutes(10) });
        _host = builder.Build();
    }

    public IServiceProvider Services => _host.Services;

    public Task InitializeAsync() => _host.StartAsync();

    public async Task DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }
}
