using Raft.Actors.Events;
using Raft.Actors.Postgres;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Host.Hosting;
using Xunit;

namespace Raft.Host.Tests.Storage;

public sealed class JournalMoveTests : IDisposable
{
    private const string Journal = "raft/default/n1";

    private readonly TempFolder _folder = new();
    private long _events;

    public JournalMoveTests()
    {
        OpenSqlite().Dispose();
        File.SetLastWriteTimeUtc(_folder.File("journal-state"), DateTime.UnixEpoch);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_replica_that_awaits_readmission_in_PostgreSQL_may_return_to_SQLite()
    {
        RunOnPostgres(typeof(JournalBegun), typeof(ReadmissionSought));
        RunOnPostgres(typeof(TermStarted), typeof(EntriesAppended));

        using var returned = OpenSqlite();

        Assert.Null(returned.Loss());
    }

    [Theory]
    [InlineData(typeof(Readmitted))]
    [InlineData(typeof(ClusterFormed))]
    [InlineData(typeof(ClusterRecovered))]
    public void A_member_in_PostgreSQL_is_refused_its_SQLite_journal_even_without_the_marks_of_the_database(Type membership)
    {
        RunOnPostgres(membership);
        Directory.Delete(_folder.File("postgres"), recursive: true);
        _events = 0;
        RunOnPostgres();

        AssertSqliteIsRefused();
    }

    [Fact]
    public void A_move_that_an_earlier_release_began_counts_as_done()
    {
        RunEarlierReleaseOnPostgres();
        RunOnPostgres();
        CopyResetsTheTimes();

        AssertSqliteIsRefused();
    }

    [Fact]
    public void A_move_that_an_earlier_release_continued_counts_as_done()
    {
        RunOnPostgres(typeof(JournalBegun));
        RunEarlierReleaseOnPostgres();

        AssertSqliteIsRefused();
    }

    [Theory]
    [InlineData(-2, true)]
    [InlineData(2, false)]
    public void After_a_move_by_an_earlier_release_SQLite_is_trusted_only_with_an_event_that_is_newer(int days, bool isLost)
    {
        using (var connection = new JournalFile(_folder.File("journal.db")).OpenForWriting())
            JournalFile.Query(connection, $"""
                INSERT INTO journal (created, deleted, persistence_id, sequence_number, message, identifier)
                VALUES ({DateTime.UnixEpoch.AddDays(days).Ticks}, 0, '{Journal}', 1, x'', {RaftSerializer.Id})
                """);
        RunEarlierReleaseOnPostgres();
        CopyResetsTheTimes();

        using var returned = OpenSqlite();

        Assert.Equal(isLost, returned.Join(Journal) is not null);
    }

    [Fact]
    public void The_next_start_on_PostgreSQL_records_that_an_earlier_release_continued_the_move()
    {
        RunOnPostgres(typeof(JournalBegun));
        RunEarlierReleaseOnPostgres();
        RunOnPostgres();
        CopyResetsTheTimes();

        AssertSqliteIsRefused();
    }

    [Fact]
    public void A_member_in_PostgreSQL_begins_no_SQLite_journal_after_its_old_files_were_cleared_away()
    {
        RunOnPostgres(typeof(Readmitted));
        foreach (var file in Directory.GetFiles(_folder.Path)) File.Delete(file);

        AssertSqliteIsRefused();
    }

    [Fact]
    public void A_move_is_also_finished_if_the_SQLite_file_was_deleted_halfway()
    {
        RunOnPostgres(typeof(JournalBegun));
        File.Delete(_folder.File("journal.db"));
        RunOnPostgres(typeof(Readmitted));

        AssertSqliteIsRefused();
    }

    private INodeJournal OpenSqlite() => ProgramJournals.Sqlite.Open(_folder.Path, new NodeId("n1"), wasThere: false);

    private void AssertSqliteIsRefused() => Assert.Contains(
        "is in PostgreSQL", Assert.Throws<UnusableJournalException>(OpenSqlite).Message, StringComparison.Ordinal);

    private void RunOnPostgres(params Type[] events)
    {
        using var marks = new PostgresMarks(_folder.Path);
        marks.Begin(Journal, new Dictionary<string, long> { [Journal] = _events });
        foreach (var manifest in RaftCodec.ManifestsOf(events))
            marks.BeforeWrite(new JournalRow(Journal, ++_events, Created: 1, [], Tags: "", manifest, RaftSerializer.Id));
    }

    /// <summary>Release 0.4 replaces these two files, and knows nothing of a move.</summary>
    private void RunEarlierReleaseOnPostgres()
    {
        Directory.CreateDirectory(_folder.File("postgres"));
        File.WriteAllText(_folder.File("postgres/journal-state"), "running\n");
        File.WriteAllText(_folder.File("postgres/journal-groups"), $"{Journal}\n");
        _events++;
    }

    private void CopyResetsTheTimes() =>
        File.SetLastWriteTimeUtc(_folder.File("postgres/journal-state"), DateTime.UnixEpoch.AddDays(-1));
}
