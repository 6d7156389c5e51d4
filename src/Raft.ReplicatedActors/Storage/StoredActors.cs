using System.Runtime.InteropServices;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>All actors of a group as bytes, by their keys; and the sums of each kind, so that nobody has to count them.</summary>
/// <param name="tables">The tables of the group.</param>
/// <param name="shapes">Counts the shapes that they have.</param>
internal sealed class StoredActors(StateTables tables, GroupShapes shapes)
{
    private static readonly RowFormat<ActorRecord> Format = new(
        static (row, key, record) => SnapshotRecords.Write(row, record.ToStored(key)),
        static row => ActorRecord.Of(SnapshotRecords.Read(StoredActor.Parser, row)),
        static record => record.Bytes);

    private readonly StoredMap<ActorRecord> _actors = tables.Add(ActorTables.Actors, Format);
    private readonly Dictionary<string, KindSum> _kinds = new(StringComparer.Ordinal);

    /// <summary>All actors, ordered by their keys.</summary>
    public IEnumerable<(string Key, ActorRecord Record)> All => From("");

    /// <summary>The number of actors of each kind, and the bytes of their states.</summary>
    public IReadOnlyDictionary<string, KindSum> Kinds => _kinds;

    public DueActors Due { get; } = new(tables);

    public IndexRows Indexes { get; } = new(tables);

    public PausedWorkflows Paused { get; } = new();

    public long CountOf(string kind) => _kinds.GetValueOrDefault(kind).Actors;

    public IEnumerable<(string Key, ActorRecord Record)> In(KeyRange range) => _actors.In(range);

    /// <summary>The actors from a key on, ordered by their keys.</summary>
    public IEnumerable<(string Key, ActorRecord Record)> From(string first) => _actors.In(new KeyRange(first));

    public IEnumerable<string> KeysIn(KeyRange range) => _actors.KeysIn(range);

    /// <summary>Finds an actor.</summary>
    /// <param name="key">The key. If the actor exists, it becomes the object that is kept anyway.</param>
    /// <param name="record">The actor.</param>
    public bool TryGetValue(ref string key, out ActorRecord record)
    {
        var found = _actors.Find(ref key);
        record = found.GetValueOrDefault();
        return found is not null;
    }

    /// <summary>Returns an actor; null if it does not exist.</summary>
    public ActorRecord? Find(string key) => _actors.Find(key);

    public void Set(string kind, string key, ActorRecord record)
    {
        var former = Subtract(kind, key);
        Due.Replace(key, former?.Reminders, record.Reminders);
        Indexes.Replace(kind, key, former?.Indexed, record.Indexed);
        shapes.OnReplaced(kind, former, record);
        Paused.Replace(kind, former?.Reminders, record.Reminders);
        ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(_kinds, kind, out _);
        sum = new KindSum(sum.Actors + 1, sum.Bytes + record.StateBytes);
        _actors.Set(key, record);
    }

    public void Remove(string kind, string key)
    {
        var former = Subtract(kind, key);
        Due.Replace(key, former?.Reminders, after: null);
        Indexes.Replace(kind, key, former?.Indexed, after: null);
        shapes.OnReplaced(kind, former, after: null);
        Paused.Replace(kind, former?.Reminders, after: null);
        _actors.Remove(key);
    }

    public void Summarize(Totals totals)
    {
        foreach (var (kind, sum) in _kinds) (totals[$"actors of {kind}"], totals[$"bytes of {kind}"]) = (sum.Actors, sum.Bytes);
        totals["reminder bytes"] = Due.Bytes;
        Indexes.Summarize(totals);
        Paused.Summarize(totals);
    }

    public void Resume(Totals totals)
    {
        _kinds.Clear();
        foreach (var (kind, actors) in totals.Under("actors of ")) _kinds[kind] = new KindSum(actors, totals[$"bytes of {kind}"]);
        Due.Bytes = totals["reminder bytes"];
        Indexes.Resume(totals);
        Paused.Resume(totals);
    }

    /// <inheritdoc cref="StoredMap{TValue}.Capture"/>
    public IStateCapture Capture() => _actors.Capture();

    /// <returns>The actor as it was; null if there was none.</returns>
    private ActorRecord? Subtract(string kind, string key)
    {
        if (_actors.Find(key) is not { } former) return null;
        ref var sum = ref CollectionsMarshal.GetValueRefOrNullRef(_kinds, kind);
        sum = new KindSum(sum.Actors - 1, sum.Bytes - former.StateBytes);
        if (sum.Actors == 0) _kinds.Remove(kind);
        return former;
    }
}

/// <summary>The sums of a kind of actors.</summary>
/// <param name="Actors">Their number.</param>
/// <param name="Bytes">The size of their states in bytes.</param>
internal readonly record struct KindSum(long Actors, long Bytes);
