using Raft.Actors.Effects;
using Xunit;

namespace Raft.Actors.Tests.Effects;

/// <summary>An effect is written as its name; "b&lt;a" is b, which names a as its predecessor.</summary>
public sealed class EffectLanesTests
{
    private EffectLanes _lanes = new(maxWindow: 3);

    [Fact]
    public void The_effects_of_a_lane_leave_in_order_up_to_the_window_and_name_their_predecessors()
    {
        Add("abcde");

        Assert.Equal("a b<a c<b", Sent());
        _lanes.Remove(IdOf('a'));
        Assert.Equal("d<c", Sent());
    }

    [Fact]
    public void An_effect_names_no_predecessor_that_is_delivered()
    {
        Add("a");
        Sent();
        _lanes.Remove(IdOf('a'));
        Add("b");

        Assert.Equal("b", Sent());
    }

    [Fact]
    public void Lanes_take_turns()
    {
        Add("ab");
        Add("xy", lane: "other");

        Assert.Equal("a x b<a y<x", Sent());
    }

    [Fact]
    public void Slow_lanes_leave_places_to_the_first_effects_of_others()
    {
        _lanes = new EffectLanes(maxWindow: 3, maxFollowers: 2);
        Add("abc");
        Assert.Equal("a b<a c<b", Sent());

        Add("klm", lane: "also slow");
        Add("x", lane: "quick");

        Assert.Equal("k x", Sent());
    }

    [Fact]
    public void A_lane_that_came_first_gives_up_places_until_it_has_an_equal_share()
    {
        _lanes = new EffectLanes(maxWindow: 5, maxFollowers: 4);
        Add("abcdefgh");
        Sent();
        Add("uvwxyz", lane: "other");
        Assert.Equal("u", Sent());

        foreach (var name in "uab") _lanes.Remove(IdOf(name));
        Assert.Equal("v f<e w<v", Sent());
        _lanes.Remove(IdOf('c'));
        Assert.Equal("", Sent());
        _lanes.Remove(IdOf('v'));

        Assert.Equal("x<w y<x", Sent());
    }

    [Fact]
    public void Only_the_failure_of_the_first_effect_counts_and_it_holds_up_only_its_lane()
    {
        Add("abc");
        Sent();

        Assert.Equal([false, true, true], "abc".Select(name => _lanes.TakeBack(IdOf(name))));
        Add("d");
        Add("x", lane: "other");
        Assert.Equal("x", Sent());
    }

    [Fact]
    public void After_a_failure_each_success_lets_one_more_effect_follow()
    {
        Add("abcdef");
        Sent();
        foreach (var name in "abc") _lanes.TakeBack(IdOf(name));

        _lanes.Remove(IdOf('a'));
        Assert.Equal("b c<b", Sent());
        _lanes.Remove(IdOf('b'));
        Assert.Equal("d<c e<d", Sent());
    }

    [Fact]
    public void An_effect_that_came_too_early_follows_its_predecessor_as_a_repetition()
    {
        Add("ab");
        Sent();

        _lanes.TakeBack(IdOf('b'));
        Assert.Null(_lanes.Next());
        _lanes.Remove(IdOf('a'));

        Assert.True(_lanes.Next() is { IsRepeated: true, After: null });
    }

    [Fact]
    public void Nothing_follows_a_barrier_until_it_is_delivered()
    {
        Add("a", isBarrier: true);
        Add("bc");

        Assert.Equal("a", Sent());
        _lanes.Remove(IdOf('a'));
        Assert.Equal("b c<b", Sent());
    }

    [Fact]
    public void A_former_leader_has_no_lanes()
    {
        Add("ab");

        _lanes.Clear();

        Assert.Equal(("", false), (Sent(), _lanes.TakeBack(IdOf('b'))));
    }

    private static Guid IdOf(char name) => new(name, 0, 0, new byte[8]);

    private static char NameOf(Guid id) => (char)id.ToByteArray()[0];

    private void Add(string names, string lane = "lane", bool isBarrier = false)
    {
        foreach (var name in names) _lanes.Add(new Effect(IdOf(name), TimeSpan.Zero, default), new EffectLane(lane, isBarrier));
    }

    private string Sent()
    {
        var sent = new List<string>();
        while (_lanes.Next() is { } next)
            sent.Add(next.After is { } after ? $"{NameOf(next.Id)}<{NameOf(after.Id)}" : $"{NameOf(next.Id)}");
        return string.Join(' ', sent);
    }
}
