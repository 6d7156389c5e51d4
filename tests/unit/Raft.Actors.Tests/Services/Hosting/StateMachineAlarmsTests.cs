using System.Buffers;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Doctor;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Hosting;

/// <summary>What the operator of a service sees of a state machine that hangs or diverges.</summary>
public sealed class StateMachineAlarmsTests
{
    [Fact]
    public async Task A_node_is_neither_live_nor_ready_while_its_state_machine_hangs()
    {
        var (port, machine) = (TestHost.FreePort(), new TextMachine());
        using var host = TestHost.Build(akka => akka.WithRaft("texts", options =>
        {
            TestHost.OneNode(options, port);
            (options.StateMachine, options.ApplyTimeout) = (() => machine, TimeSpan.FromMilliseconds(100));
            options.CheckQuorum = false;
        }));
        await host.StartAsync();

        var client = host.Services.GetRequiredService<RaftGroups>().GetClient();
        var command = client.ProposeAsync(TextMachine.Bytes(TextMachine.Wait));
        await Eventually.TrueAsync(async () => await SaysAsync(host, "live", HealthStatus.Unhealthy, "(index 3, 4 bytes)"));
        await Eventually.TrueAsync(async () => await SaysAsync(host, "ready", HealthStatus.Unhealthy, "(index 3, 4 bytes)"));
        Assert.Contains("logs its stack", Assert.Single(await FindingsAsync(host)).What);

        machine.GoOn();
        await command.WaitAsync(TestHost.Patience);
        Assert.True(await SaysAsync(host, "live", HealthStatus.Healthy, ""));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_node_that_diverges_is_not_ready_and_gives_no_backup_and_the_others_name_it()
    {
        const string Alarm = "The results of n3 and of the majority differ at index";
        string[] members = [.. Enumerable.Range(1, 3).Select(i => $"n{i}=127.0.0.1:{TestHost.FreePort()}")];
        IHost Node(string name, string result) => TestHost.Build(akka => akka.WithRaft("texts", options =>
        {
            (options.NodeId, options.Members, options.AllowInMemoryJournal) = (name, members, true);
            options.StateMachine = () => new Answering(result);
        }));
        using IHost n1 = Node("n1", "right"), n2 = Node("n2", "right"), n3 = Node("n3", "wrong");
        await Task.WhenAll(n1.StartAsync(), n2.StartAsync(), n3.StartAsync());

        await n1.Services.GetRequiredService<RaftGroups>().GetClient().ProposeAsync(TextMachine.Bytes("a"));

        await Eventually.TrueAsync(async () => await SaysAsync(n3, "ready", HealthStatus.Unhealthy, Alarm));
        await Eventually.TrueAsync(async () => await SaysAsync(n1, "ready", HealthStatus.Degraded, Alarm));
        Assert.True(await SaysAsync(n3, "live", HealthStatus.Healthy, ""));
        Assert.Contains(await FindingsAsync(n1), finding => finding.What.Contains(Alarm, StringComparison.Ordinal));
        var refusal = await Assert.ThrowsAsync<SnapshotRefusedException>(
            () => GroupOf(n3).OpenCurrentBackupAsync(TestHost.Patience));
        Assert.StartsWith("The state of n3 differs from that of the majority.", refusal.Message);
        await Task.WhenAll(n1.StopAsync(), n2.StopAsync(), n3.StopAsync());
    }

    [Fact]
    public async Task Stuck_work_of_a_group_without_a_node_in_the_process_is_a_problem()
    {
        var port = TestHost.FreePort();
        using var host = TestHost.Build(akka => akka.WithRaft("texts", options =>
        {
            TestHost.OneNode(options, port);
            options.StateMachine = () => new TextMachine();
        }));
        await host.StartAsync();
        var running = RunningGroups.Of(GroupOf(host).Inspection.System);
        running.JobsOf(GroupOf(host).Settings.Group).Report(this, "Mail is stuck.", isStuck: true);
        running.JobsOf(new("moved")).Report(this, "Invoices is stuck.", isStuck: true);

        var facts = new ClusterFacts(null, [], [], [], [], default) { OwnWorkAlarms = running.AlarmsWithoutNode() };

        Assert.EndsWith("moved away: Invoices is stuck.", Assert.Single(AlarmRule.Check(facts)).What);
        await host.StopAsync();
    }

    private static RaftGroup GroupOf(IHost host) => host.Services.GetRequiredService<RaftGroups>().GetGroup();

    private static async Task<Finding[]> FindingsAsync(IHost host) =>
    [
        .. AlarmRule.Check(new ClusterFacts(
            SeenFrom: null, await GroupOf(host).GetClusterAsync(TestHost.Patience), [], [], [], DateTimeOffset.UnixEpoch)),
    ];

    private static async Task<bool> SaysAsync(IHost host, string check, HealthStatus status, string words) =>
        (await TestHost.HealthOf(host, $"raft.texts.{check}")).Values.Single() is var health
        && health.Status == status && (health.Description ?? "").Contains(words, StringComparison.Ordinal);

    private sealed class Answering(string result) : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => TextMachine.Bytes(result);

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public void TakeSnapshot(IBufferWriter<byte> snapshot)
        {
        }

        public void Restore(ReadOnlySequence<byte> snapshot)
        {
        }
    }
}
