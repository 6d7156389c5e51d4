using System.Text.Json;

namespace Raft.ReplicatedActors.Collections;

/// <summary>What the codec needs of a list, a dictionary or a queue whose elements are rows.</summary>
internal interface IStoredCollection
{
    /// <summary>The elements that exist as objects, by their positions or keys.</summary>
    IEnumerable<(object? Key, object? Value)> Loaded { get; }

    /// <summary>Whether a type is such a collection. Its last type argument is that of its elements.</summary>
    static bool Is(Type type) => type.IsAssignableTo(typeof(IStoredCollection));

    object? ElementAt(object key);

    /// <summary>Fills an empty collection from a handle, or from the JSON of an ordinary collection.</summary>
    void Read(ref Utf8JsonReader json, JsonSerializerOptions options);

    void Write(Utf8JsonWriter json, JsonSerializerOptions options);
}
