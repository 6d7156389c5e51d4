using Raft.Actors.Sqlite;
using SQLitePCL;
using Xunit;

namespace Raft.Host.Tests.Storage;

/// <summary>The comparison of a journal's table with its index.</summary>
public sealed class JournalIndexTests : IDisposable
{
    private readonly TempFolder _data = new();

    private string Path => _data.File("journal.db");

    public void Dispose() => _data.Dispose();

    [Fact]
    public void A_journal_that_is_written_during_the_comparison_is_not_damaged()
    {
        using var connection = new JournalFile(Path).Open();
        raw.sqlite3_trace(connection.Handle, (object _, string _) => Journals.Append(Path), null);

        Assert.Null(Record.Exception(() => JournalOrder.Require(connection)));
        Assert.True(JournalFile.EventCount(connection) > 1);
    }

    [Fact]
    public void An_index_with_another_name_than_the_table_is_damage()
    {
        using (new JournalFile(Path).Open()) Journals.Append(Path);
        var bytes = File.ReadAllBytes(Path);
        bytes[bytes.AsSpan().LastIndexOf("n1"u8) + 1] = (byte)'2';
        File.WriteAllBytes(Path, bytes);
        using var connection = new JournalFile(Path).Open();

        Assert.Throws<JournalDamagedException>(() => JournalOrder.Require(connection));
    }
}
