using System.Buffers;
using System.Text.Json;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Events;

/// <summary>The events of a group, and subscribers that read them, without a node.</summary>
public sealed class EventLogTests
{
    private static readonly JsonRaftCodec Codec = new(JsonSerializerOptions.Default);

    private readonly HashSet<string> _deleted = [];
    private readonly Turns _turns = new();
    private EventLimits _limits = new(Count: 3, Bytes: 1024 * 1024, Age: TimeSpan.FromMinutes(1));
    private StateTables _tables = null!;
    private EventLogs _logs;
    private long _index;
    private TimeSpan _time;

    public EventLogTests() => _logs = NewLogs();

    [Fact]
    public void A_subscriber_gets_each_event_of_its_actor_once_and_in_order_from_where_it_began()
    {
        Say("before");
        var cursor = Begin();
        Say("a");
        Say("elsewhere", room: "other");
        Say("b");

        Assert.Equal(["a", "b"], Read(cursor));
        Assert.Empty(Read(cursor));
        Say("c");
        Assert.Equal(["c"], Read(new EventCursor("Room", "main", EventPosition.Parse($"{cursor.Position}"))));
    }

    [Fact]
    public void A_subscriber_that_fell_behind_the_oldest_event_learns_it()
    {
        var ofNothing = Begin();
        Say("a");
        var ofFirst = Begin();
        Say("b");
        var ofSecond = Begin();
        foreach (var text in (string[])["c", "d", "e"]) Say(text);

        Assert.Throws<EventsLostException>(() => Read(ofNothing));
        Assert.Throws<EventsLostException>(() => Read(ofFirst));
        Assert.Equal(["c", "d", "e"], Read(ofSecond));
        Assert.Equal(["c", "d", "e"], Read(new EventCursor("Room", "main", EventPosition.Oldest)));
    }

    /// <summary>Hazard 38.</summary>
    [Fact]
    public void After_a_restore_only_positions_from_before_the_backup_are_valid()
    {
        Say("a");
        var (backup, index, ofBackup) = (Snapshot(), _index, Begin());
        Say("lost");
        var (ofLost, ofNothing) = (Begin(), Begin("other"));

        (_logs, _index) = (Restored(backup), index);

        Assert.Throws<EventsLostException>(() => Read(ofLost));
        Assert.Throws<EventsLostException>(() => Read(ofNothing));
        Say("b");
        Say("c");
        Assert.Throws<EventsLostException>(() => Read(ofLost));
        Assert.Equal(["b", "c"], Read(ofBackup));
    }

    [Fact]
    public void The_last_events_of_a_deleted_actor_stay_until_they_expire_and_then_nobody_misses_them_silently()
    {
        var (prompt, late) = (Begin(), Begin());
        Say("last");
        _deleted.Add("Room/main");
        _logs.OnDeleted("Room/main");
        Assert.Equal(["last"], Read(prompt));

        _logs.Expire(_time += _limits.Age);
        _logs = Restored(Snapshot());

        Assert.Equal(0, _logs.Bytes);
        Assert.Throws<EventsLostException>(() => Read(late));
        var fresh = Begin();
        Say("again");
        Assert.Throws<EventsLostException>(() => Read(late));
        Assert.Throws<EventsLostException>(() => Read(prompt));
        Assert.Equal(["again"], Read(fresh));
    }

    [Fact]
    public void A_subscriber_that_has_all_events_goes_on_when_they_have_expired()
    {
        Say("a");
        var cursor = Begin();
        _logs.Expire(_time += _limits.Age - TimeSpan.FromMilliseconds(1));
        Assert.NotEqual(0, _logs.Bytes);
        _logs.Expire(_time += TimeSpan.FromMilliseconds(1));
        Assert.Equal(0, _logs.Bytes);

        Say("b");

        Assert.Equal(["b"], Read(cursor));
    }

    [Fact]
    public void A_node_that_was_restored_from_a_snapshot_gives_new_events_the_same_positions()
    {
        Say("a");
        Say("b", room: "other");
        var (snapshot, index) = (Snapshot(), _index);
        Say("c");
        var expected = (Convert.ToHexString(Snapshot()), _logs.Bytes);

        (_logs, _index) = (Restored(snapshot), index);
        Say("c");

        Assert.Equal(expected, (Convert.ToHexString(Snapshot()), _logs.Bytes));
    }

    [Fact]
    public void Large_events_come_in_pages_and_their_size_is_limited()
    {
        _limits = _limits with { Count = 100, Bytes = 350_000 };
        for (var i = 0; i < 5; i++) Say(new string('x', 100_000));
        var cursor = new EventCursor("Room", "main", EventPosition.Oldest);

        Assert.Equal([2, 1, 0], [Read(cursor).Length, Read(cursor).Length, Read(cursor).Length]);
        Assert.Throws<ActorDefinitionException>(() => Say(new string('x', EventLimits.MaxEventBytes)));
        Assert.Throws<ActorDefinitionException>(() => _limits.Collect(Enumerable.Repeat(Written("x"), 101)));
    }

    [Fact]
    public void A_waiting_subscriber_is_answered_once_by_the_next_events_or_after_its_time()
    {
        var polls = new EventPolls(_logs, _turns);
        var (woken, idle) = (new Pending(Begin()), new Pending(Begin("other")));
        polls.Begin(PollOf(woken.Cursor), woken);
        polls.Begin(PollOf(idle.Cursor), idle);

        foreach (var text in (string[])["a", "b"])
        {
            Say(text);
            polls.OnPublished("Room/main");
        }

        Assert.Empty(woken.Answers);
        Assert.Single(_turns.Posted)();
        Assert.Equal(["a b"], woken.Answers);
        Assert.Empty(idle.Answers);
        Assert.Single(_turns.Timers)();
        Assert.Equal([""], idle.Answers);
    }

    [Fact]
    public void A_subscriber_that_waits_while_the_state_is_replaced_keeps_its_position()
    {
        Say("a");
        var (polls, waiting, position) = (new EventPolls(_logs, _turns), new Pending(Begin()), Begin().Position);
        polls.Begin(PollOf(waiting.Cursor), waiting);

        _tables.Clear();
        polls.Release();

        Assert.Equal([""], waiting.Answers);
        Assert.Equal(position, waiting.Cursor.Position);
        Assert.Empty(_turns.Timers);
    }

    [Fact]
    public void An_event_of_the_watched_interface_that_the_subscriber_has_no_class_for_is_not_skipped()
    {
        var newer = EventType.Of(typeof(LineSaid)).Write(Codec, new LineSaid("a"), typeof(Room));
        newer.Qualified = new QualifiedType(newer.Qualified) { Name = "Chat.LineShouted" };
        newer.Type = "LineShouted";
        var cursor = new EventCursor("Room", "a", after: null);

        Assert.False(EventReader<Room, LinesCounted>.TryRead(Codec, cursor, newer, out _));
        Assert.Throws<ActorDefinitionException>(() => EventReader<Room, IRoomEvent>.TryRead(Codec, cursor, newer, out _));
    }

    [Theory]
    [InlineData("oldest", true)]
    [InlineData("7-5d2f0c41e9a3b867", true)]
    [InlineData("", false)]
    [InlineData("7", false)]
    [InlineData("7-5d2f", false)]
    [InlineData("-1-0000000000000000", false)]
    [InlineData("99999999999999999999-0000000000000000", false)]
    public void A_position_is_text_and_JSON(string text, bool isValid)
    {
        Assert.Equal(isValid, EventPosition.TryParse(text, provider: null, out var position));
        if (isValid) Assert.Equal($"\"{text}\"", JsonSerializer.Serialize(position));
        if (isValid) Assert.Equal(position, JsonSerializer.Deserialize<EventPosition>($"\"{text}\""));
    }

    private static PollEvents PollOf(EventCursor cursor) =>
        ActorQuery.Parser.ParseFrom(cursor.NextQuery(TimeSpan.FromSeconds(1))).Poll;

    private static string[] TextsOf(EventCursor cursor, ReadOnlyMemory<byte> answer) =>
    [
        .. cursor.OnAnswer(answer).Select(
            stored => EventReader<Room, LineSaid>.TryRead(Codec, cursor, stored.Event, out var said) ? said.Text : "?"),
    ];

    private static PublishedEvent Written(string text)
    {
        var written = EventType.Of(typeof(LineSaid)).Write(Codec, new LineSaid(text), typeof(Room));
        EventLimits.RequireSize(written.Type, written.Payload.Length);
        return written;
    }

    private EventLogs NewLogs() => new(_tables = new StateTables(), key => !_deleted.Contains(key));

    private void Say(string text, string room = "main") => _logs.Publish(
        $"Room/{room}",
        _limits.Collect([Written(text)])!,
        new CommandContext(new LogIndex(++_index), new Term(1), _time));

    private EventCursor Begin(string room = "main")
    {
        var cursor = new EventCursor("Room", room, after: null);
        Assert.Empty(Read(cursor));
        return cursor;
    }

    private string[] Read(EventCursor cursor) => TextsOf(cursor, _logs.Read(PollOf(cursor)).ToByteArray());

    private byte[] Snapshot()
    {
        var (header, snapshot) = (new SnapshotHeader(), new ArrayBufferWriter<byte>());
        using var capture = _logs.Capture();
        _logs.WriteTo(header);
        SnapshotRecords.Write(snapshot, header);
        Assert.False(capture.WriteNext(snapshot, int.MaxValue));
        return snapshot.WrittenSpan.ToArray();
    }

    private EventLogs Restored(byte[] snapshot)
    {
        var (logs, rest) = (NewLogs(), new ReadOnlySequence<byte>(snapshot));
        Assert.True(SnapshotRecords.TryRead(SnapshotHeader.Parser, ref rest, out var header));
        logs.Restore(header);
        while (SnapshotRecords.TryRead(StoredActor.Parser, ref rest, out var record)) logs.Restore(record.Key, record.Events);
        return logs;
    }

    private sealed class Pending(EventCursor cursor) : IPendingQuery
    {
        public EventCursor Cursor => cursor;

        public List<string> Answers { get; } = [];

        public void Answer(ReadOnlyMemory<byte> answer) => Answers.Add(string.Join(' ', TextsOf(cursor, answer)));

        public void Refuse(string why, byte[]? redirect) => Assert.Fail(why);

        public void Overload() => Assert.Fail("The poll was not accepted.");
    }

    private sealed class Turns : IStateMachineTurns
    {
        public List<Action> Posted { get; } = [];

        public List<Action> Timers { get; } = [];

        public TimeSpan Now => default;

        public DateTimeOffset UtcNow => default;

        public void Post(Action action) => Posted.Add(action);

        public IDisposable Schedule(TimeSpan delay, Action action)
        {
            Timers.Add(action);
            return new Cancellation(() => Timers.Remove(action));
        }

        private sealed class Cancellation(Action cancel) : IDisposable
        {
            public void Dispose() => cancel();
        }
    }
}
