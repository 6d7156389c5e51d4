using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>
/// The inboxes of a group's actors, as a part of its replicated state. An inbox does not depend on its actor: the message that
/// would create the actor can fail, and the messages behind a deletion find a new one.
/// </summary>
/// <param name="tables">The tables of the group.</param>
/// <param name="due">Learns when an inbox next has work.</param>
internal sealed class Inboxes(StateTables tables, DueActors due)
{
    private readonly InboxRows _rows = new(tables);
    private readonly SortedDictionary<string, InboxCounts> _counts = new(StringComparer.Ordinal);

    /// <summary>The size of all messages.</summary>
    public long Bytes { get; private set; }

    /// <summary>The number of messages of each kind that has some.</summary>
    public IEnumerable<InboxCounts> Counts => _counts.Values;

    public bool HasWaiting => _counts.Values.Any(counts => counts.Waiting > 0);

    /// <summary>Learns of each change of the counts.</summary>
    public Action OnCounted { get; set; } = () => { };

    /// <summary>The firings with records that their reminders have replaced or ended, until the entry is applied.</summary>
    public Queue<(string Key, InboxMessage Message)> Displaced { get; } = new();

    public Inbox Of(string key) => new(_rows, key, _counts.Count > 0 ? _rows.SizeOf(key) : default);

    /// <summary>The keys of the actors that have messages, from one on, in order.</summary>
    public IEnumerable<string> KeysFrom(string first) => _rows.ActorsFrom(first);

    /// <summary>Whether a message is still the first of its lane. An operator may have discarded it.</summary>
    public bool IsFirst(string key, InboxMessage message) => Of(key).FirstOf(message.Lane)?.Id == message.Id;

    /// <summary>The newer firing of a reminder replaces the one that has failed. A refused message leaves its lane.</summary>
    public void Apply(string key, InboxChange change)
    {
        var lane = (change.Tried ?? change.Kept).Lane;
        var replaces = change.Tried is not null || Lanes.ReminderOf(lane) is not null;
        var isApart = change.Kept is { } kept && kept.Lane != lane;
        if (replaces && change.Tried is null) Displace(key, lane);
        if (replaces && Of(key).FirstOf(lane) is not null) ReplaceFirst(key, lane, isApart ? null : change.Kept);
        else if (change.Tried is null) Append(key, change.Kept);
        if (isApart) Append(key, change.Kept);
    }

    /// <summary>A reminder was cancelled or replaced, so a firing of it that has failed is not tried again.</summary>
    public void OnCancelled(string key, string reminder)
    {
        if (Of(key) is { Count: > 0 } inbox && Lanes.OfReminder(reminder) is var lane && inbox.FirstOf(lane) is not null)
            ReplaceFirst(key, Displace(key, lane), message: null);
    }

    /// <summary>The reminders of an actor end with it.</summary>
    public void OnDeleted(string key)
    {
        var reminders = Of(key).LanesFrom(Lanes.OfReminder("")).TakeWhile(lane => Lanes.ReminderOf(lane) is not null);
        foreach (var lane in reminders.ToArray()) ReplaceFirst(key, Displace(key, lane), message: null);
    }

    /// <summary>Another build or version may handle what has waited for one.</summary>
    public void RetryWaiting()
    {
        if (!HasWaiting) return;
        foreach (var key in KeysFrom("").ToArray())
        {
            var firsts = Of(key).Due.Select(one => _rows.FirstOf(key, one.Lane)!);
            foreach (var first in firsts.Where(first => first.Status == InboxStatus.Waiting).ToArray())
                ReplaceFirst(key, first.Lane, new InboxMessage(first) { Due = 0, Waits = 0 });
        }
    }

    /// <summary>Does what an operator has ordered. A message that is resent gets all attempts of its policy again.</summary>
    public Outcome Resolve(CommandContext context, Call order, RecordApplier records)
    {
        var key = ActorKey.Of(order.Kind, order.Name);
        var found = _rows.FirstsWith(key, order.Resolve.Id).FirstOrDefault(first => first.Status != InboxStatus.Queued);
        if (order.Resolve.IsTold && found is not { IsUntold: true })
        {
            var answer = records.AnswerOf(key, order.Resolve.Id);
            return Outcomes.Done(new ResolvedMessage { IsPending = found is not null, Answer = answer }.ToByteArray());
        }

        if (found is null) return Outcomes.Done(new ResolvedMessage().ToByteArray());
        if (order.Resolve.IsDiscarded && !records.MayDiscard(key, found))
            return Outcomes.Refused($"{key} is trying the message again, and has awaited commands. Wait until that has ended.");
        var resent = new InboxMessage(found) { Status = InboxStatus.Retrying, Due = 0, Failures = 0, Waits = 0 };
        resent.IsUntold = false;
        ReplaceFirst(key, found.Lane, order.Resolve.IsDiscarded ? null : resent);
        if (order.Resolve.IsDiscarded) records.OnDiscarded(context, key, found);
        if (order.Resolve.IsDiscarded && Lanes.RefusalOf(Inbox.CallOf(found), order.Origin) is { } back)
            context.Emit(back.Memory);
        return Outcomes.Done(new ResolvedMessage { IsFound = true }.ToByteArray());
    }

    /// <summary>Removes the inbox of an actor that moves to another group, and returns it; null if it is empty.</summary>
    public StoredInbox? Take(string key)
    {
        if (Of(key) is not { Count: > 0 } inbox) return null;
        var taken = new StoredInbox { Messages = { inbox.All } };
        foreach (var message in taken.Messages) ReplaceFirst(key, message.Lane, message: null);
        return taken;
    }

    public void Restore(string key, StoredInbox stored)
    {
        foreach (var message in stored.Messages) Append(key, message);
    }

    public void Summarize(Totals totals)
    {
        totals["inbox bytes"] = Bytes;
        foreach (var (kind, counts) in _counts)
        {
            (totals[$"queued of {kind}"], totals[$"retrying of {kind}"]) = (counts.Queued, counts.Retrying);
            (totals[$"waiting of {kind}"], totals[$"parked of {kind}"]) = (counts.Waiting, counts.Parked);
            totals[$"refused of {kind}"] = counts.Refused;
        }
    }

    public void Resume(Totals totals)
    {
        _counts.Clear();
        _rows.SplitWholeInboxes();
        Bytes = totals["inbox bytes"];
        foreach (var (kind, queued) in totals.Under("queued of "))
        {
            _counts[kind] = new InboxCounts
            {
                Kind = kind,
                Queued = queued,
                Retrying = totals[$"retrying of {kind}"],
                Waiting = totals[$"waiting of {kind}"],
                Parked = totals[$"parked of {kind}"],
                Refused = totals[$"refused of {kind}"],
            };
        }

        OnCounted();
    }

    public IStateCapture Capture() => _rows.Capture();

    private string Displace(string key, string lane)
    {
        if (Of(key).FirstOf(lane) is { Record.IsEmpty: false } message) Displaced.Enqueue((key, message));
        return lane;
    }

    private void Append(string key, InboxMessage message)
    {
        var wasDue = FirstDueOf(key);
        _rows.Append(key, message);
        Count(key, message, 1);
        OnChanged(key, wasDue);
    }

    private void ReplaceFirst(string key, string lane, InboxMessage? message)
    {
        var wasDue = FirstDueOf(key);
        Count(key, _rows.ReplaceFirst(key, lane, message), -1);
        if (message is not null) Count(key, message, 1);
        OnChanged(key, wasDue);
    }

    private long? FirstDueOf(string key) => Of(key).Due.Select(lane => (long?)lane.Due).FirstOrDefault();

    private void OnChanged(string key, long? wasDue)
    {
        due.ReplaceInbox(key, wasDue, FirstDueOf(key));
        OnCounted();
    }

    private void Count(string key, InboxMessage message, int change)
    {
        Bytes += change * Inbox.BytesOf(message);
        var kind = ActorKey.Parse(key).Kind;
        if (!_counts.TryGetValue(kind, out var counts)) _counts[kind] = counts = new InboxCounts { Kind = kind };
        _ = message.Status switch
        {
            InboxStatus.Retrying => counts.Retrying += change,
            InboxStatus.Waiting => counts.Waiting += change,
            InboxStatus.Parked => counts.Parked += change,
            InboxStatus.Refused => counts.Refused += change,
            _ => counts.Queued += change,
        };
        if (counts is { Queued: 0, Retrying: 0, Waiting: 0, Parked: 0, Refused: 0 }) _counts.Remove(kind);
    }
}
