using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>A <c>ReadAsync</c> of a query that asks other actors.</summary>
public sealed class ReadingTests : WorkerTests
{
    public ReadingTests() => Now(Get("a").AskAsync(new Add(7)));

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void It_fails_if_the_query_reaches_its_actor_again(bool readsThere, bool readsBack) => Assert.Contains(
        "asks Worker/a within a ReadAsync",
        Thrown<ActorFailedException>(Get("a").ReadAsync(Through("b", readsThere, Through("a", readsBack, Count())))),
        StringComparison.Ordinal);

    [Fact]
    public void It_may_ask_any_other_actor() =>
        Assert.Equal("7", Now(Get("c").ReadAsync(Through("b", reads: false, Through("a", reads: true, Count())))).Answer);

    [Fact]
    public void A_plain_query_may_reach_its_actor_again() =>
        Assert.Equal("7", Now(Get("a").AskAsync(Through("b", reads: false, Through("a", reads: false, Count())))));

    [Fact]
    public void Bytes_that_are_no_query_are_refused_as_such() =>
        Fails.With<FormatException>("not a query of actors", () => Node.QueryAsync(new byte[] { 0xff }));

    private Look Count() => new(Script((state, _) => Task.FromResult($"{state.Count}")));

    private Look Through(string name, bool reads, Look next) => new(Script(async (_, own) =>
        reads ? (await own.Get<Worker>(name).ReadAsync(next)).Answer : await own.Get<Worker>(name).AskAsync(next)));
}
