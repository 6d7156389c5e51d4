using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Host.Hosting;
using Raft.Programs.Configuration;
using Xunit;

namespace Raft.Host.Tests.Storage;

/// <summary>
/// SQLite takes a bad frame for the end of its write-ahead log. That of these tests has a transaction of several pages for each
/// write.
/// </summary>
public sealed class WriteAheadLogTests : IDisposable
{
    private const int HeaderBytes = 32;
    private const int FrameBytes = 24 + 4096;
    private const int Writes = 5;

    private readonly TempFolder _root = new();

    public WriteAheadLogTests()
    {
        Directory.CreateDirectory(_root.File("running"));
        File.WriteAllText(_root.File("running/node-id"), "n1\n");
        using var keeper = ManualMonitor.Begin(
            new JournalFile(_root.File("running/journal.db")), JournalMarks.Read(_root.File("running")), wasThere: false);
        for (var write = 0; write < Writes; write++) Journals.Append(_root.File("running/journal.db"), events: 1, bytes: 9000);
        keeper.Look();
        Journals.CopyAsKilled(_root.File("running"), _root.File("n1"));
    }

    public void Dispose() => _root.Dispose();

    [Fact]
    public void A_whole_log_is_read() => Assert.Null(Start());

    [Theory]
    [InlineData(HeaderBytes - 1, 0)]
    [InlineData(HeaderBytes - 9, 0)]
    [InlineData(0, 0)]
    [InlineData(HeaderBytes + 30, HeaderBytes)]
    [InlineData(HeaderBytes + 9, HeaderBytes)]
    [InlineData(HeaderBytes + 17, HeaderBytes)]
    [InlineData(HeaderBytes + FrameBytes + 4000, HeaderBytes + FrameBytes)]
    public void A_changed_byte_with_committed_transactions_behind_it_stops_the_start(int at, int damagedAt)
    {
        Flip(at);

        var refused = Assert.Throws<StartupException>(() => Start());

        Assert.StartsWith($"{Log} is damaged at byte {damagedAt}, and ", refused.Message, StringComparison.Ordinal);
        Assert.Contains("raft members replace n1 NEW", refused.Message, StringComparison.Ordinal);
    }

    /// <summary>The power failed while the last transaction was written: any of its frames may be missing.</summary>
    [Fact]
    public void A_last_transaction_that_lacks_any_frame_was_never_acknowledged()
    {
        var frames = Commits();
        for (var frame = frames[^2] + 1; frame <= frames[^1]; frame++)
        {
            using var torn = new TempFolder();
            Journals.CopyAsKilled(_root.File("n1"), torn.File("n1"));
            using (var file = File.OpenWrite(torn.File("n1/journal.db-wal")))
            {
                file.Position = HeaderBytes + (frame * FrameBytes);
                file.Write(new byte[FrameBytes]);
            }

            File.WriteAllText(torn.File("n1/journal-reached"), $"{Writes - 1:D20}\n");

            using var folder = DataFolder.Open(torn.File("n1"), new NodeId("n1"));

            Assert.Null(folder.Journal.Loss());
            Assert.False(new FileInfo(torn.File("n1/journal.db-wal")).Length > 0);
        }
    }

    [Fact]
    public void A_last_transaction_that_was_acknowledged_and_is_damaged_is_a_loss()
    {
        Flip(HeaderBytes + (Commits()[^1] * FrameBytes) + 100);

        Assert.Equal($"the journal ends with event {Writes - 1}, but it once had event {Writes}", Start());
    }

    private string Log => _root.File("n1/journal.db-wal");

    /// <summary>Starts the node and returns what it lost.</summary>
    private string? Start()
    {
        using var folder = DataFolder.Open(_root.File("n1"), new NodeId("n1"));
        return folder.Journal.Loss();
    }

    /// <summary>Returns the numbers of the frames that end a transaction.</summary>
    private int[] Commits()
    {
        var log = File.ReadAllBytes(Log);
        return [.. Enumerable.Range(0, (log.Length - HeaderBytes) / FrameBytes)
            .Where(f => log.AsSpan(HeaderBytes + (f * FrameBytes) + 4, 4).ContainsAnyExcept((byte)0))];
    }

    private void Flip(int at)
    {
        var log = File.ReadAllBytes(Log);
        log[at] ^= 0x10;
        File.WriteAllBytes(Log, log);
    }
}
