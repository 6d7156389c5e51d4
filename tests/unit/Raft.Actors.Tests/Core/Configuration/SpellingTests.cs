using Akka.Configuration;
using Raft.Actors.Configuration;
using Xunit;

namespace Raft.Actors.Tests.Configuration;

/// <summary>A value as people type it means what its clean form means, or is refused. It is never misread.</summary>
public sealed class SpellingTests
{
    [Theory]
    [InlineData("1 ON True yes", true)]
    [InlineData("0 OFF False No", false)]
    public void A_flag_has_all_ordinary_spellings(string spellings, bool expected) =>
        Assert.All(spellings.Split(' '), text => Assert.Equal(expected, With("join", text).IsJoinOn));

    [Theory]
    [InlineData("5m|5min|5 mins|5 Minutes|300S|300sec|300000ms|00:05:00|4m60s|4m 60s", 300)]
    [InlineData("1.5h|1h30m|1.5 hrs|01:30:00", 5400)]
    public void A_duration_has_all_ordinary_spellings(string spellings, int seconds) =>
        Assert.All(
            spellings.Split('|'),
            text => Assert.Equal(TimeSpan.FromSeconds(seconds), With("session-timeout", text).SessionTimeout));

    [Theory]
    [InlineData("8gb|8GB|8 Gb|8 gigabytes", 8_000_000_000)]
    [InlineData("1.5GiB|1.5gib|1.5G|1536Mi|1610612736", 1_610_612_736)]
    [InlineData("2kB|2KB|2000b", 2000)]
    public void A_size_has_all_ordinary_spellings(string spellings, long bytes) =>
        Assert.All(spellings.Split('|'), text => Assert.Equal(bytes, With("max-state-bytes", text).MaxStateBytes));

    [Theory]
    [InlineData("hibernate-after", "1500,5")]
    [InlineData("hibernate-after", "05:00")]
    [InlineData("max-state-bytes", "1,5GiB")]
    [InlineData("max-state-bytes", "16EiB")]
    [InlineData("max-state-bytes", "0.5")]
    [InlineData("balance-tolerance", "0,0")]
    public void An_ambiguous_value_is_refused(string key, string text) =>
        Assert.StartsWith($"raft.{key} is '{text}'", Refusal(key, text), StringComparison.Ordinal);

    [Theory]
    [InlineData("session-timeout", "3600")]
    [InlineData("journal-timeout", "30")]
    [InlineData("heartbeat-interval", "50")]
    [InlineData("idempotency-key-lifetime", "86400")]
    public void A_number_without_a_unit_is_refused(string key, string text) => Assert.Equal(
        $"raft.{key}: '{text}' lacks a unit. Write {text}ms for milliseconds, or {text}s for seconds.", Refusal(key, text));

    [Theory]
    [InlineData("60ms")]
    [InlineData("900ms")]
    public void A_node_does_not_count_as_dead_before_an_election_timeout_has_passed(string text) =>
        Assert.Contains("raft.election-timeout-max", Refusal("dead-node-timeout", text), StringComparison.Ordinal);

    [Fact]
    public void Zero_needs_no_unit() => Assert.Equal(TimeSpan.Zero, With("hibernate-after", "0").HibernateAfter);

    [Theory]
    [InlineData("raft.idempotency-retention = 1m", "raft.idempotency-retention is no longer a setting")]
    [InlineData("raft.max-session = 777", "raft.max-session is not a setting. Did you mean raft.max-sessions?")]
    [InlineData("raft.client.requestTimeout = 1s", "Did you mean raft.client.request-timeout?")]
    [InlineData("raft.groups.orders.prevote = on", "Did you mean raft.groups.orders.pre-vote?")]
    [InlineData("akka { raft.join = on }", "Move the section raft out of akka")]
    public void A_key_that_nothing_reads_is_named(string hocon, string expected) => Assert.Contains(
        expected,
        Assert.Single(UnknownKeys.In(ConfigurationFactory.ParseString(hocon).WithFallback(RaftConfig.Reference))),
        StringComparison.Ordinal);

    [Fact]
    public void Members_may_be_one_text_as_in_the_variable() =>
        Assert.Equal(2, With("members", "n1=a:1, n2=b:2").Members.Count);

    [Fact]
    public void A_section_in_the_place_of_a_name_is_refused() =>
        Assert.Throws<RaftConfigurationException>(() => TestSettings.With("raft.group { name = orders }"));

    private static RaftSettings With(string key, string text) => TestSettings.With($"raft.{key} = \"{text}\"");

    private static string Refusal(string key, string text) =>
        Assert.Throws<RaftConfigurationException>(() => With(key, text)).Message;
}
