using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.Sql;
using Raft.Host.Hosting;
using Xunit;

namespace Raft.Host.Tests.Storage;

public sealed class JournalMoveTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private JournalMove Move => new(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_replica_that_awaits_readmission_in_PostgreSQL_may_return_to_SQLite()
    {
        OpenSqlite().Dispose();
        Move.Begin(isFirstStart: true);
        Write(typeof(JournalBegun), typeof(ReadmissionSought), typeof(TermStarted), typeof(EntriesAppended));
        Move.Begin(isFirstStart: false);

        using var returned = OpenSqlite();

        Assert.Null(returned.Loss());
    }

    [Theory]
    [InlineData(typeof(Readmitted))]
    [InlineData(typeof(ClusterFormed))]
    [InlineData(typeof(ClusterRecovered))]
    public void A_member_in_PostgreSQL_is_refused_its_SQLite_journal_even_without_the_marks_of_the_database(Type membership)
    {
        OpenSqlite().Dispose();
        Move.Begin(isFirstStart: true);
        Write(membership);
        Move.Begin(isFirstStart: true);

        var refused = Assert.Throws<UnusableJournalException>(OpenSqlite);

        Assert.Contains("is in PostgreSQL", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_move_that_an_earlier_release_began_counts_as_done()
    {
        Move.Begin(isFirstStart: false);

        Assert.Throws<UnusableJournalException>(OpenSqlite);
    }

    private INodeJournal OpenSqlite() => ProgramJournals.Sqlite.Open(_folder.Path, new NodeId("n1"), wasThere: false);

    private void Write(params Type[] events)
    {
        foreach (var manifest in RaftCodec.ManifestsOf(events))
            Move.BeforeWrite(new JournalRow("raft/default/n1", 1, Created: 1, [], Tags: "", manifest, RaftSerializer.Id));
    }
}
