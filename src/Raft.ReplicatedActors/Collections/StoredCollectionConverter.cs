using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Raft.ReplicatedActors.Collections;

/// <summary>Writes and reads stored collections as JSON. It is public only for generated JSON contexts.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StoredCollectionConverter : JsonConverterFactory
{
    /// <inheritdoc/>
    public override bool CanConvert(Type typeToConvert) => IStoredCollection.Is(typeToConvert);

    /// <inheritdoc/>
    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Of<>).MakeGenericType(typeToConvert))!;

    private sealed class Of<TCollection> : JsonConverter<TCollection>
        where TCollection : IStoredCollection, new()
    {
        public override TCollection Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var collection = new TCollection();
            collection.Read(ref reader, options);
            return collection;
        }

        public override void Write(Utf8JsonWriter writer, TCollection value, JsonSerializerOptions options) =>
            value.Write(writer, options);
    }
}
