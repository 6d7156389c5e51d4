using Akka.Actor;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Xunit;

namespace Raft.Host.Tests.Storage;

/// <summary>Reads of a SQLite journal run on the thread pool, and can come later than the end of their node.</summary>
public sealed class ClosedJournalTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly TempFolder _folder = new();
    private readonly ActorSystem _system = ActorSystem.Create("reader", "akka.loglevel = OFF");
    private readonly JournalFile _file;

    public ClosedJournalTests() => _file = new JournalFile(_folder.File("journal.db"));

    public void Dispose()
    {
        _system.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_read_after_the_end_is_refused_and_creates_no_file()
    {
        var monitor = Open();
        monitor.Dispose();
        var files = Directory.GetFiles(_folder.Path);

        Assert.Throws<ObjectDisposedException>(() => Reader(monitor).HighestSequenceNr("n1"));
        Assert.Throws<ObjectDisposedException>(() => Reader(monitor).Read("n1", 1, 2, 2, _ => { }));
        var disk = await monitor.Disk.MeasureAsync(CancellationToken.None);
        Assert.EndsWith("is closed.", disk.Problem, StringComparison.Ordinal);

        Assert.Equal(files, Directory.GetFiles(_folder.Path));
    }

    [Fact]
    public async Task A_read_that_is_under_way_ends_with_its_current_event_before_the_journal_closes()
    {
        await using (var journal = await JournalUnderTest.StartAsync(_folder.Path)) await journal.WriteAsync("n1", 1, "a", "b");
        using var monitor = Open();
        using var began = new SemaphoreSlim(0);
        using var mayGoOn = new SemaphoreSlim(0);
        var reading = Task.Run(() => Reader(monitor).Read("n1", 1, 2, 2, _ =>
        {
            began.Release();
            mayGoOn.Wait(Patience);
        }));
        Assert.True(await began.WaitAsync(Patience));

        var hasLogAtEnd = Task.Run(() =>
        {
            monitor.Dispose();
            return _file.HasLog;
        });
        await Eventually.TrueAsync(() => monitor.Reads.IsClosed);
        mayGoOn.Release(2);

        await Assert.ThrowsAsync<ObjectDisposedException>(() => reading);
        Assert.False(await hasLogAtEnd);
    }

    [Fact]
    public void A_journal_that_replaces_another_is_not_read_through_a_connection_to_the_former()
    {
        using (Open()) Journals.Append(_file.Path, events: 3);

        // As a query of Akka.Persistence.Sql would, which opens its own connections.
        using (var late = _file.OpenForReading()) Assert.Equal(3, JournalFile.EventCount(late));
        foreach (var path in Directory.GetFiles(_folder.Path)) File.Delete(path);

        using var monitor = Open();

        Assert.Equal(0, Reader(monitor).HighestSequenceNr("n1"));
    }

    private SqliteMonitor Open() => ManualMonitor.Begin(_file, JournalMarks.Read(_folder.Path), wasThere: false);

    private EventReader Reader(SqliteMonitor monitor) => new(_file, monitor.Reads, (ExtendedActorSystem)_system);
}
