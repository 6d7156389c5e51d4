using System.Buffers;
using Akka.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Services;

/// <summary>A service has an empty catalogue, no actors, a store that has only served a lock, and a stateless machine.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class EmptyStateTests
{
    private const long Floor = 8_000_000_000_000_000;

    [Fact]
    public async Task Empty_states_are_backed_up_restored_recovered_and_sent_to_followers_under_the_configured_id()
    {
        await using var shop = new Shop();
        RaftOptions node = null!;
        void LikeNode(RaftOptions raft) => (raft.NodeId, raft.Members, raft.ClusterId) = (node.NodeId, node.Members, "shop");
        shop.Options = raft => (node, raft.ClusterId) = (raft, "shop");
        shop.More = akka => akka.AddHocon("raft.snapshot-keep-entries = 0", HoconAddMode.Prepend)
            .WithRaft<KeyValueStore>("locks", LikeNode).WithRaft<Stateless>("nothing", LikeNode);
        string[] target = ["--data", shop.PathOf("n1"), "--members", "n1,n2"];

        var first = await StartAndLockAsync(shop);
        (await shop.RunAsync("backup", shop.PathOf("backup"))).EndedWith(ExitCode.Done);
        await shop.StopAsync();
        shop.Lose("n1", "n2");
        await CommandLine.ExpectAsync(
            ExitCode.Done,
            ["restore", shop.PathOf("backup"), .. target, "--index-floor", $"{Floor / 2}"],
            new() { ["RAFT_CLUSTER_ID"] = "shop" });
        var restored = await StartAndLockAsync(shop);
        await shop.StopAsync();
        shop.Lose("n2");
        await CommandLine.ExpectAsync(ExitCode.Done, ["recover", .. target, "--yes", "--index-floor", $"{Floor}"]);
        var recovered = await StartAndLockAsync(shop);
        await shop.StopAsync();

        long[] tokens = [first, Floor / 2, restored, Floor, recovered, await StartAndLockAsync(shop)];
        Assert.Equal(tokens.Order(), tokens);
    }

    private static async Task<long> StartAndLockAsync(Shop shop)
    {
        await shop.StartAsync("n1", "n2");
        await shop.HasVotersAsync(groups: 5, "n1,n2");
        await using var held = await new KeyValueClient(shop["n2"].GetClient("locks")).Coordinator.AcquireAsync("job");
        return held.FencingToken;
    }

    public sealed class Stateless : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public void TakeSnapshot(IBufferWriter<byte> snapshot)
        {
        }

        public void Restore(ReadOnlySequence<byte> snapshot) => Assert.True(snapshot.IsEmpty);
    }
}
