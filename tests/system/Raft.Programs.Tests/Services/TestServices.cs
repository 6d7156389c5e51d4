using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.StateMachines.KeyValue;

namespace Raft.Programs.Tests.Services;

/// <summary>The processes of a service that embeds Raft, with journals in memory.</summary>
internal sealed class TestServices : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private const string Common = """
        akka { loglevel = OFF, stdout-loglevel = OFF }
        akka.remote.dot-netty.tcp { connection-timeout = 30s, tls { handshake-timeout = 30s, recheck-interval = 200ms } }
        raft { election-timeout-min = 200ms, election-timeout-max = 400ms, heartbeat-interval = 40ms, bootstrap-delay = 0s }
        raft { allow-in-memory-journal = on, client.request-timeout = 60s }
        """;

    private readonly TempFolder _folder = new(isInMemory: true);
    private readonly ConcurrentBag<IHost> _hosts = [];
    private readonly ConcurrentBag<ActorSystem> _systems = [];

    /// <summary>The ports of n1, n2 and n3.</summary>
    public int[] Ports { get; } = ServiceProcesses.FreePorts(3);

    public static RaftGroup GroupOf(ActorSystem system) => RaftGroups.Get(system).GetGroup();

    public static Address At(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;

    public static Task WriteAsync(ActorSystem system, string? group = null) =>
        new KeyValueClient(RaftGroups.Get(system).GetClient(group)).PutAsync("key", new byte[1], WriteCondition.None);

    public string Folder(string name) => _folder.File(name);

    /// <summary>Makes a process the node with this number, among so many members.</summary>
    public Action<RaftOptions> Node(int number, int members = 3) => options =>
    {
        options.NodeId = $"n{number}";
        options.Members = [.. Ports.Take(members).Select((port, i) => $"n{i + 1}=127.0.0.1:{port}")];
    };

    public async Task<ActorSystem> StartAsync(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddAkka("shop", akka => configure(akka.AddHocon(Common, HoconAddMode.Append)));
        var host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        _systems.Add(system);
        return system;
    }

    /// <summary>Starts n1, n2 and n3 at the same moment.</summary>
    public Task<ActorSystem[]> StartThreeAsync(Action<AkkaConfigurationBuilder, int> configure) =>
        Task.WhenAll(Enumerable.Range(1, 3).Select(number => Task.Run(() => StartAsync(akka => configure(akka, number)))));

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(system => system.Terminate()));
        foreach (var host in _hosts) host.Dispose();
        _folder.Dispose();
    }
}
