using Raft.Actors.Protocol;
using Raft.Actors.Watching;
using Raft.Simulation.Checks.Clients;
using Raft.Simulation.Workloads;
using Xunit;

namespace Raft.Simulation.Tests.Checks.Clients;

public sealed class WatchedChangesTests
{
    private readonly WatchedChanges _check = new();

    public WatchedChangesTests()
    {
        _check.OnPublished([At(3, "a"), At(3, "b", number: 2)]);
        _check.OnPublished([At(7, "a")]);
        _check.OnPublished([At(3, "a")]);
    }

    [Fact]
    public void A_watch_may_get_the_next_change_of_its_topics_or_stop_before_it()
    {
        Watch("b", after: 0, At(3, "b", number: 2));
        Watch("", after: 3, At(7, "a"));
        Watch("", after: 3, change: null, upTo: 6);
        Watch("b", after: 3, change: null, upTo: 9);

        Assert.Equal(4, _check.Examined);
    }

    [Fact]
    public void A_missed_change_contradicts_it()
    {
        Contradicts(() => Watch("", after: 0, At(7, "a")));
        Contradicts(() => Watch("a", after: 3, change: null, upTo: 7));
    }

    [Fact]
    public void A_change_that_comes_again_or_was_never_published_contradicts_it()
    {
        Contradicts(() => Watch("", after: 3, At(3, "a")));
        Contradicts(() => Watch("", after: 7, At(8, "a")));
        Contradicts(() => Watch("", after: 3, At(7, "b")));
    }

    private static void Contradicts(Action watch) => Assert.Throws<ViolationException>(watch);

    private void Watch(string prefix, long after, Change? change, long upTo = 0) => _check.OnWatched(
        "n2",
        prefix,
        new ChangePosition(new LogIndex(after)),
        change,
        change?.Position ?? new ChangePosition(new LogIndex(upTo)));

    private static Change At(long index, string topic, int number = 1) =>
        new(new ChangePosition(new LogIndex(index), number), topic, value: null);
}
