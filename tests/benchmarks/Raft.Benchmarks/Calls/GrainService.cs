using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Raft.Benchmarks.Calls;

/// <summary>A silo with default settings. PostgreSQL has the list of silos and all states, also the transactional ones.</summary>
internal sealed class GrainService(IGrainFactory grains) : ICalledService
{
    public const string Name = "Orleans";

    private const string Npgsql = "Npgsql";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    public static async Task<ICalledService> StartAsync(
        WebApplicationBuilder builder, int number, int nodes, int firstPort, string database)
    {
        builder.UseOrleans(silo => silo
            .ConfigureEndpoints(IPAddress.Loopback, firstPort + number, firstPort + nodes + number)
            .UseAdoNetClustering(table => (table.Invariant, table.ConnectionString) = (Npgsql, database))
            .AddAdoNetGrainStorageAsDefault(states => (states.Invariant, states.ConnectionString) = (Npgsql, database))
            .UseTransactions());
        var app = builder.Build();
        await app.StartAsync();

        // A silo places grains only on the silos that it knows.
        var manifest = app.Services.GetRequiredService<IClusterManifestProvider>();
        while (manifest.Current.Silos.Count < nodes) await Task.Delay(Pause);
        return new GrainService(app.Services.GetRequiredService<IGrainFactory>());
    }

    public Task AddAsync(string name) => TallyOf(name).AddAsync(1);

    public Task AddAfterAsync(string name, string next, string? last) => TallyOf(name).AddAfterAsync(next, last);

    public Task ReadAsync(string name) => TallyOf(name).ReadAsync();

    public Task ReadStaleAsync(string name) => TallyOf(name).ReadAsync();

    public Task SumAsync(string name, int number) => TallyOf(name).SumAsync(number);

    public Task<int> QuoteAsync(int count) => grains.GetGrain<IQuoterGrain>("all").QuoteAsync("apples", count);

    public Task<long> BalanceAsync(string name) => CustomerOf(name).BalanceAsync();

    public Task DepositAsync(string name, long checking, long savings) => CustomerOf(name).DepositAsync(checking, savings);

    public Task<long> WriteCheckAsync(string name, long amount) => CustomerOf(name).WriteCheckAsync(amount);

    public Task SendPaymentAsync(string name, string to, long amount) => CustomerOf(name).SendPaymentAsync(to, amount);

    public Task AmalgamateAsync(string name, string to) => CustomerOf(name).AmalgamateAsync(to);

    private ITallyGrain TallyOf(string name) => grains.GetGrain<ITallyGrain>(name);

    private ICustomerGrain CustomerOf(string name) => grains.GetGrain<ICustomerGrain>(name);
}
