using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Clients;

/// <summary>What a process has heard of the owners of slots. A wrong route costs time, and nothing else. Thread-safe.</summary>
internal sealed class SlotRoutes
{
    private readonly Lock _lock = new();
    private volatile SlotMap _owners = new();

    /// <summary>
    /// The first group that may remember an idempotency key of each slot. This is no advice: only a group's own word moves it on.
    /// </summary>
    private volatile SlotMap _keepers = new();

    /// <summary>The map as it is now. It never changes.</summary>
    public SlotMap Owners => _owners;

    public int KeeperOf(int slot) => _keepers.OwnerOf(slot);

    /// <summary>Returns the owner of a slot, with the neighbours that it has too; null if the slot has not moved.</summary>
    public SlotMove? Around(int slot) => _owners is var owners && owners[slot] > 0
        ? new SlotMove { Slots = owners.RunAround(slot).ToSpan(), Target = (int)owners[slot] }
        : null;

    /// <summary>Slots have arrived in a group.</summary>
    public void Learn(SlotMove move)
    {
        lock (_lock) _owners = _owners.Raised(SlotRange.Of(move.Slots), move.Target);
    }

    /// <summary>Takes over what a group knows, except for slots that may not have arrived.</summary>
    public void Learn(GroupSlots slots)
    {
        var outgoing = SlotRange.Of(slots.Outgoing?.Slots);
        var theirs = SlotMap.Of(slots.Owners);
        SlotRange[] sides = [new(0, outgoing.First), new(outgoing.End, Slot.MaxCount)];
        lock (_lock)
        {
            var owners = _owners.Copy();
            foreach (var (run, owner) in sides.SelectMany(theirs.RunsIn)) owners.Raise(run, owner);
            _owners = owners;
        }
    }

    /// <summary>Replaces all routes, because the new ones are complete, or the old ones are from before a restore.</summary>
    public void Replace(SlotMap owners)
    {
        lock (_lock) _owners = owners;
    }

    /// <summary>A group has given a slot away with others, and has forgotten the keys from before that.</summary>
    public void OnKeysForgotten(int group, int slot, SlotMove move)
    {
        lock (_lock)
        {
            if (_keepers.OwnerOf(slot) != group) return;
            _keepers = _keepers.Raised(SlotRange.Of(move.Slots).Within(_keepers.RunAround(slot)), move.Target);
        }
    }
}
