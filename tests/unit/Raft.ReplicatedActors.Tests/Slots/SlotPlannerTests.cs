using System.IO.Hashing;
using System.Text;
using Raft.Actors.Placement;
using Raft.Actors.Planning;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Slots;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Slots;

/// <summary>Which slot a name has, and which slots move.</summary>
public sealed class SlotPlannerTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(256)]
    public void The_first_owner_of_a_slot_is_where_earlier_releases_have_stored_the_actor(int groups) => Assert.All(
        Enumerable.Range(0, 100).Select(i => $"Account/{i}"),
        key => Assert.Equal(
            (int)(XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(key)) % (uint)groups), Slot.FirstOwnerOf(Slot.Of(key, groups))));

    [Theory]
    [InlineData(4, 3, 256, 4)]
    [InlineData(4, 30, 256, 30)]
    [InlineData(4, 30, 8, 8)]
    [InlineData(30, 4, 8, 30)]
    public void A_service_gets_a_group_for_each_process_and_drops_none(int groups, int processes, int max, int wanted) =>
        Assert.Equal(wanted, SlotPlanner.GroupsWanted(groups, processes, max));

    [Theory]
    [InlineData(3, 0, false, 1)]
    [InlineData(3, 100, false, 1)]
    [InlineData(3, 101, false, 2)]
    [InlineData(3, 5000, false, 8)]
    [InlineData(3, 0, true, 3)]
    [InlineData(4, 0, false, 4)]
    public void One_group_is_split_only_for_further_processes_its_size_or_its_load(
        int processes, long bytes, bool isLopsided, int wanted) => Assert.Equal(
        wanted, SlotPlanner.GroupsWanted(1, processes, maxGroups: 8, new SetLoad(3, bytes, isLopsided), splitAtBytes: 100));

    [Theory]
    [InlineData(1.0, 0.5, 100, true)]
    [InlineData(1.0, 0.6, 100, false)]
    [InlineData(0.8, 0.1, 100, false)]
    [InlineData(1.0, 0.1, 99, false)]
    public void A_load_is_lopsided_if_the_writes_keep_a_leader_busy_and_another_process_has_time(
        double leader, double other, int writes, bool isLopsided)
    {
        static ProcessFacts Busy(double processors) => new("", "", []) { BusyProcessors = processors };
        var led = new ReplicaReport("actors-0") { WritesPerSecond = writes };

        Assert.Equal(isLopsided, SetLoad.Of(3, [(led, Busy(leader))], [Busy(leader), Busy(other)]).IsLopsided);
    }

    [Theory]
    [InlineData(new[] { 6, 6 }, "")]
    [InlineData(new[] { 6, 6, 0 }, "0>2:2 1>2:2")]
    [InlineData(new[] { 10, 0, 0 }, "0>1:3 0>2:3")]
    [InlineData(new[] { 6, 6, 0, 0 }, "0>2:3 1>3:3")]
    [InlineData(new[] { 4, 4, 4, 0, 0, 0 }, "0>3:2 1>4:2 2>5:2")]
    [InlineData(new[] { 4, 6, 2, 0 }, "0>2:1 1>3:3")]
    public void Slots_are_spread_evenly_and_none_moves_twice(int[] slots, string expected)
    {
        List<string> moves = [];
        while (SlotPlanner.Next(slots) is { } move)
        {
            (slots[move.Source], slots[move.Target]) = (slots[move.Source] - move.Slots, slots[move.Target] + move.Slots);
            moves.Add($"{move.Source}>{move.Target}:{move.Slots}");
        }

        Assert.Equal(expected, string.Join(' ', moves));
    }
}
