using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Placement;
using Orleans.Streams;
using Raft.Benchmarks.Counters;

namespace Raft.Benchmarks.Topics;

/// <summary><see cref="Typed.ITickCounter"/> on Orleans.</summary>
internal interface ITickGrain : IGrainWithStringKey
{
    Task FollowAsync(string topic);

    /// <summary>It does not interleave with an event, so it sees only what is in the database.</summary>
    Task<int> ReadAsync();
}

/// <summary>A silo with memory streams. PostgreSQL has the list of silos, the subscriptions and the counters.</summary>
internal sealed class GrainTopics(IClusterClient client) : ITopicService
{
    public const string Provider = "ticks";

    private const string Npgsql = "Npgsql";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    public static async Task<ITopicService> StartAsync(
        WebApplicationBuilder builder, int number, int nodes, int firstPort, string database)
    {
        builder.UseOrleans(silo => silo
            .ConfigureEndpoints(IPAddress.Loopback, firstPort + number, firstPort + nodes + number)
            .UseAdoNetClustering(table => (table.Invariant, table.ConnectionString) = (Npgsql, database))
            .AddAdoNetGrainStorageAsDefault(states => (states.Invariant, states.ConnectionString) = (Npgsql, database))
            .AddAdoNetGrainStorage("PubSubStore", states => (states.Invariant, states.ConnectionString) = (Npgsql, database))
            .AddMemoryStreams(Provider));
        var app = builder.Build();
        await app.StartAsync();

        // A silo places grains only on the silos that it knows.
        var manifest = app.Services.GetRequiredService<IClusterManifestProvider>();
        while (manifest.Current.Silos.Count < nodes) await Task.Delay(Pause);
        return new GrainTopics(app.Services.GetRequiredService<IClusterClient>());
    }

    public Task SubscribeAsync(string subscriber, string topic) => client.GetGrain<ITickGrain>(subscriber).FollowAsync(topic);

    public Task PublishAsync(string topic, int number) =>
        client.GetStreamProvider(Provider).GetStream<int>(topic).OnNextAsync(number);

    public Task<int> ReadAsync(string subscriber) => client.GetGrain<ITickGrain>(subscriber).ReadAsync();
}

/// <summary>It stays active for the whole benchmark, so it need not resume its subscription.</summary>
[RandomPlacement]
internal sealed class TickGrain([PersistentState("ticks")] IPersistentState<CounterGrainState> ticks) : Grain, ITickGrain
{
    public Task FollowAsync(string topic) =>
        this.GetStreamProvider(GrainTopics.Provider).GetStream<int>(topic).SubscribeAsync((int _, StreamSequenceToken? _) =>
        {
            ticks.State.Value++;
            return ticks.WriteStateAsync();
        });

    public Task<int> ReadAsync() => Task.FromResult((int)ticks.State.Value);
}
