using Raft.Actors.Doctor;
using Raft.Actors.Protocol;
using Xunit;
using static Raft.Host.Tests.Doctor.Facts;

namespace Raft.Host.Tests.Doctor;

/// <summary>What the doctor says of nodes whose journal is in a database.</summary>
public sealed class DatabaseRuleTests
{
    [Fact]
    public void A_journal_in_a_database_needs_no_room_on_the_nodes_own_disk()
    {
        var facts = OnDatabase(d => d);

        Assert.Equal(Severity.Ok, Assert.Single(DiskRule.Check(facts)).Severity);
        Expect(DatabaseRule.Check(facts), Severity.Ok, null, "PostgreSQL commits durably. A commit takes", "");
    }

    [Fact]
    public void Without_a_database_there_is_nothing_to_say() => Assert.Empty(DatabaseRule.Check(Healthy));

    [Fact]
    public void A_database_that_fails_is_told() => Expect(
        DatabaseRule.Check(OnDatabase(d => d with { Problem = "can't use PostgreSQL db:5432/raft: refused." })),
        Severity.Problem, N3, "n3 can't use PostgreSQL db:5432/raft: refused.", "Check the server");

    [Fact]
    public void A_database_that_a_power_cut_can_damage_is_told() => Expect(
        DatabaseRule.Check(OnDatabase(d => d with { JournalMode = "fsync off, synchronous_commit on" })),
        Severity.Problem, N3, "a power failure can lose acknowledged writes", "Set fsync = on");

    [Fact]
    public void A_slow_database_is_measured_against_the_timing() => Expect(
        DatabaseRule.Check(OnDatabase(d => d with { SyncMicroseconds = [300_000, 300_000, 300_000] })),
        Severity.Problem, N3, "more than half of the shortest election timeout", "Give PostgreSQL a faster disk");

    /// <summary>The healthy cluster, with the journal of n3 in a database.</summary>
    private static ClusterFacts OnDatabase(Func<DiskDiagnostics, DiskDiagnostics> change) => Healthy.Disk(N3, d => change(d with
    {
        Folder = "PostgreSQL db:5432/raft",
        FreeBytes = 0,
        TotalBytes = 0,
        JournalMode = "fsync on, synchronous_commit on",
    }));
}
