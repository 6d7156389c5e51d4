using Raft.Actors.Catalog;
using Raft.Actors.Membership;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Planning;

/// <summary>What the catalogue and a group's leader accept of a planner that has been replaced since it looked.</summary>
public sealed class PlacementRulesTests
{
    private static readonly GroupPlacement Placed = new(["a", "b", "c"], Version: 7);
    private static readonly CatalogEntry Entry = new("g", "kind", 1, [], ["a", "b", "c", "former"]) { Placement = Placed };

    private static readonly PlacementTable Table = new(
        "cluster", 1, [new("a", "", ""), new("d", "", ""), new("former", "", ""), new("drained", "", "") { IsDrained = true }],
            []);

    [Theory]
    [InlineData(7, "d", null)]
    [InlineData(6, "d", "The placement of group g has changed meanwhile.")]
    [InlineData(7, "former", "former has yet to delete its former journal of group g.")]
    [InlineData(7, "drained", "drained takes no replicas now; try again.")]
    [InlineData(7, "unknown", "unknown takes no replicas now; try again.")]
    public void A_move_begins_only_from_the_current_placement_and_to_a_process_that_stays(long version, string to, string? why) =>
        Assert.Equal(why, PlacementRules.WhyNot(Table, Entry, Placed with { Version = version, Move = new("g", "a", to, "") }));

    [Fact]
    public void A_drain_that_leaves_too_few_is_refused_once_the_log_has_turned_the_check_on()
    {
        static (PlacementTable? Next, string? Refused) Drain(PlacementTable table, string node, int needed = 2) =>
            PlacementRules.Change(table, new() { Drain = new(node, IsDrained: true) { Needed = needed } }, [], index: 9);
        var first = Drain(Checked, "a").Next!;

        Assert.StartsWith("d was not drained: a group needs 2 processes, and 1 would be left.", Drain(first, "d").Refused);
        Assert.Null(Drain(first, "a", needed: 3).Refused);
        Assert.Null(Drain(first, "d", needed: 0).Refused);
        Assert.Null(Drain(Drain(Table, "a").Next!, "d").Refused);
    }

    [Fact]
    public void The_check_of_drains_is_turned_on_once() => Assert.Null(PlacementRules.TurnOnDrainCheck(Checked, [true]));

    [Theory]
    [InlineData(false)]
    [InlineData(null)]
    public void The_check_of_drains_waits_for_a_member_that_may_not_have_it(bool? reported) =>
        Assert.Null(PlacementRules.TurnOnDrainCheck(Table, [true, reported]));

    [Fact]
    public void A_process_is_forgotten_only_without_replicas_and_its_news_do_not_end_its_drain()
    {
        (PlacementTable? Next, string? Refused) After(PlacementCommand command) =>
            PlacementRules.Change(Table, command, [Entry], 9);

        Assert.Equal("a still has replicas.", After(new() { Forget = "a" }).Refused);
        Assert.Null(After(new() { Forget = "former" }).Next!.Find("former"));
        Assert.True(After(new() { Process = new("drained", "zone", "") }).Next!.Find("drained")!.IsDrained);
    }

    [Fact]
    public void A_note_replaces_only_the_one_that_its_writer_has_read()
    {
        var write = new PlacementCommand { Note = new StoredNote("set", Version: 0, new byte[1]) };
        var written = PlacementRules.Change(Table, write, [], index: 9).Next!;

        Assert.Equal(9, written.Notes.Single().Version);
        Assert.Null(PlacementRules.Change(written, write, [], index: 10).Next);
    }

    [Fact]
    public void A_leader_refuses_a_removal_that_was_planned_for_other_voters()
    {
        NodeId[] voters = [new("a"), new("b"), new("c"), new("d")];
        var late = MembersChange.Remove(voters[0]) with { IfVoters = MembersChange.NamesOf(voters) };

        Assert.NotNull(MembersPlan.Begin(ClusterConfiguration.First(voters, []), late, nonMember: null).Next);
        Assert.Null(MembersPlan.Begin(ClusterConfiguration.First(voters[..3], []), late, nonMember: null).Next);
    }

    [Theory]
    [InlineData(9, 100, true)]
    [InlineData(10, 100, false)]
    [InlineData(10, 1000, false)]
    [InlineData(0, 0, false)]
    public void A_process_is_full_with_less_than_a_tenth_and_less_than_10_GiB_free(long free, long total, bool isFull) =>
        Assert.Equal(isFull, NodeCapacity.IsShort(free << 30, total << 30, minFree: 0.1));

    private static PlacementTable Checked =>
        PlacementRules.Change(Table, PlacementRules.TurnOnDrainCheck(Table, [true])!, [], index: 8).Next!;
}
