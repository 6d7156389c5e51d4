using System.IO.Hashing;
using System.Text;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>
/// The slots, each of which has the names with certain hashes. This must never change: states are stored by it.
/// </summary>
internal static class Slot
{
    /// <summary>The number of slots with which each of the first groups begins.</summary>
    public const int PerFirstGroup = 1 << 16;

    /// <summary>The number of slots with the most first groups.</summary>
    public const int MaxCount = 256 * PerFirstGroup;

    /// <summary>
    /// Returns the slot of an actor's key, or of an affinity key. Its first owner is the hash modulo the groups.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="groups">The number of first groups.</param>
    public static int Of(string key, int groups)
    {
        Span<byte> buffer = stackalloc byte[128];
        var bytes = Encoding.UTF8.TryGetBytes(key, buffer, out var length) ? buffer[..length] : Encoding.UTF8.GetBytes(key);
        var (rest, group) = Math.DivRem(XxHash3.HashToUInt64(bytes), (uint)groups);
        return ((int)group * PerFirstGroup) + (int)(rest % PerFirstGroup);
    }

    public static int FirstOwnerOf(int slot) => slot / PerFirstGroup;
}

/// <summary>Consecutive slots.</summary>
/// <param name="First">The first one.</param>
/// <param name="End">The one after the last.</param>
internal readonly record struct SlotRange(int First, int End)
{
    public int Count => End - First;

    /// <summary>Returns the slots with which one of the first groups begins.</summary>
    public static SlotRange OfFirstGroup(int group) => new(group * Slot.PerFirstGroup, (group + 1) * Slot.PerFirstGroup);

    /// <summary>Returns all slots of a service with so many first groups.</summary>
    public static SlotRange All(int groups) => new(0, groups * Slot.PerFirstGroup);

    /// <summary>Returns the slots of a message; none if it names no valid ones.</summary>
    public static SlotRange Of(SlotSpan? span) =>
        span is { First: >= 0, End: <= Slot.MaxCount } && span.First < span.End ? new(span.First, span.End) : default;

    public bool Contains(int slot) => First <= slot && slot < End;

    /// <summary>Returns the slots that are in both ranges.</summary>
    public SlotRange Within(SlotRange other) =>
        (Math.Max(First, other.First), Math.Min(End, other.End)) is var (first, end) && first < end ? new(first, end) : default;

    public SlotSpan ToSpan() => new() { First = First, End = End };
}
