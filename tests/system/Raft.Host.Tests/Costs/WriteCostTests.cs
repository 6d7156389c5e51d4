using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.StateMachines.KeyValue;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Xunit;
using Xunit.Abstractions;

namespace Raft.Host.Tests.Costs;

/// <summary>
/// Counts that don't depend on the machine. Each bound is about a quarter above what was counted when it was set, with code that
/// the JIT compiler had not optimized yet. A change that exceeds one raises it, and says in the changelog what that buys.
/// </summary>
[Collection(nameof(Stepper))]
public sealed class WriteCostTests(ITestOutputHelper output)
{
    private const int Clients = 64;
    private static readonly byte[] Value = new byte[256];

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_lone_write_costs_a_frame_each_way_for_each_follower_and_a_sync_on_each_node() =>
        Within(new Cost(Bytes: 57_500, MailboxRuns: 34, Frames: 5, Syncs: 3.8, Rows: 3.8), await WriteAsync(1, clients: 1));

    [Fact]
    public async Task Concurrent_writes_to_one_group_share_their_frames_syncs_and_rows() =>
        Within(new Cost(Bytes: 14_500, MailboxRuns: 0.57, Frames: 0.08, Syncs: 0.06, Rows: 0.06), await WriteAsync(groups: 1));

    [Fact]
    public async Task Concurrent_writes_to_sixteen_groups_share_their_frames_and_syncs() =>
        Within(new Cost(Bytes: 33_500, MailboxRuns: 7.2, Frames: 0.63, Syncs: 0.16, Rows: 0.95), await WriteAsync(groups: 16));

    [Fact]
    public async Task A_call_of_an_actor_costs_one_entry()
    {
        await using var service = new SteppedService((akka, join) => akka.WithReplicatedActors("tallies", actors =>
        {
            (actors.Groups, actors.Raft) = (1, join);
            actors.Add<CallTally>();
        }));

        var cost = await service.MeasureAsync(
            atOnce: 1, _ => service.Services.GetRequiredService<IActorClient>().Get<CallTally>("a").AskAsync(new CountCall()));

        Within(new Cost(Bytes: 60_000, MailboxRuns: 37, Frames: 5, Syncs: 3.8, Rows: 3.8), cost);
    }

    private static async Task<Cost> WriteAsync(int groups, int clients = Clients)
    {
        await using var service = new SteppedService((akka, join) =>
        {
            for (var i = 0; i < groups; i++) akka.WithRaft<KeyValueStore>($"g{i}", join);
        });
        var stores = new KeyValueClient?[groups];
        KeyValueClient Store(int group) => stores[group] ??= new KeyValueClient(service.Groups.GetClient($"g{group}"));

        return await service.MeasureAsync(clients, i => Store(i % groups).PutAsync($"key-{i}", Value, WriteCondition.None));
    }

    /// <summary>A count of zero would mean that the test no longer sees what it counts.</summary>
    private void Within(Cost bound, Cost cost)
    {
        output.WriteLine($"{cost}");
        Func<Cost, double>[] counts = [c => c.Bytes, c => c.MailboxRuns, c => c.Frames, c => c.Syncs, c => c.Rows];
        Assert.True(counts.All(count => count(cost) > 0 && count(cost) <= count(bound)), $"{cost} is not within {bound}.");
    }
}

public sealed record CountCall : ICommand<int>;

public sealed record GetCalls : IQuery<int>;

public sealed record CallTallyState(int Calls = 0);

[UsesOnlyActors]
public sealed class CallTally : ReplicatedActor<CallTallyState>
{
    public int Handle(CountCall call) => (State = new CallTallyState(State.Calls + 1)).Calls;

    public int Handle(GetCalls query) => State.Calls;
}
