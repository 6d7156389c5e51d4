using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Xunit;

namespace Raft.Actors.Tests.Replication;

/// <summary>A learner catches up in rounds (dissertation §4.2.1).</summary>
public sealed class CatchUpTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    private readonly CatchUp _catchUp = new(Limit, new LogIndex(100), now: TimeSpan.Zero);

    [Fact]
    public void A_learner_has_caught_up_when_a_round_was_short()
    {
        _catchUp.OnMatch(new LogIndex(99), new LogIndex(150), TimeSpan.FromSeconds(4));
        _catchUp.OnMatch(new LogIndex(100), new LogIndex(160), TimeSpan.FromSeconds(5));
        Assert.False(_catchUp.IsDone);

        _catchUp.OnMatch(new LogIndex(159), new LogIndex(165), TimeSpan.FromSeconds(5.5));
        Assert.False(_catchUp.IsDone);
        _catchUp.OnMatch(new LogIndex(160), new LogIndex(170), TimeSpan.FromSeconds(6));
        Assert.True(_catchUp.IsDone);
    }

    [Fact]
    public void A_learner_that_falls_behind_again_has_not_caught_up()
    {
        _catchUp.OnMatch(new LogIndex(100), new LogIndex(200), Limit);
        _catchUp.OnMatch(new LogIndex(200), new LogIndex(200), 3 * Limit);

        Assert.False(_catchUp.IsDone);
    }
}
