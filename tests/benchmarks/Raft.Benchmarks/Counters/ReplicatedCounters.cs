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
    private readonly Func<IActorClient, string, Task> _call;

    private ReplicatedCounters(IHost host, Func<IActorClient, string, Task> call)
    {
        (_host, _call) = (host, call);
        _client = host.Services.GetRequiredService<IActorClient>();
    }

    /// <summary>Starts the node.</summary>
    /// <param name="node">The node.</param>
    public static Task<ICounters> StartAsync(CounterNode node) =>
        StartAsync(node, actors => actors.Add<Counter>(), (client, name) => client.Get<Counter>(name).AskAsync(new Add()));

    /// <summary>Starts the node with another class of counters.</summary>
    /// <param name="node">The node.</param>
    /// <param name="add">Adds the class.</param>
    /// <param name="call">Calls a counter.</param>
    public static async Task<ICounters> StartAsync(
        CounterNode node, Action<ReplicatedActorsOptions> add, Func<IActorClient, string, Task> call)
    {
        var builder = ServiceHost.Builder(node.Number, node.FirstPort, node.Data, (akka, join) => akka
            .WithReplicatedActors(Actors, actors =>
            {
                actors.Raft = join;
                if (node.Groups > 0) actors.Groups = node.Groups;
                add(actors);
            }));
        builder.Services.AddReplicatedActors();
        var host = builder.Build();
        await host.StartAsync();
        return new ReplicatedCounters(host, call);
    }

    /// <inheritdoc/>
    public Task AddAsync(string name) => _call(_client, name);

    /// <inheritdoc/>
    public async Task<bool> HasAsync(string name)
    {
        var groups = RaftGroups.Get(_host.Services.GetRequiredService<ActorSystem>());
        var group = $"{Actors}-{Slot.FirstOwnerOf(Slot.Of(ActorKey.Of(nameof(Counter), name), groups.Names.Count))}";
        var status = await groups.GetGroup(group).GetStatusAsync(StatusTimeout);
        return status.Role == RaftRole.Leader;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }
}
