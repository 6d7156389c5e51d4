using System.Buffers;
using System.Runtime.InteropServices;
using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors.Machine;

/// <summary>All actors of a group as bytes, by their keys; and the sums of each kind, so that nobody has to count them.</summary>
/// <param name="shapes">Counts the shapes that they have.</param>
internal sealed class StoredActors(GroupShapes shapes)
{
    private readonly CapturableMap<ActorRecord> _actors = new();
    private readonly Dictionary<string, KindSum> _kinds = new(StringComparer.Ordinal);

    /// <summary>All actors, ordered by their keys.</summary>
    public IEnumerable<(string Key, ActorRecord Record)> All => From("");

    /// <summary>The number of actors of each kind, and the bytes of their states.</summary>
    public IReadOnlyDictionary<string, KindSum> Kinds => _kinds;

    public DueActors Due { get; } = new();

    /// <summary>The actors from a key on, ordered by their keys.</summary>
    public IEnumerable<(string Key, ActorRecord Record)> From(string first) =>
        _actors.KeysFrom(first).Select(key => (key, _actors[key]));

    /// <summary>Finds an actor.</summary>
    /// <param name="key">The key. If the actor exists, it becomes the object that is kept anyway.</param>
    /// <param name="record">The actor.</param>
    public bool TryGetValue(ref string key, out ActorRecord record) => _actors.TryGetValue(ref key, out record);

    /// <summary>Returns an actor; null if it does not exist.</summary>
    public ActorRecord? Find(string key) => _actors.TryGetValue(key, out var record) ? record : null;

    public void Set(string kind, string key, ActorRecord record)
    {
        var former = Subtract(kind, key);
        Due.Replace(key, former?.Reminders, record.Reminders);
        shapes.OnReplaced(kind, former, record);
        ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(_kinds, kind, out _);
        sum = new KindSum(sum.Actors + 1, sum.Bytes + record.State.Length);
        _actors.Set(key, record);
    }

    public void Remove(string kind, string key)
    {
        var former = Subtract(kind, key);
        Due.Replace(key, former?.Reminders, after: null);
        shapes.OnReplaced(kind, former, after: null);
        _actors.Remove(key);
    }

    public void Clear()
    {
        _actors.Clear();
        _kinds.Clear();
        Due.Clear();
    }

    /// <inheritdoc cref="CapturableMap{TValue}.Capture"/>
    public IStateCapture Capture(Func<IBufferWriter<byte>, string, ActorRecord, int> write) => _actors.Capture(write);

    /// <returns>The actor as it was; null if there was none.</returns>
    private ActorRecord? Subtract(string kind, string key)
    {
        if (!_actors.TryGetValue(key, out var former)) return null;
        ref var sum = ref CollectionsMarshal.GetValueRefOrNullRef(_kinds, kind);
        sum = new KindSum(sum.Actors - 1, sum.Bytes - former.State.Length);
        if (sum.Actors == 0) _kinds.Remove(kind);
        return former;
    }
}

/// <summary>The sums of a kind of actors.</summary>
/// <param name="Actors">Their number.</param>
/// <param name="Bytes">The size of their states in bytes.</param>
internal readonly record struct KindSum(long Actors, long Bytes);
