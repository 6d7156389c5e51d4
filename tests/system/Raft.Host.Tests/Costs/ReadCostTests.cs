using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Xunit;
using Xunit.Abstractions;

namespace Raft.Host.Tests.Costs;

/// <summary>Counts of a query in a follower's process, with bounds as in <see cref="WriteCostTests"/>.</summary>
[Collection(nameof(Stepper))]
public sealed class ReadCostTests(ITestOutputHelper output)
{
    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData(ReadConsistency.Linearizable, 16_000, 18, 2)]
    [InlineData(ReadConsistency.Stale, 7_200, 9, 0)]
    public async Task A_query_costs_one_round_trip_at_most(ReadConsistency consistency, int bytes, int mailboxRuns, int frames)
    {
        await using var service = new SteppedService((akka, join) => akka.WithReplicatedActors("tallies", actors =>
        {
            (actors.Groups, actors.Raft) = (1, join);
            actors.Add<CallTally>();
        }))
        {
            FirstLeader = 1,
        };

        var cost = await service.MeasureAsync(atOnce: 1, _ =>
            service.Services.GetRequiredService<IActorClient>().Get<CallTally>("a").AskAsync(new GetCalls(), consistency));

        output.WriteLine($"{cost}");
        Assert.Equal((frames, 0.0), (cost.Frames, cost.Syncs));
        Assert.InRange(cost.MailboxRuns, 1, mailboxRuns);
        Assert.InRange(cost.Bytes, 1, bytes);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_query_that_awaits_ten_others_costs_one_round_trip()
    {
        await using var service = new SteppedService((akka, join) => akka.WithReplicatedActors("tallies", actors =>
        {
            (actors.Groups, actors.Raft) = (1, join);
            actors.Add<CallTally>().Add<Adder>();
        }))
        {
            FirstLeader = 1,
        };

        var cost = await service.MeasureAsync(atOnce: 1, _ =>
            service.Services.GetRequiredService<IActorClient>().Get<Adder>("a").AskAsync(new GetSum()));

        Assert.Equal(2, cost.Frames);
    }

    public sealed record GetSum : IQuery<long>;

    [UsesOnlyActors]
    public sealed class Adder : ReplicatedActor<int>
    {
        public async Task<long> Handle(GetSum query, ActorContext context)
        {
            long sum = State;
            for (var i = 0; i < 10; i++) sum += await context.Get<CallTally>($"{i}").AskAsync(new GetCalls());
            return sum;
        }
    }
}
