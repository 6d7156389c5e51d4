using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage.Migrations;

/// <summary>
/// Gives all replicas the leader's copy of the actors that no decision has changed. Before the version upgrade every node ran the
/// handlers, so they may differ. Revisions stay 0, so a handler that runs meanwhile is not disturbed: its decision has the whole
/// actor anyway.
/// </summary>
internal static class ReplicaResync
{
    /// <summary>With the limit of bytes, this keeps the turn of each node short.</summary>
    public const int MaxKeys = 2048;

    private const int MaxBytes = 256 << 10;

    /// <summary>Returns the actors that this replica may have differently than the others.</summary>
    public static List<(string Key, ActorRecord Record)> Pending(ActorStore store) =>
        (store.LogsDecisions ? store.ResyncFrom : "") is { } first
            ? [.. store.Actors.From(first).Where(one => one.Record.Revision == 0)]
            : [];

    /// <summary>Writes down the next actors of the leader.</summary>
    /// <param name="store">The leader's state, which has actors to resync.</param>
    /// <param name="deleted">The actors whose deletion is in the log but not applied. A copy would bring them back.</param>
    /// <returns>Null if the next actor is one of those.</returns>
    public static Decision? Next(ActorStore store, IReadOnlySet<string> deleted)
    {
        var decision = new Decision { Resync = new ResyncRange { First = store.ResyncFrom! } };
        var (keys, bytes) = (0, 0L);
        foreach (var (key, record) in store.Actors.From(decision.Resync.First))
        {
            if (keys == MaxKeys || bytes >= MaxBytes || (record.Revision == 0 && deleted.Contains(key)))
            {
                decision.Resync.Before = key;
                return keys == 0 ? null : decision;
            }

            keys++;
            if (record.Revision > 0) continue;
            var (kind, name) = ActorKey.Parse(key);
            var change = new ActorChange { Kind = kind, Name = name, Whole = UnsafeByteOperations.UnsafeWrap(record.State) };
            change.Reminders.Add(record.KeptReminders);
            decision.Changes.Add(change);
            bytes += change.CalculateSize();
        }

        return decision;
    }

    /// <summary>Replaces the actors of a range, except those that a decision has changed meanwhile.</summary>
    /// <param name="store">The group's state.</param>
    /// <param name="decision">What <see cref="Next"/> has returned.</param>
    /// <returns>This replica's copies that were not the leader's.</returns>
    public static List<(string Key, ActorRecord Record)> Apply(ActorStore store, Decision decision)
    {
        List<(string Key, ActorRecord Record)> replaced = [];
        var (first, before) = (decision.Resync.First, decision.Resync.Before);
        var surplus = store.Actors.From(first).TakeWhile(one => before.Length == 0 || string.CompareOrdinal(one.Key, before) < 0)
            .Where(one => one.Record.Revision == 0).Select(one => one.Key).ToHashSet(StringComparer.Ordinal);
        foreach (var change in decision.Changes)
        {
            var key = ActorKey.Of(change.Kind, change.Name);
            var exists = store.Actors.TryGetValue(ref key, out var own);
            if (own.Revision > 0) continue;
            surplus.Remove(key);
            var isSame = exists && own.State.Span.SequenceEqual(change.Whole.Span);
            var leaders = new ActorRecord(isSame ? own.State : change.Whole.Memory, Reminder.AllOf(change.Reminders));
            store.Actors.Set(change.Kind, key, leaders);
            if (!exists) store.OnCreated(change.Kind, change.Name);
            else if (!isSame || own.Hash() != leaders.Hash()) replaced.Add((key, own));
        }

        foreach (var key in surplus.Order(StringComparer.Ordinal))
        {
            replaced.Add((key, store.Actors.Find(key)!.Value));
            store.Actors.Remove(ActorKey.Parse(key).Kind, key);
        }

        store.ResyncFrom = before.Length == 0 ? null : before;
        return replaced;
    }
}
