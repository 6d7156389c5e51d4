using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>
/// Which slots a group has, has given away and is getting. It is part of the group's state, and the only truth about that. A slot
/// that has left never comes back, so whatever a node has once said about it stays true (docs/design/slots.md).
/// </summary>
internal sealed class SlotOwnership
{
    /// <summary>Each source sends one handoff at a time, and usually only one source does.</summary>
    private const int MaxIncoming = 64;

    /// <summary>The parts of each handoff that is arriving, by its first slot.</summary>
    private readonly SortedDictionary<int, List<HandoffPart>> _incoming = [];

    private SlotMap _sinceCutoff = new();

    /// <summary>The group's number; null until it takes part in moves.</summary>
    public int? Group { get; private set; }

    public bool IsPrepared => Group is not null;

    /// <inheritdoc cref="GroupSlots.Owners"/>
    /// <remarks>A map that was read here never changes, so any thread can use it.</remarks>
    public SlotMap Owners { get; private set; } = new();

    /// <summary>The number of times that slots have left.</summary>
    public long Moves { get; private set; }

    /// <summary>The slots that have left and are not known to have arrived; null if there are none.</summary>
    public SlotMove? Outgoing { get; private set; }

    /// <summary>What moves with <see cref="Outgoing"/>, as the bytes of a <see cref="Protocol.HandoffData"/>.</summary>
    public ByteString HandoffData { get; private set; } = ByteString.Empty;

    /// <summary>The log time at which slots last left.</summary>
    public TimeSpan HandoffAt { get; private set; }

    public void Prepare(int group) => Group ??= group;

    public void OnDetached(SlotMove move, ByteString data, TimeSpan time)
    {
        (Outgoing, HandoffData, HandoffAt, Moves) = (move, data, time, Moves + 1);
        Owners = Owners.Raised(SlotRange.Of(move.Slots), move.Target);
    }

    /// <summary>The target has these slots. It may say so late, when others are under way.</summary>
    public void OnFinished(SlotSpan slots)
    {
        if (slots.Equals(Outgoing?.Slots)) (Outgoing, HandoffData) = (null, ByteString.Empty);
    }

    /// <summary>Whether a slot that comes from another group has arrived. It may have left again.</summary>
    public bool HasArrived(int slot) => Owners[slot] > 0;

    /// <summary>Keeps a part if it is the next one of its handoff.</summary>
    /// <returns>The parts of that handoff so far.</returns>
    public IReadOnlyList<HandoffPart> Stage(HandoffPart part)
    {
        if (!_incoming.TryGetValue(part.Slots.First, out var parts))
        {
            if (part.Offset != 0 || _incoming.Count == MaxIncoming) return [];
            return _incoming[part.Slots.First] = [part];
        }

        if (part.Offset == parts[^1].Offset + parts[^1].Bytes.Length) parts.Add(part);
        return parts;
    }

    public void Unstage(SlotRange slots) => _incoming.Remove(slots.First);

    public void OnArrived(SlotRange slots)
    {
        Owners = Owners.Raised(slots, Group!.Value);
        _sinceCutoff.Raise(slots, 1);
    }

    /// <inheritdoc cref="AnsweredCalls.Cutoff"/>
    public void OnCutoff() => _sinceCutoff = new SlotMap();

    public GroupSlots Describe(int version) =>
        new() { IsPrepared = IsPrepared, Version = version, Owners = Owners.ToRuns(), Moves = Moves, Outgoing = Outgoing };

    /// <returns>Null unless the group takes part in moves.</returns>
    public StoredSlots? ToStored(int version) => Group is not { } group ? null : new StoredSlots
    {
        Group = group,
        Slots = Describe(version),
        HandoffData = HandoffData,
        Incoming = { _incoming.Values.SelectMany(parts => parts) },
        HandoffAt = (long)HandoffAt.TotalMilliseconds,
        SinceCutoff = _sinceCutoff.ToRuns(),
    };

    public void Restore(StoredSlots? stored)
    {
        (Group, HandoffData) = (stored?.Group, stored?.HandoffData ?? ByteString.Empty);
        HandoffAt = TimeSpan.FromMilliseconds(stored?.HandoffAt ?? 0);
        (Owners, Moves, Outgoing) = (SlotMap.Of(stored?.Slots.Owners), stored?.Slots.Moves ?? 0, stored?.Slots.Outgoing);
        _sinceCutoff = SlotMap.Of(stored?.SinceCutoff);
        _incoming.Clear();
        foreach (var part in stored?.Incoming ?? []) Stage(part);
    }
}
