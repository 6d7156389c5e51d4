using Raft.Actors.Effects;
using Raft.Actors.GroupStates;
using Xunit;

namespace Raft.Actors.Tests.Effects;

/// <summary>A window of four effects for each lane over a real outbox. The first byte of an effect names its lane.</summary>
public sealed class EffectWindowTests
{
    private const int MaxInLane = 4;
    private const int MaxInMemory = 16 * MaxInLane;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(30);

    private readonly Outbox _outbox = new();
    private readonly EffectLanes _lanes = new(maxWindow: 1);
    private readonly EffectRetries _retries = new(Pause, Pause, Pause);
    private readonly EffectWindow _window;
    private int _added;
    private int _read;

    public EffectWindowTests() => _window = new EffectWindow(_lanes, _retries, MaxInLane, Pause);

    [Fact]
    public void A_backlog_stays_in_the_outbox_is_read_once_and_holds_up_no_other_lane()
    {
        Add([.. Enumerable.Repeat(1, 1000), 2]);

        for (var look = 0; look < 3; look++) Read(TimeSpan.Zero);

        Assert.Equal((MaxInLane, 1, 1001), (_lanes.CountOf("1"), _lanes.CountOf("2"), _read));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_effect_leaves_once_and_in_the_order_of_its_lane(int seed)
    {
        var random = new Random(seed);
        int[] Lanes(int count) => [.. Enumerable.Range(0, count).Select(_ => random.Next(1 + random.Next(40)))];
        List<Effect> added = [.. Add(Lanes(500))];
        var sent = new List<Effect>();

        for (Read(TimeSpan.Zero); _lanes.Next() is { } effect; Read(TimeSpan.Zero))
        {
            sent.Add(effect);
            if (added.Count < 2000) added.AddRange(Add(Lanes(random.Next(3))));
            _outbox.Remove(effect.Id);
            _lanes.Remove(effect.Id);
            _window.OnRemoved(LaneOf(effect)!.Value.Name);
        }

        Assert.Equal(
            added.OrderBy(effect => effect.Payload.Span[0]).Select(effect => effect.Id),
            sent.OrderBy(effect => effect.Payload.Span[0]).Select(effect => effect.Id));
    }

    [Fact]
    public void Failed_effects_beyond_the_limit_are_set_aside_until_the_longest_pause_has_passed()
    {
        Add([.. Enumerable.Range(0, 100)]);
        Read(TimeSpan.Zero);
        while (_lanes.Next() is { } effect)
        {
            _lanes.TakeBack(effect.Id);
            if (_window.TrySetAside(effect, TimeSpan.Zero) is null) _retries.OnFailed(effect, "no", false, TimeSpan.Zero);
        }

        Assert.Equal((MaxInMemory, MaxInMemory), (_retries.Count, _lanes.Count));
        Assert.Equal((false, true), (_window.IsBehind(Pause / 2), _window.IsBehind(Pause)));
        Read(Pause);
        Assert.Equal(100, _lanes.Count);
        Assert.True(_lanes.Next()!.IsRepeated);
    }

    private static EffectLane? LaneOf(Effect effect) => new($"{effect.Payload.Span[0]}");

    private Effect[] Add(int[] lanes)
    {
        Effect[] effects =
            [.. lanes.Select(lane => new Effect(new Guid(++_added, 0, 0, new byte[8]), default, new[] { (byte)lane }))];
        foreach (var effect in effects) _outbox.Add(effect);
        return effects;
    }

    private void Read(TimeSpan now)
    {
        EffectPage Page(EffectPosition from) => _outbox.Read(from, now, new HashSet<Guid>(), max: 100);
        do
        {
            _window.BeforeRead(now);
            if (_window.BacklogFrom is { } backlog) _window.Refill(Page(backlog), LaneOf);
            var page = Page(_window.Next);
            _window.OnRead(page.From, page.HasMore);
            _read += page.Effects.Count;
            foreach (var effect in page.Effects.Where(one => _lanes.NameOf(one.Id) is null)) _window.Take(effect, LaneOf(effect));
            if (!page.HasMore && !_window.IsBehind(now)) return;
        }
        while (true);
    }
}
