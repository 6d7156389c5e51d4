using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;

namespace Raft.Benchmarks.Counters;

/// <summary>
/// A silo of Orleans, with its default settings. PostgreSQL has the states of the grains and the list of silos.
/// </summary>
internal sealed class OrleansCounters : ICounters
{
    /// <summary>The name under which the figures are printed.</summary>
    public const string Name = "Orleans";

    private const string Npgsql = "Npgsql";

    private readonly IHost _host;
    private readonly IGrainFactory _grains;

    private OrleansCounters(IHost host)
    {
        _host = host;
        _grains = host.Services.GetRequiredService<IGrainFactory>();
    }

    /// <summary>Starts the silo.</summary>
    /// <param name="node">The node. Its database has the tables of Orleans.</param>
    public static async Task<ICounters> StartAsync(CounterNode node)
    {
        var port = node.FirstPort + (2 * node.Number);
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.UseOrleans(silo => silo
            .Configure<ClusterOptions>(cluster => (cluster.ClusterId, cluster.ServiceId) = ("counters", "counters"))
            .ConfigureEndpoints(IPAddress.Loopback, port, port + 1)
            .UseAdoNetClustering(table => (table.Invariant, table.ConnectionString) = (Npgsql, node.Data))
            .AddAdoNetGrainStorageAsDefault(states => (states.Invariant, states.ConnectionString) = (Npgsql, node.Data)));
        var host = builder.Build();
        await host.StartAsync();
        return new OrleansCounters(host);
    }

    /// <inheritdoc/>
    public Task AddAsync(string name) => _grains.GetGrain<ICounterGrain>(name).AddAsync();

    /// <inheritdoc/>
    public async Task<bool> HasAsync(string name) =>
        await _grains.GetGrain<ICounterGrain>(name).GetProcessAsync() == Environment.ProcessId;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }
}
