using Raft.Actors.Sqlite;
using Xunit;

namespace Raft.Host.Tests.Storage;

/// <summary>How the file of a journal is opened.</summary>
public sealed class JournalFileTests
{
    [Fact]
    public void Every_connection_that_commits_or_makes_a_checkpoint_flushes_the_drive()
    {
        using var data = new TempFolder();
        var file = new JournalFile(data.File("journal.db"));

        using var keeper = file.Open();
        using var writer = file.OpenForWriting();
        using var reader = file.OpenForReading();

        Assert.All([keeper, writer, reader], connection => Assert.Equal("1", JournalFile.Pragma(connection, "fullfsync")));
    }

    [Theory]
    [InlineData(false, UnixFileMode.None)]
    [InlineData(true, UnixFileMode.GroupRead)]
    public void Other_users_can_read_neither_a_new_journal_nor_an_earlier_one(bool exists, UnixFileMode ofGroup)
    {
        if (OperatingSystem.IsWindows()) return;
        const UnixFileMode OfOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using var data = new TempFolder();
        var file = new JournalFile(data.File("journal.db"));
        if (exists)
        {
            file.Open().Dispose();
            File.SetUnixFileMode(file.Path, OfOwner | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        }

        using var connection = file.Open();

        Assert.Equal(OfOwner | ofGroup, File.GetUnixFileMode(file.Path));
        Assert.Equal(OfOwner | ofGroup, File.GetUnixFileMode(file.LogPath));
    }
}
