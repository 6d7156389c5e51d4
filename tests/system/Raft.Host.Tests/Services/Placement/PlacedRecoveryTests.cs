using Raft.Actors.Catalog;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Http;
using Raft.Host.Tests.Storage.Services;
using Raft.ReplicatedActors;
using Xunit;

namespace Raft.Host.Tests.Services.Placement;

public sealed class PlacedRecoveryTests
{
    [Fact]
    public void The_jump_of_a_replica_that_joins_a_recovered_group_is_not_taken_for_writes()
    {
        var (rates, blank) = (new WriteRates(), Statuses.Leader("n1") with { CommitIndex = LogIndex.Zero });
        var idle = rates.Measure([blank], TimeSpan.Zero)[0];

        var joined = rates.Measure([blank with { CommitIndex = new(1L << 47) }], TimeSpan.FromSeconds(1))[0];

        Assert.Equal(idle, joined with { Members = idle.Members });
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task Only_a_process_with_a_replica_of_every_group_continues_the_service()
    {
        await using var fleet = new Fleet();
        await fleet.StartAsync(1, 2, 3, 4);
        await fleet.ActorsOf(1).Get<Till>("0").AskAsync(new Pass(0));
        await fleet.SettlesAsync(status => status.Processes.Count == 4);
        await fleet[1].Placement!.DrainAsync(new NodeId("n1"));
        await fleet[1].Placement!.WaitUntilDrainedAsync(new NodeId("n1"));
        await fleet.SettlesAsync(_ => true);
        var former = await ClusterAsync(fleet);
        await fleet.StopAsync();
        string[] recover = ["recover", "--members", "n1,n2,n3", "--yes", "--data"];

        var refused = await CommandLine.ExpectAsync(ExitCode.Failed, [.. recover, fleet.FolderOf(1)]);
        fleet.Options = (_, raft) => raft.Recovery = JournalService.Recovery("rescue", [former]);
        await fleet.StartAsync(1);

        Assert.Contains("no usable replica of tills-0, tills-1", refused, StringComparison.Ordinal);
        Assert.Equal(former, await ClusterAsync(fleet));
        await fleet.StopAsync();
        fleet.Options = (_, _) => { };
        await CommandLine.ExpectAsync(ExitCode.Done, [.. recover, fleet.FolderOf(2)]);
        foreach (var other in new[] { 1, 3 }) Directory.Delete(fleet.FolderOf(other), recursive: true);
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(status => status.Processes.Count == 3);
        Assert.Equal(1, await fleet.ActorsOf(1).Get<Till>("0").AskAsync(new CountCoins()));
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task Abandoned_groups_begin_empty_and_the_others_keep_their_state()
    {
        await using var fleet = new Fleet
        {
            Options = (_, raft) => raft.Replicas = 1,
            Tills = tills => (tills.Groups, tills.MaxGroups) = (3, 3),
        };
        Task<int[]> AskAllAsync(Func<string, Task<int>> ask) => Task.WhenAll(Enumerable.Range(0, 20).Select(i => ask($"{i}")));
        Task<int[]> PayAsync() => AskAllAsync(till => fleet.ActorsOf(1).Get<Till>(till).AskAsync(new Pass(0)));
        await fleet.StartAsync(1, 2, 3);
        var placed = await fleet.SettlesAsync(status => status.Processes.Count(process => process.Replicas == 1) == 3);
        await PayAsync();
        await Eventually.TrueAsync(() => fleet[1].Cataloged!.Routes.Entries.All(entry => entry.IsFormed));
        await fleet.StopAsync();
        foreach (var other in new[] { 2, 3 }) Directory.Delete(fleet.FolderOf(other), recursive: true);
        string[] lost = [.. placed.Groups.Where(group => group.Leader != new NodeId("n1")).Select(group => group.Name)];
        string[] recover = ["recover", "--members", "n1,n2,n3", "--yes", "--data", fleet.FolderOf(1), "--abandon"];

        var refused = await CommandLine.ExpectAsync(ExitCode.Failed, [.. recover, lost[0]]);
        await CommandLine.ExpectAsync(ExitCode.Done, [.. recover, string.Join(',', lost)]);
        await fleet.StartAsync(1, 2, 3);

        Assert.Contains($"no usable replica of {lost[1]}", refused, StringComparison.Ordinal);
        await fleet.SettlesAsync(status => status.Groups.Count == 3);
        Assert.Equal([1, 2], (await PayAsync()).Distinct().Order());
    }

    private static async Task<ClusterId> ClusterAsync(Fleet fleet)
    {
        NodeStatus? status = null;
        await Eventually.TrueAsync(async () => await Record.ExceptionAsync(
            async () => status = await fleet[1].Catalog!.GetStatusAsync(JournalService.Patience)) is null);
        return status!.ClusterId;
    }
}
