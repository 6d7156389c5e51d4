using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Benchmarks.Processes;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Protocol;

namespace Raft.Benchmarks.Counters;

/// <summary>A node of replicated actors as the template has it: default settings, the SQLite journal and TLS.</summary>
internal sealed class ReplicatedCounters : ICounters
{
    /// <summary>The name under which the figures are printed.</summary>
    public const string Name = "Raft.Akka";

    private const string Actors = "counters";
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(5);

    private readonly IHost _host;
    private readonly IActorClient _client;
    private readonly int _groups;

    private ReplicatedCounters(IHost host, int groups)
    {
        _host = host;
        _client = host.Services.GetRequiredService<IActorClient>();
        _groups = groups;
    }

    /// <summary>Starts the node.</summary>
    /// <param name="node">The node.</param>
    public static async Task<ICounters> StartAsync(CounterNode node)
    {
        var builder = ServiceHost.Builder(node.Number, node.FirstPort, node.Data, (akka, join) => akka
            .WithReplicatedActors(Actors, actors =>
            {
                (actors.Groups, actors.Raft) = (node.Groups, join);
                actors.Add<Counter>();
            }));
        builder.Services.AddReplicatedActors();
        var host = builder.Build();
        await host.StartAsync();
        return new ReplicatedCounters(host, node.Groups);
    }

    /// <inheritdoc/>
    public Task AddAsync(string name) => _client.Get<Counter>(name).AskAsync(new Add());

    /// <inheritdoc/>
    public async Task<bool> HasAsync(string name)
    {
        var group = $"{Actors}-{ActorKey.GroupOf(nameof(Counter), name, _groups)}";
        var status = await RaftGroups.Get(_host.Services.GetRequiredService<ActorSystem>())
            .GetGroup(group)
            .GetStatusAsync(StatusTimeout);
        return status.Role == RaftRole.Leader;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }
}
