using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Raft.ReplicatedActors.Collections;

/// <summary>
/// A queue in an actor's state whose elements are stored one by one, as those of a <see cref="StoredList{T}"/> are. It reads what
/// a <see cref="Queue{T}"/> has stored.
/// </summary>
/// <typeparam name="T">The type of the elements.</typeparam>
[JsonConverter(typeof(StoredCollectionConverter))]
[SuppressMessage("Naming", "CA1711", Justification = "It is a queue, and Queue<T> has no interface.")]
public sealed class StoredQueue<T> : IReadOnlyCollection<T>, IStoredCollection
{
    private readonly StoredList<T> _items;

    /// <summary>Creates an empty queue.</summary>
    public StoredQueue() => _items = [];

    /// <summary>Creates a queue with some elements, the oldest first.</summary>
    public StoredQueue(IEnumerable<T> items) => _items = [.. items];

    /// <inheritdoc/>
    public int Count => _items.Count;

    IEnumerable<(object? Key, object? Value)> IStoredCollection.Loaded => Stored.Loaded;

    private IStoredCollection Stored => _items;

    /// <summary>Adds an element at the end.</summary>
    public void Enqueue(T item) => _items.Add(item);

    /// <summary>Removes the oldest element, and returns it.</summary>
    /// <exception cref="InvalidOperationException">The queue is empty.</exception>
    public T Dequeue()
    {
        var oldest = Peek();
        _items.RemoveAt(0);
        return oldest;
    }

    /// <summary>Returns the oldest element.</summary>
    /// <exception cref="InvalidOperationException">The queue is empty.</exception>
    public T Peek() => Count > 0 ? _items[0] : throw new InvalidOperationException("The queue is empty.");

    /// <summary>Removes the oldest element, unless the queue is empty.</summary>
    public bool TryDequeue([MaybeNullWhen(false)] out T result)
    {
        if (!TryPeek(out result)) return false;
        _items.RemoveAt(0);
        return true;
    }

    /// <summary>Gets the oldest element, unless the queue is empty.</summary>
    public bool TryPeek([MaybeNullWhen(false)] out T result)
    {
        result = Count > 0 ? _items[0] : default;
        return Count > 0;
    }

    /// <inheritdoc cref="StoredList{T}.Clear"/>
    public void Clear() => _items.Clear();

    /// <inheritdoc/>
    public IEnumerator<T> GetEnumerator() => _items.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    object? IStoredCollection.ElementAt(object key) => Stored.ElementAt(key);

    void IStoredCollection.Read(ref Utf8JsonReader json, JsonSerializerOptions options) => Stored.Read(ref json, options);

    void IStoredCollection.Write(Utf8JsonWriter json, JsonSerializerOptions options) => Stored.Write(json, options);
}
