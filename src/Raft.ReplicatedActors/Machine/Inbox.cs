using System.Collections.Immutable;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Machine;

/// <summary>
/// The messages that an actor has accepted and could not handle yet, by their lanes. Only the first of a lane is ever tried. It
/// never changes, so that a snapshot can be written while commands go on.
/// </summary>
internal readonly record struct Inbox()
{
    /// <summary>Beyond this number of messages, or <see cref="MaxBytes"/>, further ones stay with their senders.</summary>
    public const int MaxCount = 10_000;

    public const int MaxBytes = 64 << 20;

    /// <summary>About what the objects of a message take in memory.</summary>
    private const int Overhead = 256;

    private static readonly Comparer<(long Due, string Lane)> ByDate = Comparer<(long Due, string Lane)>.Create(
        static (a, b) => a.Due != b.Due ? a.Due.CompareTo(b.Due) : string.CompareOrdinal(a.Lane, b.Lane));

    public static Inbox Empty { get; } = new();

    public ImmutableSortedDictionary<string, ImmutableList<InboxMessage>> Lanes { get; private init; } =
        ImmutableSortedDictionary.Create<string, ImmutableList<InboxMessage>>(StringComparer.Ordinal);

    /// <summary>The lanes whose first message is not parked, by the date of its next attempt.</summary>
    public ImmutableSortedSet<(long Due, string Lane)> Due { get; private init; } =
        ImmutableSortedSet<(long Due, string Lane)>.Empty.WithComparer(ByDate);

    public int Count { get; private init; }

    public long Bytes { get; private init; }

    public IEnumerable<InboxMessage> All => Lanes.Values.SelectMany(lane => lane);

    /// <summary>The first message of each lane.</summary>
    public IEnumerable<InboxMessage> Firsts => Lanes.Values.Select(lane => lane[0]);

    /// <summary>Returns the command for another attempt.</summary>
    public static Call CallOf(InboxMessage message) => Call.Parser.ParseFrom(message.Call);

    public static int BytesOf(InboxMessage message) => Overhead + message.CalculateSize();

    /// <summary>Returns the first message of a lane; null if the lane is empty.</summary>
    public InboxMessage? FirstOf(string lane) => Lanes.GetValueOrDefault(lane)?[0];

    /// <summary>A lane that is in use gets only half of the room, so that one sender can't shut out the others.</summary>
    public bool HasRoomIn(string lane) => (Lanes.ContainsKey(lane) ? 2 : 1) is var share
        && Count < MaxCount / share && Bytes < MaxBytes / share;

    public Inbox Append(InboxMessage message) =>
        With(message.Lane, (Lanes.GetValueOrDefault(message.Lane) ?? []).Add(message), added: message, removed: null);

    /// <summary>Replaces the first message of a lane that has one.</summary>
    /// <param name="lane">The lane.</param>
    /// <param name="message">Null to remove it.</param>
    public Inbox ReplaceFirst(string lane, InboxMessage? message) =>
        With(lane, message is null ? Lanes[lane].RemoveAt(0) : Lanes[lane].SetItem(0, message), message, Lanes[lane][0]);

    private Inbox With(string lane, ImmutableList<InboxMessage> messages, InboxMessage? added, InboxMessage? removed)
    {
        var due = FirstOf(lane) is { } former ? Due.Remove((former.Due, lane)) : Due;
        return new Inbox
        {
            Lanes = messages.IsEmpty ? Lanes.Remove(lane) : Lanes.SetItem(lane, messages),
            Due = messages is [{ Status: not InboxStatus.Parked } first, ..] ? due.Add((first.Due, lane)) : due,
            Count = Count + (added is null ? 0 : 1) - (removed is null ? 0 : 1),
            Bytes = Bytes + (added is null ? 0 : BytesOf(added)) - (removed is null ? 0 : BytesOf(removed)),
        };
    }
}
