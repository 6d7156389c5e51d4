using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>Lists the failed messages of a group for its operators.</summary>
internal static class InboxReports
{
    /// <summary>The size at which a page ends. With one more message it still fits into an answer.</summary>
    private const int PageBytes = 64 << 10;

    public static InboxPage List(ActorStore store, ListInboxes list)
    {
        var page = new InboxPage { Slots = store.Slots.IsPrepared ? store.OwnSlots : null };
        var bytes = 0;
        foreach (var failed in Find(store.Inboxes, list))
        {
            page.HasMore = page.Messages.Count >= list.Limit || bytes >= PageBytes;
            if (page.HasMore) break;
            page.Messages.Add(failed);
            bytes += failed.CalculateSize();
        }

        return page;
    }

    private static IEnumerable<FailedInGroup> Find(Inboxes inboxes, ListInboxes list) =>
        from key in inboxes.KeysFrom(string.CompareOrdinal(list.AfterKey, list.Prefix) > 0 ? list.AfterKey : list.Prefix)
            .TakeWhile(key => list.IsExact ? key == list.Prefix : key.StartsWith(list.Prefix, StringComparison.Ordinal))
        let inbox = inboxes.Of(key)
        where !list.HasStatus || inbox.RefusedCount != (list.Status == InboxStatus.Refused ? 0 : inbox.Count)
        from lane in inbox.LanesFrom(key == list.AfterKey ? list.AfterLane : "")
        where key != list.AfterKey || lane != list.AfterLane
        let first = inbox.FirstOf(lane)!
        where first.Status != InboxStatus.Queued && (!list.HasStatus || first.Status == list.Status)
        select new FailedInGroup { Key = key, Message = WithContentOnly(first), Behind = inbox.CountIn(lane) - 1 };

    private static InboxMessage WithContentOnly(InboxMessage message)
    {
        var call = Call.Parser.ParseFrom(message.Call);
        var content = new Call { Type = call.Type, Message = call.Message, Sender = call.Sender };
        return new InboxMessage(message) { Call = content.ToByteString() };
    }
}
