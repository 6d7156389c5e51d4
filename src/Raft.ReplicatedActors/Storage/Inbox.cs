using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>
/// The messages that an actor has accepted and could not handle yet, by their lanes. Only the first of a lane is ever tried. It
/// reads them as they are needed, so it is valid only until they change.
/// </summary>
/// <param name="rows">The messages of the group.</param>
/// <param name="actor">The key of the actor.</param>
/// <param name="size">The number of its messages, and their size.</param>
internal readonly struct Inbox(InboxRows rows, string actor, (long Count, long Bytes) size)
{
    /// <summary>Beyond this number of messages, or <see cref="MaxBytes"/>, further ones stay with their senders.</summary>
    public const int MaxCount = 10_000;

    public const int MaxBytes = 64 << 20;

    /// <summary>About what a message takes besides its bytes.</summary>
    private const int Overhead = 256;

    public int Count => (int)size.Count;

    public long Bytes => size.Bytes;

    public long RefusedCount => Count == 0 ? 0 : rows.RefusedOf(actor).Count;

    /// <summary>The lanes whose first message will be tried, by the date of its next attempt.</summary>
    public IEnumerable<(long Due, string Lane)> Due => Count == 0 ? [] : rows.DueOf(actor);

    public IEnumerable<InboxMessage> All => Count == 0 ? [] : rows.All(actor);

    /// <summary>The first message of each lane.</summary>
    public IEnumerable<InboxMessage> Firsts => LanesFrom("").Select(FirstOf)!;

    /// <summary>Returns the command for another attempt.</summary>
    public static Call CallOf(InboxMessage message) => Call.Parser.ParseFrom(message.Call);

    public static int BytesOf(InboxMessage message) => Overhead + message.CalculateSize();

    /// <summary>Returns the first message of a lane; null if the lane is empty.</summary>
    public InboxMessage? FirstOf(string lane) => Count == 0 ? null : rows.FirstOf(actor, lane);

    public IEnumerable<string> LanesFrom(string first) => Count == 0 ? [] : rows.LanesOf(actor, first);

    public int CountIn(string lane) => Count == 0 ? 0 : rows.CountIn(actor, lane);

    /// <summary>
    /// A lane that is in use gets only half of the room, so that one sender can't shut out the others. Refused messages take
    /// none, for the same reason: only the quota limits them.
    /// </summary>
    public bool HasRoomIn(string lane)
    {
        var (share, refused) = (CountIn(lane) > 0 ? 2 : 1, rows.RefusedOf(actor));
        return Count - refused.Count < MaxCount / share && Bytes - refused.Bytes < MaxBytes / share;
    }
}
