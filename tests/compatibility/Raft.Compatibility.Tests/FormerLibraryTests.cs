using System.Buffers;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Inspection;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Simulation;
using Raft.Simulation.Workloads;
using Xunit;

namespace Raft.Compatibility.Tests;

/// <summary>What the README and docs/embed.md of release f196415 showed and promised, in the words of that release.</summary>
public sealed class FormerLibraryTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_service_gets_its_client_and_its_group_in_every_documented_way()
    {
        using var host = await StartAsync<Bank>(options => options.Volatile = true);
        var client = host.Services.GetRequiredService<RaftClient>();
        var group = host.Services.GetRequiredService<IRaftGroup>();
        var groups = RaftGroups.For(host.Services.GetRequiredService<ActorSystem>());

        CommandApplied applied = await client.ProposeAsync(new byte[] { 0, 1, 30 }, IdempotencyKey.Parse("order 4711"));
        QuestionAnswered answer = await client.AskAsync(new byte[] { 1 });
        var (status, down) = await group.GetStatusAsync(Patience);
        var (transferred, refused) = await group.TransferLeadershipAsync(new NodeId("n9"), Patience);
        var (taken, _) = await group.TakeSnapshotAsync(Patience);

        Assert.Equal("done"u8, applied.Result.Span);
        Assert.Equal(130, BitConverter.ToInt32(answer.Result.Span));
        Assert.Equal((RaftRole.Leader, null), (status!.Role, down));
        Assert.Equal((null, TransferRefusal.NoMember), (transferred, refused!.Refusal));
        Assert.True(taken!.Index >= applied.Index);
        Assert.Same(client, groups.Client("bank"));
        Assert.Same(client, host.Services.GetRequiredKeyedService<RaftClient>("bank"));
        Assert.Same(group, groups.Group());
        Assert.Same(group, host.Services.GetRequiredKeyedService<RaftGroup>("bank"));
        await using var feed = group.Feed.WatchAsync().GetAsyncEnumerator();
        Assert.True(await feed.MoveNextAsync());
        Assert.IsType<GroupSeen>(feed.Current);
        await Assert.ThrowsAsync<NoSuchNodeException>(() => group.GetStatusAsync(Patience, new NodeId("n9")));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_node_without_a_cluster_is_down_in_the_second_result_and_its_client_throws_NotDoneException()
    {
        using var host = await StartAsync<Bank>(options =>
        {
            options.Volatile = true;
            options.Members = [.. options.Members!, $"n2=127.0.0.1:{RaftProcess.FreePorts(1)}"];
            options.Client.RequestTimeout = TimeSpan.FromMilliseconds(300);
            options.Client.FailoverAfter = options.Client.SearchAfter = TimeSpan.FromMilliseconds(100);
        });

        var (status, down) = await host.Services.GetRequiredService<IRaftGroup>().GetStatusAsync(Patience);

        Assert.Equal((null, "n1"), (status, down!.NodeId.Value));
        await Assert.ThrowsAnyAsync<NotDoneException>(
            () => host.Services.GetRequiredService<RaftClient>().AskAsync(new byte[] { 1 }));
        await host.StopAsync();
    }

    [Theory]
    [InlineData("raft.volatile = on", true)]
    [InlineData("raft.volatile = off", false)]
    [InlineData("raft.volatile = on, raft.groups.bank.volatile = off", false)]
    [InlineData("raft.groups.bank.volatile = on", true)]
    public void The_key_volatile_allows_a_journal_in_memory(string hocon, bool isAllowed) =>
        Assert.Equal(isAllowed, Settings(hocon).IsVolatile);

    [Fact]
    public void A_wrong_value_of_volatile_is_named() => Assert.Equal(
        "raft.volatile is 'maybe'; it must be on or off.",
        Assert.Throws<RaftConfigurationException>(() => Settings("raft.volatile = maybe")).Message);

    [Fact]
    public void A_member_goes_into_a_directory_and_comes_out_equal()
    {
        var directory = new NodeDirectory(Member.ParseList("n1=127.0.0.1:1"));

        directory.Put(Member.Parse("n2=127.0.0.1:2"));

        Assert.Equal(new Member(new NodeId("n2"), "127.0.0.1", 2), (Member?)directory.Find(new NodeId("n2")));
        Assert.Equal(2, directory.Known.Count);
    }

    [Fact]
    public void Either_overload_of_Apply_reaches_a_state_machine_that_has_the_other()
    {
        IStateMachine former = new Bank(), current = new IndexEcho();

        Assert.Equal("done"u8, former.Apply(new CommandContext(new LogIndex(7)), new byte[] { 0, 1, 1 }).Span);
        Assert.Equal(7, current.Apply(new LogIndex(7), default).Span[0]);
        Assert.Equal(8, current.Apply(new(new LogIndex(8)), default).Span[0]);
    }

    [Fact]
    public async Task A_state_machine_without_Apply_is_refused_at_the_start()
    {
        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => StartAsync<WithoutApply>(options => options.Volatile = true));

        Assert.EndsWith("WithoutApply must implement IStateMachine.Apply.", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_disk_probe_without_a_token_is_called() =>
        Assert.Equal("data", (await ((IDiskProbe)new Probe()).MeasureAsync(CancellationToken.None)).Folder);

    [Fact]
    public void A_scenario_and_the_workload_of_the_key_value_store_run()
    {
        using var cluster = new SimulatedCluster(nodes: 3, seed: 1).Start();
        cluster.Elect("n1");
        cluster.Propose("n1", "a").ExpectDone();
        cluster.Propose("n2", "b").ExpectNotDone();
        var options = new SimulationOptions { Duration = TimeSpan.FromSeconds(2), Workload = () => new KeyValueWorkload() };

        Assert.Empty(new Simulator(options).Run(new SeedRange(1, 1)).Failures);
        Assert.IsType<KeyValueStore>(options.Workload().CreateStateMachine());
    }

    private static RaftSettings Settings(string hocon) => new(RaftConfig.OfGroup(
        ConfigurationFactory.ParseString($"{hocon}\nraft.node-id = n1\nraft.members = [\"n1=127.0.0.1:1\"]")
            .WithFallback("akka.remote.dot-netty.tcp.maximum-frame-size = 4MiB").WithFallback(RaftConfig.Reference),
        new GroupId("bank")));

    private static async Task<IHost> StartAsync<T>(Action<RaftOptions> configure)
        where T : class, IStateMachine
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddAkka("shop", akka => akka.WithRaft<T>("bank", options =>
        {
            options.NodeId = "n1";
            options.Members = [$"n1=127.0.0.1:{RaftProcess.FreePorts(1)}"];
            options.Client.RequestTimeout = Patience;
            configure(options);
        }));
        builder.Services.AddRaftGroups();
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private class WithoutApply : IStateMachine
    {
        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => query;

        public void TakeSnapshot(IBufferWriter<byte> snapshot)
        {
        }

        public void Restore(ReadOnlySequence<byte> snapshot)
        {
        }
    }

    private sealed class IndexEcho : WithoutApply, IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
            new[] { (byte)context.Index.Value };
    }

    private sealed class Probe : IDiskProbe
    {
        public Task<DiskExamination> MeasureAsync() => Task.FromResult(new DiskExamination("data", 1, 2, 3, "wal", [], ""));
    }
}
