using Google.Protobuf;

namespace Raft.Actors.StateMachines.KeyValue.Keys;

/// <summary>Limits the answers that list something.</summary>
internal static class Pages
{
    /// <summary>Adds items to an empty page while they fit. The first one always does, so that paging makes progress.</summary>
    /// <returns>Whether items are left.</returns>
    public static bool Fill<T>(ICollection<T> page, IEnumerable<T> items, int limit)
        where T : IMessage
    {
        var (bytes, most) = (0, Math.Min(limit, KeyValueStore.MaxRangeKeys));
        foreach (var item in items)
        {
            bytes += item.CalculateSize() + KeyValueStore.RangeKeyOverhead;
            if (page.Count > 0 && (page.Count >= most || bytes > KeyValueStore.MaxRangeBytes)) return true;
            page.Add(item);
        }

        return false;
    }
}
