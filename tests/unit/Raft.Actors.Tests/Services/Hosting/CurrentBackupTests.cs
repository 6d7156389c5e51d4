using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Hosting;

/// <summary>A current backup has every acknowledged command, or there is none.</summary>
public sealed class CurrentBackupTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(200);
    private static readonly NodeId N1 = new("n1");
    private static readonly LogPoint Last = OneLeader.Last;

    [Fact]
    public async Task A_leader_that_is_cut_off_and_does_not_step_down_gives_only_a_stale_backup()
    {
        string[] members = [$"n1=127.0.0.1:{TestHost.FreePort()}", $"n2=127.0.0.1:{TestHost.FreePort()}"];
        using var first = Service("n1", members);
        using var second = Service("n2", members);
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        var client = first.Services.GetRequiredService<RaftGroups>().GetClient();
        var applied = await client.ProposeAsync(TextMachine.Bytes("a"));
        var leads = (await GroupOf(first).GetMembersAsync(TestHost.Patience)).NodeId == N1;
        var (leader, follower) = leads ? (first, second) : (second, first);
        var current = await GroupOf(follower).OpenCurrentBackupAsync(TestHost.Patience);
        Assert.True(current.Index >= applied.Index);

        var group = GroupOf(leader);
        await group.TakeSnapshotAsync(TestHost.Patience);
        await GroupOf(follower).Node.GracefulStop(TestHost.Patience);

        await Assert.ThrowsAnyAsync<RaftGroupException>(() => group.OpenCurrentBackupAsync(Moment));
        Assert.Equal(RaftRole.Leader, (await group.GetStatusAsync(TestHost.Patience)).Role);
        Assert.True((await group.OpenBackupAsync(TestHost.Patience)).Index >= applied.Index);
    }

    /// <summary>Statuses prove less than a round: a member that has lost its journal reports an old term, too.</summary>
    [Fact]
    public async Task A_leader_confirms_nothing_by_its_status_alone()
    {
        await using var deposed = new OneLeader(id => new NotLeader(id));

        await Assert.ThrowsAnyAsync<RaftGroupException>(() => deposed.Gateway.OpenCurrentBackupAsync(Moment));
    }

    [Fact]
    public async Task A_node_gives_no_backup_before_it_has_reached_the_read_index()
    {
        await using var behind = new OneLeader(id => new QueryAnswered(id, Last.Index.Next(), default));

        var refused = await Assert.ThrowsAsync<SnapshotRefusedException>(
            () => new CurrentBackup(behind.Gateway, TestHost.Patience, TimeSpan.Zero).OpenAsync(N1, CancellationToken.None));

        Assert.StartsWith("n1 has the state up to index 7, and the leader up to 8.", refused.Message, StringComparison.Ordinal);
    }

    private static RaftGroup GroupOf(IHost host) => host.Services.GetRequiredService<RaftGroups>().GetGroup();

    private static IHost Service(string node, string[] members) => TestHost.Build(akka => akka.WithRaft<TextMachine>(
        "orders",
        options =>
        {
            (options.NodeId, options.Members, options.AllowInMemoryJournal) = (node, members, true);
            options.CheckQuorum = false;
            options.Client.RequestTimeout = TestHost.Patience;
        }));
}
