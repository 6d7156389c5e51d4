using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>A service whose <c>Apply</c> is not deterministic (docs/operate/state-machine.md).</summary>
[Trait(Lane.Name, Lane.CI)]
public sealed class DifferingReplicasTests : IDisposable
{
    private static readonly string[] Names = ["n1", "n2", "n3"];

    private readonly TempFolder _former = new();
    private readonly TempFolder _restored = new();
    private readonly int _port = RaftProcess.FreePorts(3);

    public void Dispose()
    {
        _former.Dispose();
        _restored.Dispose();
    }

    [Fact]
    public async Task A_group_that_refuses_gives_a_backup_of_a_chosen_node_and_serves_that_state_after_a_restore()
    {
        using var backup = new MemoryStream();
        string acknowledged;
        var nodes = await StartAllAsync(_former);
        await using (Service n1 = nodes[0], n2 = nodes[1], n3 = nodes[2])
        {
            var (client, group) = (n1.Get<IRaftClient<Voucher>>(), n1.Get<RaftGroup>());
            await Eventually.TrueAsync(async () => (await group.GetClusterAsync(TimeSpan.FromSeconds(5)))
                .Count(node => node.Status is { LeaderId: not null, LastApplied.Value: > 0 }) == 3);
            acknowledged = await client.ProposeAsync("draw");
            await Eventually.TrueAsync(async () => (await group.GetClusterAsync(TimeSpan.FromSeconds(5)))
                .All(node => node.Status?.DivergenceAlarm?.Contains("refuses", StringComparison.Ordinal) == true));

            var refusal = await Assert.ThrowsAsync<RaftUnavailableException>(async () => await client.ProposeAsync("draw"));
            Assert.Contains("restore a backup of the node that you trust", refusal.Message, StringComparison.Ordinal);
            await Assert.ThrowsAsync<RaftUnavailableException>(async () => await client.QueryAsync(0));
            var trusted = nodes.Single(node => acknowledged == node.Get<Dice>().Side);
            await (await trusted.Get<RaftGroups>().OpenBackupAsync()).CopyToAsync(backup);
        }

        backup.Position = 0;
        await using (var node = await RaftOfflineNode.OpenAsync(
            "raft", "n1", akka => akka.WithSqliteJournal(Path.Combine(_restored.File("data"), "n1"))))
            await node.RestoreAsync(backup, Names);

        nodes = await StartAllAsync(_restored);
        await using Service first = nodes[0], second = nodes[1], third = nodes[2];
        Assert.Equal(acknowledged, await first.Get<IRaftClient<Voucher>>().QueryAsync(0));
        Assert.Equal(acknowledged, await third.Get<IRaftClient<Voucher>>().ProposeAsync("keep"));
    }

    [Fact]
    public async Task States_that_differ_behind_equal_results_raise_the_alarm()
    {
        var nodes = await StartAllAsync(_former, "StateCheckInterval=1s");
        await using Service n1 = nodes[0], n2 = nodes[1], n3 = nodes[2];

        string? alarm = null;
        await Eventually.TrueAsync(async () =>
        {
            await n1.Get<IRaftClient<Voucher>>().ProposeAsync("hide");
            return (alarm = (await n1.Get<RaftGroup>().GetStatusAsync(TimeSpan.FromSeconds(5))).DivergenceAlarm) is not null;
        });

        Assert.StartsWith("Replicas have diverged. The states of n", alarm);
    }

    [Fact]
    public async Task A_replica_that_applies_a_missed_command_with_a_new_rule_is_outvoted_when_a_term_begins()
    {
        var nodes = await Task.WhenAll(Names.Select(name => StartAsync(_former, name, "old")));
        await using (Service n1 = nodes[0], n2 = nodes[1])
        {
            await using (var n3 = nodes[2]) await n3.Get<IRaftClient<Voucher>>().ProposeAsync("keep");
            await n1.Get<IRaftClient<Voucher>>().ProposeAsync("hide");
            await Eventually.TrueAsync(async () => (await n1.Get<RaftGroup>().GetClusterAsync(TimeSpan.FromSeconds(1)))
                .Select(node => node.Status).OfType<NodeStatus>().ToArray() is [var one, var other]
                && one.LastApplied == other.LastApplied);
        }

        nodes = await Task.WhenAll(Names.Select(name => StartAsync(_former, name, "new")));
        await using Service first = nodes[0], second = nodes[1], third = nodes[2];

        await Eventually.TrueAsync(async () =>
            (await third.Get<RaftGroup>().GetStatusAsync(TimeSpan.FromSeconds(5))).HasDiverged);
        Assert.Equal("old", await third.Get<IRaftClient<Voucher>>().QueryAsync(0));
    }

    private Task<Service[]> StartAllAsync(TempFolder root, params string[] settings) =>
        Task.WhenAll(Names.Select(name => StartAsync(root, name, side: name, settings)));

    private Task<Service> StartAsync(TempFolder root, string name, string side, params string[] settings)
    {
        var members = string.Join(',', Names.Select((member, i) => $"{member}=127.0.0.1:{_port + i}"));
        var builder = Service.Builder(root, "Production", [$"NodeId={name}", $"Members={members}", .. settings]);
        builder.Services.AddSingleton(new Dice(side));
        return Service.StartAsync(builder.UseRaft(raft => raft.AddStateMachine<Voucher>("vouchers")).Build());
    }

    /// <summary>Like a package's source of random values, it differs between the nodes, and no analyzer sees that.</summary>
    public sealed record Dice(string Side);

    public sealed class Voucher(Dice dice) : RaftStateMachine<string, string, string, int, string>("")
    {
        protected override string Apply(CommandContext context, string command)
        {
            if (command != "keep") State = dice.Side;
            return command == "hide" ? "done" : State;
        }

        protected override string Query(int query) => State;
    }
}
