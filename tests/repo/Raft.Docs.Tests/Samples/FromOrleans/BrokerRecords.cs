using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Hosting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Topics;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation;
using Xunit;

namespace Raft.Docs.Tests.Samples.FromOrleans;

/// <summary>docs/from-orleans.md: records of a broker that take effect once.</summary>
public sealed class BrokerRecords
{
    [Fact]
    public void Each_record_takes_effect_once_and_in_order_through_failovers_redelivery_and_two_readers() => Simulate
        .Actors(actors => actors.Add<Partition>().Add<Readings>().Add<Meter>())
        .WithFailovers(new SeedRange(1, 2))
        .Test(async test =>
        {
            await Reader.ReadAsync(test.Actors, new Broker(records: 4), CancellationToken.None);

            var deposed = Reader.ReadAsync(test.Actors, new Broker(records: 7), CancellationToken.None);
            await Reader.ReadAsync(test.Actors, new Broker(records: 10), CancellationToken.None);
            await deposed;
            await test.SettleAsync();

            Assert.Equal([0, 2, 4, 6, 8], await test.Actors.Get<IMeter>("even").Values());
            Assert.Equal([1, 3, 5, 7, 9], await test.Actors.Get<IMeter>("odd").Values());
            Assert.Equal(10, await test.Actors.Get<IPartition>(0).Next());
        });

    [Fact]
    [Trait(Lane.Name, Lane.CI)]
    public async Task The_leader_of_a_service_reads_the_broker()
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTemporaryRaftNode().UseUrls("http://127.0.0.1:0");
        builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Partition>().Add<Readings>().Add<Meter>()));
        builder.Services.AddSingleton(new Broker(records: 4)).AddHostedService<Reader>();
        await using var app = builder.Build();

        await app.StartAsync();

        var odd = app.Services.GetRequiredService<IActorClient>().Get<ITopic<Reading>>("odd");
        var events = await odd.WatchAsync<Reading>(EventPosition.Oldest).Take(2).ToArrayAsync().AsTask()
            .WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Equal([1, 3], events.Select(one => one.Event.Value));
        await app.StopAsync();
    }

    internal sealed record Reading(string Meter, int Value);

    internal sealed class Readings : Topic<Reading>;

    internal interface IPartition : IActor<long>
    {
        Task Take(long offset, Reading reading);

        [ReadOnly]
        Task<long> Next();
    }

    internal sealed class Partition : ReplicatedActor<long>, IPartition
    {
        public async Task<long> Next() => State;

        public async Task Take(long offset, Reading reading)
        {
            if (offset < State) return;
            State = offset + 1;
            await Context.Get<ITopic<Reading>>(reading.Meter).PublishAsync(reading);
        }
    }

    internal sealed class Reader([FromKeyedServices("actors-0")] RaftGroup group, IActorClient actors, Broker broker)
        : LeaderService(group)
    {
        protected override Task ExecuteAsLeaderAsync(Term term, CancellationToken cancellationToken) =>
            ReadAsync(actors, broker, cancellationToken);

        public static async Task ReadAsync(IActorClient actors, Broker broker, CancellationToken stop)
        {
            var partition = actors.Get<IPartition>(0);
            await foreach (var (offset, reading) in broker.ReadAsync(from: await partition.Next()).WithCancellation(stop))
                await partition.Take(offset, reading);
        }
    }

    internal interface IMeter : IActor
    {
        [ReadOnly]
        Task<List<int>> Values();
    }

    [ImplicitSubscription<Readings>]
    internal sealed class Meter : ReplicatedActor<List<int>>, IMeter, IActorSubscriber<Reading>
    {
        public async Task OnEventAsync(Reading value) => State.Add(value.Value);

        public async Task<List<int>> Values() => [.. State];
    }

    /// <summary>Delivers each record again after the next one.</summary>
    internal sealed class Broker(int records)
    {
        public async IAsyncEnumerable<(long Offset, Reading Reading)> ReadAsync(long from)
        {
            for (var offset = (int)from; offset < records; offset++)
            {
                yield return At(offset);
                if (offset > 0) yield return At(offset - 1);
            }
        }

        private static (long, Reading) At(int offset) => (offset, new Reading(offset % 2 == 0 ? "even" : "odd", offset));
    }
}
