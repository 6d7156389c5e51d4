using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Configuration;
using Raft.ReplicatedActors.Hosting;

namespace Raft.ReplicatedActors.Tests.Fixtures;

/// <summary>The nodes of a service with rooms, and its clients, in this process.</summary>
internal sealed class Chat : IAsyncDisposable
{
    private const string Settings = """
        akka { loglevel = OFF, stdout-loglevel = OFF, remote.flush-wait-on-shutdown = 10ms }
        raft { bootstrap-delay = 0s, transfer-at-shutdown = off, check-quorum = off, client.request-timeout = 60s }
        raft { election-timeout-min = 200ms, election-timeout-max = 400ms, heartbeat-interval = 40ms }
        """;

    private readonly List<IHost> _hosts = [];
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(2));

    public Chat(int nodes = 1) =>
        Members = [.. ServiceProcesses.FreePorts(nodes).Select((port, i) => $"n{i + 1}=127.0.0.1:{port}")];

    public string[] Members { get; }

    public IReadOnlyList<IHost> Nodes { get; private set; } = [];

    /// <summary>Ends what would otherwise wait for ever.</summary>
    public CancellationToken Stop => _patience.Token;

    public Action<ReplicatedActorsOptions> Options { get; init; } = _ => { };

    public Action<RaftOptions> Raft { get; init; } = _ => { };

    /// <summary>The filters of all processes.</summary>
    public IActorFilter[] Filters { get; init; } = [];

    /// <summary>Starts the nodes, and returns the client of the first.</summary>
    public async Task<IActorClient> StartAsync(int groups = 1)
    {
        Nodes = await Task.WhenAll(Members.Select(member => HostAsync(isNode: true, akka => akka.WithReplicatedActors(
            "rooms",
            actors =>
            {
                actors.Add<Room>().Groups = groups;
                actors.Raft = raft =>
                {
                    (raft.NodeId, raft.Members, raft.AllowInMemoryJournal) = (member.Split('=')[0], Members, true);
                    Raft(raft);
                };
                Options(actors);
            }))));
        return Nodes[0].Services.GetRequiredService<IActorClient>();
    }

    /// <summary>Starts a process that is not a node.</summary>
    public async Task<IActorClient> ConnectAsync()
    {
        var host = await HostAsync(
            isNode: false, akka => akka.WithReplicatedActorsClient("rooms", client => client.Contacts = Members));
        return host.Services.GetRequiredService<IActorClient>();
    }

    public async Task<IHost> HostAsync(bool isNode, Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        if (isNode) builder.Services.AddSingleton<Doorman>().AddHealthChecks();
        foreach (var filter in Filters) builder.Services.AddSingleton(filter);
        builder.Services.AddReplicatedActors().AddAkka("chat", akka => configure(akka.AddHocon(Settings, HoconAddMode.Append)));
        var host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync();
        return host;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
        _patience.Dispose();
    }
}
