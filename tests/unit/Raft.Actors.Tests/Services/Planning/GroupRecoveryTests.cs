using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Placement;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Xunit;
using static Raft.Actors.Tests.Planning.DamagedService;

namespace Raft.Actors.Tests.Planning;

public sealed class GroupRecoveryTests : IDisposable
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");

    private readonly DamagedService _service = new();

    public void Dispose() => _service.Dispose();

    [Theory]
    [InlineData("58b46afb09f55a30", "58b46afb09f55a30")]
    [InlineData("shop.n4f1c09be72.r1f03a9c47be210", "shop")]
    [InlineData("shop.n4f1c09be72.r1f03a9c47be210", "shop.n4f1c09be72")]
    [InlineData("a-name-that-is-too-long-to-be-a-part-of-the-next-id", "a-name-that-is-too-long-to-be-a-part-of-the-next-id")]
    public void Clients_follow_recoveries_forwards_and_never_to_another_cluster(string first, string configured)
    {
        var (second, client) = (new ClusterId(first).SuccessorAt(N1), new OwnCluster(new(configured)));
        var third = second.SuccessorAt(N2);

        ClusterId[] heard =
            [new(first), third, second, second.SuccessorAt(N1), Old.SuccessorAt(N1).SuccessorAt(N1).SuccessorAt(N1)];
        foreach (var cluster in heard) client.Learn(cluster);

        Assert.Equal(third, client.Id);
        Assert.True(NameRule.IsValid(third.Value) && new ClusterId(configured).Covers(third));
    }

    [Fact]
    public async Task The_plan_names_the_replica_with_the_newest_term_and_changes_nothing()
    {
        _service.Put(Replica("n2", voters: 5, term: 2, index: 7));

        var group = Assert.Single((await PlanAsync()).Groups);

        Assert.Equal(("g", N2, 2, 7), (group.Group, group.Survivor, group.LastTerm.Value, group.LastIndex.Value));
        Assert.Equal(Old, _service.Placement.ClusterId());
    }

    [Fact]
    public async Task A_process_that_has_not_read_the_catalogue_makes_no_plan()
    {
        var unread = new CatalogFollower(_service, Settings, _service, NoLogger.Instance, _ => { });
        var placement = new RaftPlacement(new PlannerContext(_service, Settings, unread, NoLogger.Instance));

        await Assert.ThrowsAsync<NoAnswerException>(() => placement.PlanRecoveryAsync([new("n3"), new("n4"), new("n5")]));
    }

    [Fact]
    public async Task A_group_with_a_majority_is_left_alone()
    {
        var plan = await PlanAsync();
        _service.Put(Replica("n1", voters: 3));

        await RecoverAsync(plan);

        Assert.Empty((await PlanAsync()).Groups);
        Assert.Equal(Old, _service.Placement.ClusterId());
    }

    [Fact]
    public void Neither_half_of_a_joint_majority_nor_a_replica_that_has_lost_data_can_elect()
    {
        var (first, second) = (Replica("n1", voters: 3), Replica("n2", voters: 3));
        var joint = first with { Members = [.. first.Members, new(new("n4"), "") { Phase = MemberPhase.Joining }] };

        Assert.False(RecoveryChoice.Of(null, Old, [joint, second])!.HasMajority);
        Assert.False(RecoveryChoice.Of(null, Old, [first, second with { AwaitsReadmission = true }])!.HasMajority);
    }

    [Fact]
    public async Task A_recovery_waits_for_the_newest_log_to_borrow_a_state()
    {
        _service.Put(Replica("n2", voters: 5, index: 12) with { HasLostState = true });
        await IsRefusedAsync("n2 has the newest log of group g, and is getting the state");
    }

    [Fact]
    public async Task The_plan_names_a_newer_log_that_no_state_continues()
    {
        _service.Put(Replica("n2", voters: 5, index: 30) with { HasLostState = true, FirstLogIndex = new(20) });

        var group = Assert.Single((await PlanAsync()).Groups);

        Assert.Equal((N1, 10, N2), (group.Survivor, group.LastIndex.Value, group.NewerLogAt));
    }

    [Fact]
    public void A_recovery_of_the_system_group_supersedes_one_whose_survivor_is_lost_too()
    {
        var earlier = Old.SuccessorAt(N2);

        var choice = RecoveryChoice.Of(null, Old, [Replica("n1", voters: 5) with { Successor = earlier }]);

        Assert.True(choice!.Cluster.Supersedes(earlier));
    }

    [Fact]
    public async Task A_process_with_a_leader_of_its_own_joins_the_recovered_side_once_it_is_told()
    {
        var later = Old.SuccessorAt(N2);
        _service.Put(Leader("n1", Old) with { GroupId = Settings.Group });
        _service.Put(Leader("n2", later) with { GroupId = Settings.Group });
        var recovery = new SystemGroupRecovery(await _service.ReadCatalogAsync());
        _service.HasEnded = false;
        await recovery.RunAsync();
        Assert.Empty(_service.Steps);

        recovery.OnNews(new ClusterRecovers(later, ["n2=localhost:1"]));
        _service.HasEnded = false;
        await recovery.RunAsync();

        Assert.Equal(["rejoin"], _service.Steps);
    }

    [Fact]
    public async Task A_process_that_answers_is_not_lost() => await IsRefusedAsync("n2 is named as lost", "n2,n3,n4,n5");

    [Fact]
    public async Task A_silent_replica_must_be_named_as_lost() => await IsRefusedAsync("its replica on n5", "n3,n4");

    [Fact]
    public async Task Nothing_is_recovered_among_mixed_releases()
    {
        _service.IsOfEarlierRelease = true;
        await IsRefusedAsync("earlier release");
    }

    [Fact]
    public async Task A_group_whose_leader_reaches_the_lost_processes_is_not_recovered()
    {
        _service.Put(Replica("n2", voters: 5) with { Role = RaftRole.Leader });
        await IsRefusedAsync("n2 still leads");
    }

    [Fact]
    public async Task A_group_is_not_recovered_while_a_replica_hears_a_leader_that_is_named_as_lost()
    {
        _service.Put(Replica("n2", voters: 5) with { LeaderId = new NodeId("n4") });
        await IsRefusedAsync("n4 is named as lost, but n2 still follows it. Stop it, and try again.");
    }

    [Fact]
    public async Task A_group_without_a_replica_is_reported()
    {
        _service.Place(Old, "n3", "n4", "n5");
        foreach (var node in new[] { N1, N2 }) _service.Put(Group, new NodeDown(node, "it has no replica", IsHalted: false));

        Assert.True(await PlanAsync() is { Groups: [], WithoutReplica: ["g"] });
    }

    [Fact]
    public async Task A_repeated_or_simultaneous_recovery_records_one_cluster()
    {
        var (plan, before) = (await PlanAsync(), _service.Placement);
        await Assert.ThrowsAsync<NoAnswerException>(() => RecoverAsync(plan));
        var recorded = _service.Placement;

        await Assert.ThrowsAsync<NoAnswerException>(() => RecoverAsync(plan));
        _service.Outdated = before;
        await Assert.ThrowsAsync<NoAnswerException>(() => RecoverAsync(plan));
        _service.Put(Replica("n2", voters: 5, term: 2));
        await Assert.ThrowsAsync<GroupRefusedException>(async () => await RecoverAsync(await PlanAsync()));

        Assert.Same(recorded, _service.Placement);
        Assert.Equal(("n1", Old.SuccessorAt(N1)), (recorded.Voters.Single(), recorded.ClusterId()));
    }

    [Fact]
    public async Task A_plan_whose_survivor_is_no_longer_the_best_is_refused()
    {
        var plan = await PlanAsync();
        _service.Put(Replica("n2", voters: 5, term: 2));

        await Assert.ThrowsAsync<GroupRefusedException>(() => RecoverAsync(plan));

        Assert.Equal(Old, _service.Placement.ClusterId());
    }

    [Fact]
    public async Task A_recovery_whose_survivor_is_lost_is_superseded_by_the_next()
    {
        var first = Old.SuccessorAt(new("n3"));
        _service.Place(first, "n3");

        Assert.True(Assert.Single((await PlanAsync()).Groups).Choice.Cluster.Supersedes(first));
    }

    [Fact]
    public void The_planner_ignores_the_leader_of_a_superseded_cluster()
    {
        _service.Place(Old.SuccessorAt(N1), "n1");

        Assert.Equal(new MoveStep(), MoveStep.Next(_service.Placement, Leader("n4", Old), replicas: 3, givesUp: false));
    }

    [Fact]
    public async Task The_survivor_restarts_with_the_recovery()
    {
        _service.Place(Old.SuccessorAt(N1), "n1");

        Assert.Equal(["start", "stop", "recover"], await ReconcileAsync());
    }

    [Fact]
    public async Task The_floors_of_a_plan_reach_the_survivor_even_if_the_recovery_was_recorded_without_them()
    {
        var plan = await PlanAsync();
        await Assert.ThrowsAsync<NoAnswerException>(() => RecoverAsync(plan));
        (plan.IndexFloor, plan.TermFloor) = (7, 8);
        await Assert.ThrowsAsync<NoAnswerException>(() => RecoverAsync(plan));

        await ReconcileAsync();

        Assert.Equal((7, 8), (_service.Recovery!.IndexFloor, _service.Recovery.TermFloor));
    }

    [Theory]
    [InlineData("old", "n1", "g", true)]
    [InlineData("earlier", "n1", "g", false)]
    [InlineData("old", "n2", "g", false)]
    [InlineData("old", "n1", "other", false)]
    public async Task An_abandoned_group_begins_empty_on_the_node_and_in_the_cluster_of_its_recovery(
        string cluster, string node, string abandoned, bool begins)
    {
        _service.VoidPlacements();

        await ReconcileAsync(new ClusterRecovery(new(cluster), []) { Node = new(node), Abandoned = [new(abandoned)] });

        Assert.Equal(begins, _service.Recovery is { BeginsEmpty: true });
    }

    [Fact]
    public async Task An_abandoned_group_that_was_placed_again_does_not_begin_a_second_time()
    {
        _service.IsOutdatedWithoutPlacement = true;

        var steps = await ReconcileAsync(new ClusterRecovery(Old, []) { Node = N1, Abandoned = [Group] });

        Assert.Equal(["start"], steps);
    }

    [Fact]
    public async Task A_floor_out_of_range_changes_nothing()
    {
        var plan = await PlanAsync();
        plan.TermFloor = -1;

        await Assert.ThrowsAsync<ArgumentException>(() => RecoverAsync(plan));

        Assert.Equal(Old, _service.Placement.ClusterId());
    }

    [Fact]
    public async Task A_survivor_whose_disk_went_back_does_not_repeat_the_recovery()
    {
        _service.Place(Old.SuccessorAt(N1), "n1");
        _service.Outdated = _service.Placement;
        _service.Place(Old.SuccessorAt(N1), "n1", "n2", "n3");
        _service.Put(Leader("n2", Old.SuccessorAt(N1)));

        Assert.Equal(["start", "stop", "delete", "start"], await ReconcileAsync());
    }

    [Fact]
    public async Task An_emptied_replica_that_returning_ones_take_back_into_the_old_cluster_is_emptied_again()
    {
        _service.Place(Old.SuccessorAt(N2), "n1", "n2");
        _service.Put(Leader("n2", Old.SuccessorAt(N2)));
        _service.Relapses = 1;

        Assert.Equal(["start", "stop", "delete", "start", "stop", "delete", "start"], await ReconcileAsync());
    }

    [Fact]
    public async Task An_old_journal_stays_until_the_new_cluster_has_a_leader()
    {
        _service.Place(Old.SuccessorAt(N2), "n1", "n2");

        Assert.Equal(["start"], await ReconcileAsync());
    }

    [Fact]
    public async Task The_system_group_is_recovered_first_even_from_a_learner()
    {
        _service.Put(Replica("n2", voters: 0, term: 2) with { GroupId = Settings.Group, Members = [new(new("n3"), "")] });

        await Assert.ThrowsAsync<NoAnswerException>(async () => await RecoverAsync(await PlanAsync()));

        Assert.Equal(["ask n2"], _service.Steps.Distinct());
        Assert.Equal(Old, _service.Placement.ClusterId());
    }

    [Fact]
    public async Task A_process_recovers_the_system_group_only_as_requested()
    {
        Assert.Empty(await WatchSystemAsync(Old.SuccessorAt(N2)));
        Assert.Equal(["recover"], await WatchSystemAsync(Old.SuccessorAt(N1)));
        Assert.Equal((7, 8), (_service.Recovery!.IndexFloor, _service.Recovery.TermFloor));
    }

    [Fact]
    public async Task A_process_joins_a_recovered_system_group_instead_of_beginning_another()
    {
        var other = Leader("n2", Old.SuccessorAt(N2)) with { GroupId = Settings.Group };
        _service.Put(other with { Role = RaftRole.Follower, LeaderId = null });
        Assert.Empty(await WatchSystemAsync(Old.SuccessorAt(N1)));

        _service.Put(other);
        Assert.Equal(["rejoin"], await WatchSystemAsync(Old.SuccessorAt(N1)));
    }

    [Fact]
    public async Task A_process_that_ended_while_it_emptied_its_system_journal_empties_it_again()
    {
        _service.Put(Leader("n2", Old.SuccessorAt(N2)) with { GroupId = Settings.Group });
        _service.Put(Settings.Group, new NodeDown(N1, "the journal belongs to node n7", IsHalted: true));
        Assert.Empty(await WatchSystemAsync(Old));

        _service.Put(Settings.Group, new NodeDown(N1, $"event 1 is missing. {DamagedJournal.Remedy(N1)}", IsHalted: true));
        Assert.Equal(["rejoin"], await WatchSystemAsync(Old));
    }

    private async Task<RecoveryPlan> PlanAsync(string lost = "n3,n4,n5") =>
        await new RaftPlacement(await _service.ReadCatalogAsync())
            .PlanRecoveryAsync([.. lost.Split(',').Select(node => new NodeId(node))]);

    private async Task RecoverAsync(RecoveryPlan plan) =>
        await new RaftPlacement(await _service.ReadCatalogAsync()).RecoverAsync(plan);

    private async Task IsRefusedAsync(string why, string lost = "n3,n4,n5") => Assert.Contains(
        why, (await Assert.ThrowsAsync<GroupRefusedException>(() => PlanAsync(lost))).Message, StringComparison.Ordinal);

    private async Task<List<string>> ReconcileAsync(ClusterRecovery? recovery = null)
    {
        _service.HasEnded = false;
        await new ReplicaReconciler(_service, Settings.WithRecovery(recovery), _service, NoLogger.Instance, _ => { }).RunAsync();
        return _service.Steps;
    }

    private async Task<List<string>> WatchSystemAsync(ClusterId requested)
    {
        var recovery = new SystemGroupRecovery(await _service.ReadCatalogAsync());
        recovery.OnRequest(new RecoverSystemGroup(requested, IndexFloor: 7, TermFloor: 8));
        await recovery.RunAsync();
        return _service.Steps;
    }
}
