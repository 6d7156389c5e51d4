using Raft.Host.Tests.Postgres;
using Xunit;

namespace Raft.Host.Tests.Storage;

/// <summary><see cref="DirectJournalTests"/> on PostgreSQL.</summary>
[Trait(Lane.Name, Lane.CI)]
public sealed class DirectPostgresJournalTests
{
    private const JournalPlugin Direct = JournalPlugin.Direct;
    private const JournalPlugin Plain = JournalPlugin.Plain;

    private readonly DirectJournalTests _tests = new();

    [Theory]
    [OnPostgres]
    public Task It_writes_the_rows_that_the_plain_journal_writes(JournalKind kind) =>
        _tests.It_writes_the_rows_that_the_plain_journal_writes(kind);

    [Theory]
    [OnPostgres(Direct, Plain)]
    [OnPostgres(Plain, Direct)]
    public Task Each_journal_reads_what_the_other_wrote_and_deleted(
        JournalKind kind, JournalPlugin writer, JournalPlugin reader) =>
        _tests.Each_journal_reads_what_the_other_wrote_and_deleted(kind, writer, reader);

    [Theory]
    [OnPostgres(Direct)]
    [OnPostgres(Plain)]
    public Task A_running_actor_reads_some_of_its_events_back(
        JournalKind kind, JournalPlugin plugin) =>
        _tests.A_running_actor_reads_some_of_its_events_back(kind, plugin);

    [Theory]
    [OnPostgres(Direct)]
    [OnPostgres(Plain)]
    public Task A_write_with_a_number_that_is_taken_fails_as_a_whole_and_the_next_write_succeeds(
        JournalKind kind, JournalPlugin plugin) =>
        _tests.A_write_with_a_number_that_is_taken_fails_as_a_whole_and_the_next_write_succeeds(kind, plugin);

    [Theory]
    [OnPostgres]
    public Task An_event_that_can_not_be_serialized_is_rejected_and_the_next_write_succeeds(JournalKind kind) =>
        _tests.An_event_that_can_not_be_serialized_is_rejected_and_the_next_write_succeeds(kind);

    [Theory]
    [OnPostgres]
    public Task It_answers_what_the_plain_journal_answers_in_the_same_order(JournalKind kind) =>
        _tests.It_answers_what_the_plain_journal_answers_in_the_same_order(kind);

    [Theory]
    [OnPostgres]
    public Task A_recovery_behind_a_write_sees_the_write(JournalKind kind) =>
        _tests.A_recovery_behind_a_write_sees_the_write(kind);

    [Theory]
    [OnPostgres]
    public Task Many_actors_write_at_once(JournalKind kind) =>
        _tests.Many_actors_write_at_once(kind);
}
