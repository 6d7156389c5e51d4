using Microsoft.Data.Sqlite;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Host.Hosting;
using Raft.Host.Tests.Damage;
using Raft.Programs.Configuration;
using Xunit;

namespace Raft.Host.Tests.Storage;

public sealed class SqliteMonitorTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly JournalFile _journal;

    public SqliteMonitorTests() => _journal = new JournalFile(_folder.File("journal.db"));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_write_ahead_log_that_a_reader_made_grow_is_emptied_when_the_reader_is_gone()
    {
        using var keeper = ManualMonitor.Begin(_journal, JournalMarks.Read(_folder.Path), wasThere: false);
        using (var reader = new SqliteConnection($"{_journal.ConnectionString};Pooling=False"))
        {
            reader.Open();
            using var transaction = reader.BeginTransaction(deferred: true);
            Assert.Equal(0, JournalFile.EventCount(reader));
            Journals.Append(_journal.Path, events: 40, bytes: 1 << 20);
            keeper.Look();
            Assert.True(_journal.LogBytes > SqliteMonitor.MaxLogBytes);
        }

        keeper.Look();

        Assert.Equal(0, _journal.LogBytes);
    }

    [Fact]
    public void The_write_ahead_log_stays_while_the_node_runs_though_nobody_else_has_the_journal_open()
    {
        using var keeper = ManualMonitor.Begin(_journal, JournalMarks.Read(_folder.Path), wasThere: false);
        SqliteConnection.ClearAllPools();

        Assert.True(_journal.HasLog);
    }

    [Fact]
    public void The_file_shrinks_when_events_are_deleted()
    {
        using var keeper = ManualMonitor.Begin(_journal, JournalMarks.Read(_folder.Path), wasThere: false);
        Journals.Append(_journal.Path, events: 20, bytes: 1 << 20);
        keeper.Look();
        Journals.DeleteOld(_journal.Path);

        for (var look = 0; look < 25; look++) keeper.Look();

        Assert.InRange(_journal.DatabaseBytes, 1 << 20, 3 << 20);
    }

    [Fact]
    public void The_file_of_an_earlier_version_is_converted_and_shrinks()
    {
        Journals.CreateOfEarlierVersion(_journal.Path);
        Journals.Append(_journal.Path, events: 20, bytes: 1 << 20);
        Journals.DeleteOld(_journal.Path);
        Assert.True(_journal.DatabaseBytes > 10 << 20);

        using var keeper = ManualMonitor.Begin(_journal, JournalMarks.Read(_folder.Path), wasThere: true);

        Assert.InRange(_journal.DatabaseBytes, 1 << 20, 3 << 20);
        Assert.Null(keeper.Loss);
        Assert.Equal("2", JournalFile.Pragma(_journal.Open(), "auto_vacuum"));
    }

    [Fact]
    public async Task Damage_is_found_while_the_node_runs()
    {
        using var journals = await RecordedJournals.RecordAsync();
        var journal = new JournalFile(Path.Combine(journals.Ended, "journal.db"));
        var told = new List<string>();
        using var keeper = ManualMonitor.Begin(
            journal, JournalMarks.Read(journals.Ended), wasThere: true, onDamage: told.Add);
        var number = Journals.DamageNewest(journal.Path);

        keeper.Look();

        Assert.StartsWith($"event {number} of raft-default-n1 has changed: its ", keeper.Damage, StringComparison.Ordinal);
        Assert.Equal([keeper.Damage!], told);
    }

    [Fact]
    public void A_start_on_a_full_disk_says_that_the_disk_is_full()
    {
        if (!OperatingSystem.IsLinux()) return;
        File.CreateSymbolicLink(_folder.File("journal-state.new"), "/dev/full");

        var refused = Assert.Throws<NotYetException>(() => DataFolder.Open(_folder.Path, new NodeId("n1")));

        Assert.StartsWith($"The disk of {_folder.Path} is full", refused.Message, StringComparison.Ordinal);
    }
}
