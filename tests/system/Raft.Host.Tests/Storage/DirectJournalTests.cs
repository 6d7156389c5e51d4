using System.Collections.Immutable;
using System.Text;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Raft.Actors.Sqlite;
using Raft.Host.Tests.Postgres;
using Xunit;

namespace Raft.Host.Tests.Storage;

/// <summary>The journals with a direct path for writes, beside the plain ones of Akka.Persistence.Sql.</summary>
public sealed class DirectJournalTests
{
    private const JournalPlugin Direct = JournalPlugin.Direct;
    private const JournalPlugin Plain = JournalPlugin.Plain;

    [Theory]
    [OnSqlite]
    public async Task It_writes_the_rows_that_the_plain_journal_writes(JournalKind kind)
    {
        await using var journal = await JournalUnderTest.StartAsync(kind, Direct);
        await journal.WriteAsync("a", 1, "one"u8.ToArray());
        await journal.WriteAsync("a", 2, "two"u8.ToArray(), new Tagged("three"u8.ToArray(), ImmutableHashSet.Create("t")));
        var rows = journal.Rows("a");
        await journal.StartAsync(Plain);
        await journal.WriteAsync("b", 1, "one"u8.ToArray());
        await journal.WriteAsync("b", 2, "two"u8.ToArray(), new Tagged("three"u8.ToArray(), ImmutableHashSet.Create("t")));

        Assert.Equal(3, rows.Count);
        Assert.Equal(journal.Rows("b"), rows);
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [OnSqlite(Direct, Plain)]
    [OnSqlite(Plain, Direct)]
    public async Task Each_journal_reads_what_the_other_wrote_and_deleted(
        JournalKind kind, JournalPlugin writer, JournalPlugin reader)
    {
        await using var journal = await JournalUnderTest.StartAsync(kind, writer);
        await journal.WriteAsync("a", 1, "one"u8.ToArray(), "two"u8.ToArray(), "three"u8.ToArray());
        await journal.DeleteAsync("a", 1);
        await journal.WriteAsync("b", 1, "one"u8.ToArray());
        await journal.DeleteAsync("b", 1);

        await journal.StartAsync(reader);

        var (events, highest) = await journal.ReplayAsync("a");
        Assert.Equal(["two"u8.ToArray(), "three"u8.ToArray()], events.Select(e => (byte[])e.Payload));
        Assert.Equal(3, highest);
        (events, highest) = await journal.ReplayAsync("b");
        Assert.Empty(events);
        Assert.Equal(1, highest);
    }

    /// <summary>Otherwise the nodes of many groups would wait for each other when they start.</summary>
    [Fact]
    public async Task On_SQLite_an_actor_recovers_while_another_connection_writes()
    {
        using var folder = new TempFolder();
        await using var journal = await JournalUnderTest.StartAsync(folder.Path);
        await journal.WriteAsync("a", 1, "one"u8.ToArray());
        using var writer = new JournalFile(folder.File("journal.db")).OpenForWriting();
        JournalFile.Query(writer, "BEGIN IMMEDIATE");

        var (events, highest) = await journal.ReplayAsync("a");

        Assert.Equal((1, 1L), (events.Count, highest));
    }

    [Theory]
    [OnSqlite(Direct)]
    [OnSqlite(Plain)]
    public async Task A_running_actor_reads_some_of_its_events_back(JournalKind kind, JournalPlugin plugin)
    {
        await using var journal = await JournalUnderTest.StartAsync(kind, plugin);
        await journal.WriteAsync("a", 1, "one"u8.ToArray(), "two"u8.ToArray(), "three"u8.ToArray(), "four"u8.ToArray());
        await journal.WriteAsync("b", 1, "other"u8.ToArray(), "actor"u8.ToArray());
        await journal.DeleteAsync("a", 1);

        var events = await journal.ReadAsync("a", 2, 3);

        Assert.Equal([(2, "two"), (3, "three")], events.Select(e => (e.SequenceNr, Encoding.UTF8.GetString((byte[])e.Payload))));
        Assert.Empty(await journal.ReadAsync("a", 1, 1));
    }

    [Theory]
    [OnSqlite(Direct)]
    [OnSqlite(Plain)]
    public async Task A_write_with_a_number_that_is_taken_fails_as_a_whole_and_the_next_write_succeeds(
        JournalKind kind, JournalPlugin plugin)
    {
        await using var journal = await JournalUnderTest.StartAsync(kind, plugin);
        await journal.WriteAsync("a", 2, "two"u8.ToArray());

        await Assert.ThrowsAnyAsync<Exception>(() => journal.WriteAsync("a", 1, "one"u8.ToArray(), "two"u8.ToArray()));

        var (events, _) = await journal.ReplayAsync("a");
        Assert.Equal([2], events.Select(e => e.SequenceNr));
        await journal.WriteAsync("a", 3, "three"u8.ToArray());
        Assert.Equal(3, (await journal.ReplayAsync("a")).Highest);
    }

    [Theory]
    [OnSqlite]
    public async Task An_event_that_can_not_be_serialized_is_rejected_and_the_next_write_succeeds(JournalKind kind)
    {
        await using var journal = await JournalUnderTest.StartAsync(kind, Direct);

        await Assert.ThrowsAsync<JournalUnderTest.RejectedException>(() => journal.WriteAsync("a", 1, new Unreadable()));

        await journal.WriteAsync("a", 1, "one"u8.ToArray());
    }

    [Theory]
    [OnSqlite]
    public async Task It_answers_what_the_plain_journal_answers_in_the_same_order(JournalKind kind)
    {
        await using var journal = await JournalUnderTest.StartAsync(kind, Plain);

        async Task<string> AnswersOf(JournalPlugin plugin)
        {
            await journal.StartAsync(plugin);
            var id = plugin.ToString();
            var stored = await journal.AnswersAsync(id, 1, "one"u8.ToArray(), "two"u8.ToArray());
            var rejected = await journal.AnswersAsync(id, 3, "three"u8.ToArray(), new Unreadable());
            var failed = await journal.AnswersAsync(id, 3, "three"u8.ToArray(), "four"u8.ToArray());
            return string.Join('\n', [.. stored, .. rejected, .. failed]);
        }

        var expected = await AnswersOf(Plain);

        Assert.Equal(expected, await AnswersOf(Direct));
        Assert.Equal(2, expected.Split('\n').Count(answer => answer == nameof(WriteMessagesSuccessful)));
        Assert.Equal(1, expected.Split('\n').Count(answer => answer == nameof(WriteMessageRejected)));
        Assert.Equal(2, expected.Split('\n').Count(answer => answer == nameof(WriteMessageFailure)));
    }

    [Theory]
    [OnSqlite]
    public async Task A_recovery_behind_a_write_sees_the_write(JournalKind kind)
    {
        await using var journal = await JournalUnderTest.StartAsync(kind, Direct);

        var write = journal.WriteAsync("a", 1, "one"u8.ToArray());
        var (events, highest) = await journal.ReplayAsync("a");

        Assert.Single(events);
        Assert.Equal(1, highest);
        await write;
    }

    [Theory]
    [OnSqlite]
    public async Task Many_actors_write_at_once(JournalKind kind)
    {
        await using var journal = await JournalUnderTest.StartAsync(kind, Direct);
        var ids = Enumerable.Range(0, 50).Select(i => $"actor-{i}").ToList();

        await Task.WhenAll(ids.Select(id => journal.WriteAsync(id, 1, "one"u8.ToArray(), "two"u8.ToArray())));

        foreach (var id in ids) Assert.Equal(2, journal.Rows(id).Count);
    }

    /// <summary>An event whose property throws when JSON asks for it.</summary>
    private sealed class Unreadable
    {
        public int Value => throw new NotSupportedException();
    }
}
