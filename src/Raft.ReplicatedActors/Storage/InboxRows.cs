using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>The messages of all inboxes, each in a row of its own, so that a change writes only that message.</summary>
/// <param name="tables">The tables of the group.</param>
internal sealed class InboxRows(StateTables tables)
{
    private static readonly RowFormat<Stored> MessageRows = new(
        static (row, _, stored) => SnapshotRecords.Write(row, stored.Actor),
        static row => new Stored(SnapshotRecords.Read(StoredActor.Parser, row)),
        static stored => stored.Actor.Inbox.Messages.Sum(Inbox.BytesOf));

    private static readonly RowFormat<(long Count, long Bytes)> SizeRows = new(
        static (row, _, size) => RowFormats.WriteNumbers(row, size.Count, size.Bytes),
        static row => (RowFormats.NumberAt(row, 0), RowFormats.NumberAt(row, 1)),
        static _ => 2 * sizeof(long));

    private readonly StoredMap<Stored> _whole = tables.Add(ActorTables.WholeInboxes, MessageRows);

    /// <summary>By actor, lane, and a number that orders the lane.</summary>
    private readonly StoredMap<Stored> _messages = tables.Add(ActorTables.Messages, MessageRows);
    private readonly StoredMap<(long Count, long Bytes)> _sizes = tables.Add(ActorTables.Inboxes, SizeRows);

    /// <summary>The part of those sizes that refused messages have.</summary>
    private readonly StoredMap<(long Count, long Bytes)> _refused = tables.Add(ActorTables.RefusedSizes, SizeRows);

    /// <summary>The number of messages by actor and lane.</summary>
    private readonly StoredMap<long> _lanes = tables.Add(ActorTables.Lanes, RowFormats.Number);

    /// <summary>The lanes whose first message will be tried, by actor and the date of its next attempt.</summary>
    private readonly StoredMap<bool> _due = tables.Add(ActorTables.DueLanes, RowFormats.None);

    /// <summary>The lanes by actor and the id of their first message, which is all that an operator's order names.</summary>
    private readonly StoredMap<bool> _firstIds = tables.Add(ActorTables.FirstIds, RowFormats.None);

    public (long Count, long Bytes) SizeOf(string actor) => _sizes.Find(actor) ?? default;

    public (long Count, long Bytes) RefusedOf(string actor) => _refused.Find(actor) ?? default;

    public IEnumerable<string> ActorsFrom(string first) => _sizes.KeysIn(new KeyRange(first));

    public int CountIn(string actor, string lane) => (int)(_lanes.Find(RowKey.Of(actor) + lane) ?? 0);

    public IEnumerable<string> LanesOf(string actor, string first)
    {
        var prefix = RowKey.Of(actor);
        return _lanes.KeysIn(KeyRange.WithPrefix(prefix) with { First = prefix + first }).Select(key => key[prefix.Length..]);
    }

    public IEnumerable<(long Due, string Lane)> DueOf(string actor) =>
        KeysAfter(_due, RowKey.Of(actor)).Select(key => (RowKey.NumberIn(key), key[RowKey.NumberLength..]));

    public IEnumerable<InboxMessage> All(string actor) => _messages.In(KeyRange.WithPrefix(RowKey.Of(actor))).Select(MessageIn);

    public InboxMessage? FirstOf(string actor, string lane) =>
        CountIn(actor, lane) == 0 ? null : MessageIn(_messages.In(RangeOf(actor, lane)).First());

    /// <summary>Returns the messages with an id that are the first of their lanes.</summary>
    public IEnumerable<InboxMessage> FirstsWith(string actor, ByteString id) =>
        KeysAfter(_firstIds, PrefixOf(actor, id)).Select(lane => FirstOf(actor, lane)!);

    public void Append(string actor, InboxMessage message)
    {
        var range = RangeOf(actor, message.Lane);
        var isFirst = _lanes.Add(RowKey.Of(actor) + message.Lane, 1) == 1;
        var number = isFirst ? 0 : RowKey.LastNumberIn(_messages.KeysIn(range with { IsDescending = true }).First()) + 1;
        Put(range.First + RowKey.Of(number), actor, message);
        if (isFirst) SetFirst(actor, message, isFirst: true);
    }

    /// <summary>Replaces the first message of a lane that has one.</summary>
    /// <param name="actor">The actor.</param>
    /// <param name="lane">The lane.</param>
    /// <param name="message">Null to remove it.</param>
    /// <returns>The former message.</returns>
    public InboxMessage ReplaceFirst(string actor, string lane, InboxMessage? message)
    {
        var first = _messages.In(RangeOf(actor, lane)).First();
        var former = MessageIn(first);
        SetFirst(actor, former, isFirst: false);
        Grow(actor, -1, former);
        if (message is not null)
        {
            Put(first.Key, actor, message);
        }
        else
        {
            _messages.Remove(first.Key);
            _lanes.Add(RowKey.Of(actor) + lane, -1);
        }

        if ((message ?? FirstOf(actor, lane)) is { } next) SetFirst(actor, next, isFirst: true);
        return former;
    }

    /// <summary>Gives each message its own row, in a store of release 0.4. The next commit makes that last.</summary>
    public void SplitWholeInboxes()
    {
        while (_whole.In(KeyRange.All).FirstOrDefault() is ({ } actor, var inbox))
        {
            foreach (var message in inbox.Actor.Inbox.Messages) Append(actor, message);
            _whole.Remove(actor);
        }
    }

    /// <inheritdoc cref="StoredMap{TValue}.Capture"/>
    public IStateCapture Capture() => _messages.Capture();

    private static InboxMessage MessageIn((string Key, Stored Value) row) => row.Value.Actor.Inbox.Messages[0];

    private static string PrefixOf(string actor, ByteString id) => RowKey.Of(actor) + RowKey.Of(id.ToBase64());

    private static KeyRange RangeOf(string actor, string lane) => KeyRange.WithPrefix(RowKey.Of(actor) + RowKey.Of(lane));

    private static IEnumerable<string> KeysAfter<TValue>(StoredMap<TValue> table, string prefix)
        where TValue : struct => table.KeysIn(KeyRange.WithPrefix(prefix)).Select(key => key[prefix.Length..]);

    private static void Grow(StoredMap<(long Count, long Bytes)> sizes, string actor, int sign, InboxMessage message)
    {
        var (count, bytes) = sizes.Find(actor) ?? default;
        if (count + sign == 0) sizes.Remove(actor);
        else sizes.Set(actor, (count + sign, bytes + (sign * Inbox.BytesOf(message))));
    }

    private void Put(string key, string actor, InboxMessage message)
    {
        _messages.Set(key, new Stored(new StoredActor { Key = actor, Inbox = new StoredInbox { Messages = { message } } }));
        Grow(actor, 1, message);
    }

    private void Grow(string actor, int sign, InboxMessage message)
    {
        Grow(_sizes, actor, sign, message);
        if (message.Status == InboxStatus.Refused) Grow(_refused, actor, sign, message);
    }

    private void SetFirst(string actor, InboxMessage first, bool isFirst)
    {
        if (isFirst) _firstIds.Set(PrefixOf(actor, first.Id) + first.Lane, true);
        else _firstIds.Remove(PrefixOf(actor, first.Id) + first.Lane);
        if (first.Status is InboxStatus.Parked or InboxStatus.Refused) return;
        var key = RowKey.Of(actor) + RowKey.Of(first.Due) + first.Lane;
        if (isFirst) _due.Set(key, true);
        else _due.Remove(key);
    }

    private readonly record struct Stored(StoredActor Actor);
}
