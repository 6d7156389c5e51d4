using Akka.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Storage.Services;

/// <summary>A recovery stays in the options or in the folder, and nothing on the disk says that it was done.</summary>
public sealed class LeftRecoveryTests : IDisposable
{
    private readonly TempFolder _root = new();
    private string[] _members = JournalService.Members(1);

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task A_recovery_is_done_only_in_the_hour_after_its_date()
    {
        var former = await ClusterWithAsync(recovery: null);

        Assert.Equal(former, await ClusterWithAsync(JournalService.Recovery("old", [former], minutesAgo: 61)));
        Assert.Equal(former, await ClusterWithAsync(JournalService.Recovery("future", [former], minutesAgo: -61)));
        var recent = await ClusterWithAsync(JournalService.Recovery("recent", [former], minutesAgo: 45));
        Assert.StartsWith("recent.r", recent.Value, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_group_is_recovered_if_the_node_lacks_another_one()
    {
        var former = await ClusterWithAsync(recovery: null);
        var recovery = JournalService.Recovery("rescue", [former]);

        await using var service = await JournalService.StartAsync(akka => JournalService.AddGroups(
            akka.WithSqliteJournal(_root.File("n1")),
            raft => (raft.NodeId, raft.Members, raft.Recovery) = ("n1", [.. _members], recovery),
            ["a", "elsewhere"]));

        Assert.Equal(former, await service.ClusterOfAsync("a"));
    }

    [Fact]
    public async Task An_abandoned_group_begins_above_the_indexes_that_it_may_have_used()
    {
        var former = await ClusterWithAsync(recovery: null);
        var recovery = JournalService.Recovery("rescue", [former]) with { Abandoned = [new("elsewhere")] };

        await using var service = await JournalService.StartAsync(akka => JournalService.AddGroups(
            akka.WithSqliteJournal(_root.File("n1")),
            raft => (raft.NodeId, raft.Members, raft.Recovery) = ("n1", [.. _members], recovery),
            ["a", "elsewhere"]));

        Assert.True(await service.HasAsync("a", "key"));
        await RequireNewHistoryAsync(service, "elsewhere");
    }

    [Fact]
    public async Task An_abandoned_group_whose_recovery_has_expired_waits_for_another_one()
    {
        var former = await ClusterWithAsync(recovery: null);
        Task<JournalService> StartAsync(int minutesAgo) => JournalService.StartAsync(akka => JournalService.AddGroups(
            akka.WithSqliteJournal(_root.File("n1")),
            raft => (raft.NodeId, raft.Members, raft.Recovery) =
                ("n1", [.. _members], JournalService.Recovery("rescue", [former], minutesAgo) with { Abandoned = [new("gone")] }),
            ["a", "gone"]));

        await using (var late = await StartAsync(minutesAgo: 61))
        {
            var group = await late.GroupAsync("gone");
            await Eventually.TrueAsync(async () =>
                await Record.ExceptionAsync(() => group.GetStatusAsync(JournalService.Patience)) is NodeDownException down
                && down.Message.Contains("recover the service again", StringComparison.Ordinal));
        }

        await using var service = await StartAsync(minutesAgo: 0);
        await RequireNewHistoryAsync(service, "gone");
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task An_abandoned_group_that_was_created_at_run_time_begins_again_and_gets_its_other_members()
    {
        Task<JournalService> StartAsync(string node, string[] members, string kind) => JournalService.StartAsync(akka => akka
            .AddHocon("raft.join = on", HoconAddMode.Prepend)
            .WithSqliteJournal(_root.File(node))
            .WithRaftGroups(groups => groups.AddKind<KeyValueStore>(kind).Raft =
                raft => (raft.NodeId, raft.Members) = (node, [.. members])));
        var members = JournalService.Members(2);
        GroupId tenant;
        await using (var n1 = await StartAsync("n1", members[..1], JournalService.Kind))
        {
            tenant = await n1.Groups.EnsureAsync("tenant", JournalService.Kind);
            await n1.PutAsync("tenant", "key");
            await using var unable = await StartAsync("n2", members, kind: "other");
            await unable.UntilAsync(RaftGroups.SystemGroup, status => status.Members.Count == 2 && !status.IsChangingMembers);
        }

        Directory.Delete(_root.File("n1"), recursive: true);
        string[] recover = ["recover", "--data", _root.File("n2"), "--members", "n1,n2", "--yes"];
        await CommandLine.ExpectAsync(ExitCode.Failed, recover);
        await CommandLine.ExpectAsync(ExitCode.Done, [.. recover, "--abandon", tenant.Value]);
        await using var n2 = await StartAsync("n2", members, JournalService.Kind);
        await RequireNewHistoryAsync(n2, "tenant");
        await using var blank = await StartAsync("n1", members, JournalService.Kind);

        await blank.UntilAsync("tenant", status => status.Members.Count == 2);
        Assert.False(await blank.HasAsync("tenant", "key"));
    }

    [Fact]
    public async Task A_recovery_without_a_date_or_with_the_time_of_each_start_is_refused()
    {
        var recovery = JournalService.Recovery("new", [new("former")]);
        foreach (var date in new[] { null, recovery.DecidedAt + TimeSpan.FromTicks(1_234_567) })
        {
            var refused = await Assert.ThrowsAsync<RaftConfigurationException>(
                () => StartAsync("n1", recovery with { DecidedAt = date }));

            Assert.Contains("DecidedAt", refused.Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("a-name-that-leaves-no-room-for-the-drawn-number-x", "at most 48")]
    [InlineData("rescue", "a new id")]
    public async Task A_recovery_whose_name_is_too_long_or_was_used_before_is_refused(string name, string why)
    {
        var recovery = JournalService.Recovery(name, [RecoveryIds.Of(new("rescue"), 1)]);

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync("n1", recovery));

        Assert.Contains(why, refused.Message, StringComparison.Ordinal);
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData("")]
    [InlineData("decided 2020-01-01T00:00:00Z\n")]
    public async Task An_old_file_is_not_carried_out_and_hides_no_later_option(string date)
    {
        var former = await ClusterWithAsync(recovery: null);
        await File.WriteAllTextAsync(_root.File("n1/recovery"), $"cluster old\nnode n1\nothers\nformer {former}\n{date}");

        Assert.Equal(former, await ClusterWithAsync(recovery: null));
        var later = await ClusterWithAsync(JournalService.Recovery("later", [former]));
        Assert.StartsWith("later.r", later.Value, StringComparison.Ordinal);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task An_older_copy_of_the_folder_does_not_recover_again_while_the_new_cluster_runs()
    {
        var former = await RecoverAndRollBackAsync();
        await using var n2 = await StartAsync("n2", recovery: null);

        await using var older = await StartAsync("n1", recovery: null, listens: "60s");

        Assert.Equal(former, await older.ClusterOfAsync("a"));
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task An_older_copy_that_has_recovered_again_alone_stops_when_it_meets_a_member_of_the_first_recovery()
    {
        await RecoverAndRollBackAsync();
        await using var older = await StartAsync("n1", recovery: null);

        // With a shorter journal than before, the node would learn that it has lost data.
        for (var i = 0; i < 40; i++) await older.PutAsync("a", "second");
        await using var n2 = await StartAsync("n2", recovery: null);
        await n2.ClusterOfAsync("a");

        static Task<NodeStatus> StatusAsync(JournalService node) =>
            node.Groups.GetGroup("a").GetStatusAsync(JournalService.Patience);
        await Eventually.TrueAsync(async () =>
            await Record.ExceptionAsync(() => StatusAsync(older)) is not null || (await StatusAsync(n2)).LeaderId is not null);
        Assert.Null((await StatusAsync(n2)).LeaderId);
        var down = await Assert.ThrowsAsync<NodeDownException>(() => StatusAsync(older));
        Assert.Contains("carried out twice", down.Message, StringComparison.Ordinal);
    }

    private static async Task RequireNewHistoryAsync(JournalService service, string group)
    {
        await service.PutAsync(group, "new");
        var status = await service.Groups.GetGroup(group).GetStatusAsync(JournalService.Patience);
        Assert.InRange(status.CommitIndex.Value, 100_000_000_000_000, 1L << 53);
    }

    /// <summary>Recovers n1, lets n2 join, stops both, and puts back the folder that n1 had before.</summary>
    /// <returns>The cluster before the recovery.</returns>
    private async Task<ClusterId> RecoverAndRollBackAsync()
    {
        _members = JournalService.Members(2);
        ClusterId former;
        await using (JournalService n1 = await StartAsync("n1", recovery: null), lost = await StartAsync("n2", recovery: null))
        {
            await n1.PutAsync("a", "key");
            former = await n1.ClusterOfAsync("a");
        }

        Directory.Delete(_root.File("n2"), recursive: true);
        await CommandLine.ExpectAsync(ExitCode.Done, ["recover", "--data", _root.File("n1"), "--members", "n1,n2", "--yes"]);
        Journals.CopyAsKilled(_root.File("n1"), _root.File("copy"));
        await using (JournalService n2 = await StartAsync("n2", recovery: null), n1 = await StartAsync("n1", recovery: null))
        {
            await n2.UntilAsync("a", status => status.Members.Count == 2);
            await n1.PutAsync("a", "first");
        }

        Directory.Delete(_root.File("n1"), recursive: true);
        Directory.Move(_root.File("copy"), _root.File("n1"));
        return former;
    }

    private async Task<ClusterId> ClusterWithAsync(ClusterRecovery? recovery)
    {
        await using var service = await StartAsync("n1", recovery);
        await service.PutAsync("a", "key");
        return await service.ClusterOfAsync("a");
    }

    private Task<JournalService> StartAsync(string node, ClusterRecovery? recovery, string listens = "0s") =>
        JournalService.StartAsync(akka => akka
            .AddHocon($"raft.bootstrap-delay = {listens}", HoconAddMode.Prepend)
            .WithSqliteJournal(_root.File(node))
            .WithRaft<KeyValueStore>("a", raft => (raft.NodeId, raft.Members, raft.Recovery) = (node, [.. _members], recovery)));
}
