using Akka.Actor;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Benchmarks.Typed;
using Raft.Hosting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Calls;

/// <summary>The README's program, with its default settings.</summary>
internal sealed class ActorService(IActorClient client, ActorSystem system) : ICalledService
{
    public const string Name = "Raft.Akka";

    /// <summary>The same program with <c>raft.lease-reads = all</c>.</summary>
    public const string WithLeases = "with leases";

    /// <summary>The setting that adds the stateless worker, which the libraries of an earlier build can't run.</summary>
    public const string HasWorker = "HasWorker";

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(5);

    public static async Task<ICalledService> StartAsync(
        WebApplicationBuilder builder, int number, int nodes, int firstPort, string data)
    {
        builder.Configuration["Raft:Data"] = data;
        builder.Configuration["Raft:NodeId"] = $"n{number + 1}";
        builder.Configuration["Raft:Members"] =
            string.Join(',', Enumerable.Range(0, nodes).Select(i => $"n{i + 1}=127.0.0.1:{firstPort + i}"));

        // Any customer may pay any other, so all need the same affinity key.
        builder.UseRaft(raft =>
        {
            raft.AddActors(actors => actors.Add<Tally>().Add<BankCustomer>().PlaceBy<BankCustomer>(_ => "bank"));
            if (builder.Configuration[HasWorker] is not null) raft.AddActors(actors => actors.AddWorker<Quoter>());
        });
        var app = builder.Build();
        await app.StartAsync();
        return new ActorService(app.Services.GetRequiredService<IActorClient>(), app.Services.GetRequiredService<ActorSystem>());
    }

    public async Task<bool> LeadsAsync() =>
        (await RaftGroups.Get(system).GetGroup("actors-0").GetStatusAsync(StatusTimeout)).Role == RaftRole.Leader;

    public Task AddAsync(string name) => TallyOf(name).Add(1);

    public Task AddAfterAsync(string name, string next, string? last) => TallyOf(name).AddAfter(next, last);

    public Task ReadAsync(string name) => TallyOf(name).Read();

    public Task ReadStaleAsync(string name) => TallyOf(name).WithConsistency(ReadConsistency.Stale).Read();

    public Task SumAsync(string name, int number) => TallyOf(name).Sum(number);

    public Task<int> QuoteAsync(int count) => client.Get<IQuoter>("all").Quote("apples", count);

    public Task<long> BalanceAsync(string name) => CustomerOf(name).Balance();

    public Task DepositAsync(string name, long checking, long savings) => CustomerOf(name).Deposit(checking, savings);

    public Task<long> WriteCheckAsync(string name, long amount) => CustomerOf(name).WriteCheck(amount);

    public Task SendPaymentAsync(string name, string to, long amount) => CustomerOf(name).SendPayment(to, amount);

    public Task AmalgamateAsync(string name, string to) => CustomerOf(name).Amalgamate(to);

    private ITally TallyOf(string name) => client.Get<ITally>(name);

    private IBankCustomer CustomerOf(string name) => client.Get<IBankCustomer>(name);
}
