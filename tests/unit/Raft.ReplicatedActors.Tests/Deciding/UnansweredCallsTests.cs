using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Storage;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Which calls a leader does not release, during a long term.</summary>
public sealed class UnansweredCallsTests
{
    private readonly UnansweredCalls _calls;
    private TimeSpan _now = 0.99 * AnsweredCalls.Retention;

    public UnansweredCallsTests() => _calls = new(() => _now);

    [Fact]
    public void A_call_is_kept_as_long_as_its_answer_and_then_forgotten()
    {
        _calls.Add([Id(1)]);

        _now += AnsweredCalls.Retention;
        Assert.Equal((true, false), (_calls.MayContain(Id(1)), _calls.MayContain(Id(2))));
        _now += AnsweredCalls.Retention;
        Assert.False(_calls.MayContain(Id(1)));
    }

    [Fact]
    public void A_call_that_found_no_room_is_not_released_until_the_overflow_has_expired()
    {
        _calls.Add(Enumerable.Range(1, AnsweredCalls.MaxCalls).Select(Id));
        _calls.Add([Id(0)]);

        Assert.True(_calls.MayContain(Id(0)));
        _now += AnsweredCalls.Retention;
        Assert.True(_calls.MayContain(Id(0)));
        _now += AnsweredCalls.Retention;
        Assert.False(_calls.MayContain(Id(0)));
    }

    private static Guid Id(int number) => new(number, 0, 0, new byte[8]);
}
