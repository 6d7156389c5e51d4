using Raft.Actors.Protocol;
using Raft.Simulation.Checks.Reads;
using Xunit;

namespace Raft.Simulation.Tests.Checks.Reads;

public sealed class ReadLeasesHoldTests
{
    private readonly CheckedRun _run = new(new ReadLeasesHold());

    public ReadLeasesHoldTests()
    {
        _run.Lead(1, term: 2);
        _run.Follow(2, term: 2, leader: 1);
        _run[2].LeaseCovers = () => new LogIndex(3);
    }

    [Fact]
    public void An_entry_may_be_committed_if_the_holder_heeds_it_or_the_lease_has_ended()
    {
        _run.Commit(1, 3);
        _run[2].LeaseCovers = () => null;
        _run.Commit(1, 4);

        Assert.Equal(1, _run.Examined);
    }

    [Fact]
    public void A_later_commit_contradicts_it() => _run.Contradicts(
        "n2 holds a read lease, and its reads heed entries up to 3", "n1 has committed entry 4", () => _run.Commit(1, 4));

    [Fact]
    public void So_does_the_leader_of_a_later_term() =>
        _run.Contradicts("n2 holds a read lease of term 2", "n3 leads term 3", () => _run.Lead(3, term: 3));
}
