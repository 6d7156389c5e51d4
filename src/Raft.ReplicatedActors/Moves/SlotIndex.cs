using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Moves;

/// <summary>
/// The keys of a group's actors by their slots, on a leader that gives slots away. It reads the state in short turns, and is told
/// of every actor that gets work meanwhile; so it may have keys without an actor, but lacks none of <see cref="Slots"/>. Moves
/// take the last slots first, so a group with many actors leaves out the others. Used on the turn.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="catalog">The program's actors.</param>
/// <param name="turns">The state machine's turns.</param>
/// <param name="limits">The limits.</param>
/// <param name="before">The index leaves out this slot and all later ones.</param>
internal sealed class SlotIndex(ActorStore store, ActorCatalog catalog, IStateMachineTurns turns, MoveLimits limits, int before)
{
    private const int KeysPerTurn = 2048;

    private readonly SortedSet<(int Slot, string Key)> _keys = new(Comparer<(int Slot, string Key)>.Create(
        static (a, b) => a.Slot != b.Slot ? a.Slot.CompareTo(b.Slot) : string.CompareOrdinal(a.Key, b.Key)));

    /// <summary>The slots whose keys it has. They no longer change once it is complete.</summary>
    public SlotRange Slots { get; private set; } = new(0, before);

    public bool IsComplete { get; private set; }

    /// <summary>Whether it is no longer used, so that it reads no further.</summary>
    public bool IsDropped { get; set; }

    /// <summary>Reads the keys of all actors, and those of the events, inboxes, records and answers that have no actor.</summary>
    public void Build(Action onComplete) => Read(
        first => store.Actors.KeysIn(new KeyRange(first)),
        "",
        () => Read(store.Events.KeysFrom, "", () => Read(store.Inboxes.KeysFrom, "", () => Read(store.Records.KeysFrom, "", () =>
        {
            foreach (var key in store.Calls.Actors) Add(key);
            IsComplete = true;
            onComplete();
        }))));

    public void Add(string key)
    {
        var (kind, name) = ActorKey.Parse(key);
        if (catalog.FindSlotOf(kind, name) is { } slot && Slots.Contains(slot)) _keys.Add((slot, key));
    }

    /// <summary>
    /// Chooses the next slots to move: the last ones of a range, as many as the limits allow, but at least one.
    /// </summary>
    /// <param name="owned">The slots of the group, in order.</param>
    /// <param name="count">The number of slots that are wanted.</param>
    /// <returns>No slots if all of <see cref="Slots"/> are gone, or too large to move.</returns>
    public SlotRange Choose(IEnumerable<SlotRange> owned, int count)
    {
        foreach (var run in owned.Select(Slots.Within).Reverse())
        {
            var (end, bytes, keys) = (run.End, 0L, 0);
            foreach (var (slot, slotBytes, slotKeys) in SizesIn(run))
            {
                if (slot < end - count) break;
                var isAlone = slot == end - 1;
                if (isAlone && slotBytes > limits.SlotBytes) end--;
                else if (!isAlone && (bytes + slotBytes > limits.Bytes || keys + slotKeys > limits.Actors))
                    return new SlotRange(slot + 1, end);
                else (bytes, keys) = (bytes + slotBytes, keys + slotKeys);
            }

            if (end > run.First) return new SlotRange(Math.Max(run.First, end - count), end);
        }

        return default;
    }

    /// <summary>Removes the keys of some slots, and returns them.</summary>
    public IReadOnlyList<(int Slot, string Key)> Take(SlotRange slots)
    {
        (int Slot, string Key)[] taken = [.. In(slots)];
        _keys.ExceptWith(taken);
        return taken;
    }

    private SortedSet<(int Slot, string Key)> In(SlotRange slots) => _keys.GetViewBetween((slots.First, ""), (slots.End, ""));

    /// <summary>Returns the slots that have keys, from the last one down.</summary>
    private IEnumerable<(int Slot, long Bytes, int Keys)> SizesIn(SlotRange slots)
    {
        (int Slot, long Bytes, int Keys) sum = default;
        foreach (var (slot, key) in In(slots).Reverse())
        {
            if (sum.Keys > 0 && slot != sum.Slot) yield return sum;
            if (slot != sum.Slot) sum = (slot, 0, 0);
            var actor = store.Actors.Find(key);
            var bytes = store.Events.BytesOf(key) + store.Inboxes.Of(key).Bytes + (actor?.Bytes ?? 0) + (actor?.Rows?.Bytes ?? 0);
            sum = (slot, sum.Bytes + key.Length + bytes + store.Records.BytesOf(key), sum.Keys + 1);
        }

        if (sum.Keys > 0) yield return sum;
    }

    private void Read(Func<string, IEnumerable<string>> keysFrom, string first, Action then)
    {
        if (IsDropped) return;
        string[] keys = [.. keysFrom(first).Take(KeysPerTurn)];
        foreach (var key in keys) Add(key);
        while (_keys.Count > limits.IndexedActors && _keys.Min.Slot is var lowest && lowest < _keys.Max.Slot)
        {
            Take(new SlotRange(lowest, lowest + 1));
            Slots = Slots with { First = lowest + 1 };
        }

        if (keys.Length < KeysPerTurn) then();
        else turns.Post(() => Read(keysFrom, keys[^1], then));
    }
}
