using System.Buffers;

namespace Raft.Actors.StateMachines;

/// <summary>
/// A map whose state can be captured in constant time and is then written in the order of its keys, while it changes. The memory
/// of a capture depends on what changes meanwhile, not on the size of the map.
/// </summary>
/// <typeparam name="TValue">The type of the values, which must not change themselves.</typeparam>
internal sealed class CapturableMap<TValue>
    where TValue : struct
{
    private readonly OrderedMap<TValue> _values = new();

    /// <summary>What the capture that is being written needs of former values; null if there is none.</summary>
    private FormerValues? _former;

    public int Count => _values.Count;

    public TValue this[string key] => TryGetValue(key, out var value) ? value : throw new KeyNotFoundException();

    public bool TryGetValue(string key, out TValue value) => _values.TryGetValue(ref key, out value);

    /// <summary>Finds a value, and replaces the key by the equal one that the map holds, so that no second one is kept.</summary>
    public bool TryGetValue(ref string key, out TValue value) => _values.TryGetValue(ref key, out value);

    public void Set(string key, TValue value)
    {
        _former?.OnChanging(key);
        _values.Set(key, value);
    }

    public void Remove(string key)
    {
        _former?.OnChanging(key);
        _values.Remove(key);
    }

    public void Clear() => _values.Clear();

    /// <summary>The keys from <paramref name="first"/> on, in order.</summary>
    public IEnumerable<string> KeysFrom(string first) => _values.KeysFrom(first);

    /// <summary>Captures the map as it is now. There is one capture at a time.</summary>
    /// <param name="write">Writes a key and its value to a snapshot, and returns about how many bytes these were.</param>
    public IStateCapture Capture(Func<IBufferWriter<byte>, string, TValue, int> write)
    {
        _former = new FormerValues(_values);
        return new MapCapture(this, _former, write);
    }

    private sealed class MapCapture(
        CapturableMap<TValue> map, FormerValues former, Func<IBufferWriter<byte>, string, TValue, int> write) : IStateCapture
    {
        public bool WriteNext(IBufferWriter<byte> snapshot, int bytes)
        {
            var written = 0L;
            foreach (var key in map.KeysFrom(former.Last))
            {
                if (string.CompareOrdinal(key, former.Last) <= 0) continue;
                if (written >= bytes) return true;
                while (former.TryTakeBefore(key, out var deleted, out var last)) written += Write(snapshot, deleted, last);
                written += Write(snapshot, key, former.Take(key));
            }

            while (former.TryTakeBefore(null, out var deleted, out var last)) Write(snapshot, deleted, last);
            return false;
        }

        public void Dispose()
        {
            if (map._former == former) map._former = null;
        }

        private int Write(IBufferWriter<byte> snapshot, string key, TValue? value) =>
            value is { } there ? write(snapshot, key, there) : 0;
    }

    /// <summary>The former values of keys that have changed since the capture and are not written yet.</summary>
    private sealed class FormerValues(OrderedMap<TValue> current)
    {
        /// <summary>Null for a key that did not exist.</summary>
        private readonly SortedDictionary<string, TValue?> _changed = new(StringComparer.Ordinal);

        /// <summary>The newest key that is written; all before it are, too.</summary>
        public string Last { get; private set; } = "";

        public void OnChanging(string key)
        {
            if (string.CompareOrdinal(key, Last) > 0) _changed.TryAdd(key, CurrentOf(key));
        }

        /// <summary>Returns the former value of a key that is written next.</summary>
        public TValue? Take(string key)
        {
            Last = key;
            return _changed.Remove(key, out var former) ? former : CurrentOf(key);
        }

        /// <summary>Returns the first changed key before <paramref name="next"/>, or any if that is null.</summary>
        public bool TryTakeBefore(string? next, out string key, out TValue? former)
        {
            (key, former) = _changed.Count == 0 ? default : _changed.First();
            return key is not null && (next is null || string.CompareOrdinal(key, next) < 0) && _changed.Remove(key);
        }

        private TValue? CurrentOf(string key) => current.TryGetValue(ref key, out var value) ? value : null;
    }
}
