using Raft.Actors.Doctor;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Xunit;
using static Raft.Host.Tests.Doctor.Facts;

namespace Raft.Host.Tests.Doctor;

/// <summary>What the doctor says of state stores that are unused, unusable or lost.</summary>
public sealed class StoreFindingsTests
{
    /// <summary>n1 is gone. n2 has the longer log, and has lost its state.</summary>
    private static readonly ClusterFacts Stuck = Healthy.Without(N1)
        .With(N2, s => s with { LeaderId = null, HasLostState = true })
        .With(N3, s => s with { LeaderId = null, LastLogIndex = new(500), CommitIndex = new(500), LastApplied = new(500) });

    [Fact]
    public void Stores_that_no_journal_uses_are_counted() => Expect(
        StoreRule.Check(Healthy.Diagnosed(N2, d => d with { Stores = new(null, Unused: 2, 30 << 20, "/data/a") })),
        Severity.Warning, N2, "n2 keeps 2 state stores of 30 MiB that no journal uses, such as /data/a", "the right one");

    [Fact]
    public void A_journal_that_no_node_runs_is_counted() => Expect(
        StoreRule.Check(Healthy.Diagnosed(N2, d => d with { KeptJournals = ["orders"] })),
        Severity.Warning, N2, "n2 keeps the journal of group orders", "kept-journals");

    [Fact]
    public void A_kept_journal_is_remembered_across_a_restart_until_it_is_used_again()
    {
        using var data = new TempFolder();
        new KeptJournals(data.File("kept")).Add(new GroupId("orders"));
        var restarted = new KeptJournals(data.File("kept"));

        Assert.Equal(["orders"], restarted.All);
        restarted.Remove(new GroupId("orders"));
        Assert.Empty(restarted.All);
    }

    [Fact]
    public void A_state_that_can_not_be_written_is_a_problem() => Expect(
        SnapshotRule.Check(Healthy.With(N2, s => s with { SnapshotProblem = "n2 could not write a snapshot: State.All." })),
        Severity.Problem, N2, "State.All", "Nothing is lost");

    [Fact]
    public void A_library_that_does_not_load_is_named() => Expect(
        StoreRule.Check(Healthy.Diagnosed(N3, d => d with { Stores = new("RocksDB is missing", 0, 0, "") })),
        Severity.Warning, N3, "n3 can't use state stores, because RocksDB is missing", "supported platform");

    [Fact]
    public void An_election_that_waits_for_a_lent_state_is_explained_and_needs_no_recovery()
    {
        var text = StuckElection.Explain(Stuck);

        Assert.Contains(
            "not n2, because it has lost its state; not n3, because its log is older", text, StringComparison.Ordinal);
        Assert.Contains("n3 sends its state to n2", text, StringComparison.Ordinal);
    }

    [Fact]
    public void An_election_for_which_no_state_is_new_enough_names_the_node_to_start() => Assert.Contains(
        "Start n1 with the data",
        StuckElection.Explain(Stuck.With(N2, s => s with { FirstLogIndex = new(900) })),
        StringComparison.Ordinal);

    [Fact]
    public void An_election_that_can_end_is_not_called_stuck() =>
        Assert.Null(StuckElection.Explain(Stuck.With(N2, s => s with { HasLostState = false })));
}
