using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Joining;
using Xunit;

namespace Raft.Programs.Tests.Joining;

/// <summary>Which of the discovered processes forms the Akka cluster. Each digit is a process; this one is 2.</summary>
public sealed class FoundingTests
{
    private const int Late = Founding.TimeoutTicks;

    [Theory]
    [InlineData("2", "", 0)]
    [InlineData("234", "34", 0)]
    [InlineData("234", "3", Late)]
    [InlineData("123", "3", Late)]
    public void The_lowest_of_those_that_answer_forms_it(string listed, string answering, int tick) =>
        Assert.True(After(listed, answering, tick).IsFounder(tick));

    [Theory]
    [InlineData("123", "13", Late)]
    [InlineData("234", "3", Late - 1)]
    [InlineData("234", "", 100 * Late)]
    [InlineData("34", "34", Late)]
    [InlineData("", "", Late)]
    public void A_process_waits_for_a_lower_one_for_answers_and_until_it_is_listed(string listed, string answering, int tick) =>
        Assert.False(After(listed, answering, tick).IsFounder(tick));

    [Fact]
    public void A_lower_process_that_has_stopped_answering_is_passed_over()
    {
        var founding = After("123", "1", 0);

        founding.OnAnswer(At('3'), Late);

        Assert.True(founding.IsFounder(Late));
    }

    [Fact]
    public void A_process_that_is_listed_later_gets_its_own_time_to_answer()
    {
        var founding = After("23", "3", Late);

        founding.OnListed([.. "234".Select(At)], Late);

        Assert.False(founding.IsFounder(Late + 1));
    }

    private static Founding After(string listed, string answering, int tick)
    {
        var founding = new Founding(At('2'));
        founding.OnListed([.. listed.Select(At)], tick: 0);
        foreach (var process in answering) founding.OnAnswer(At(process), tick);
        return founding;
    }

    private static HostPort At(char digit) => new($"10.0.0.{digit}", 4053);
}
