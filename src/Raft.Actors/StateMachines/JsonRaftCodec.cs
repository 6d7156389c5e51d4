using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.StateMachines;

/// <summary>Writes JSON with System.Text.Json.</summary>
public sealed class JsonRaftCodec : IRaftCodec, IJsonCodec
{
    private readonly Func<Type, JsonTypeInfo?> _typeInfo;
    private readonly string _source;

    /// <summary>Uses source-generated serializers.</summary>
    /// <param name="types">The context that has <c>[JsonSerializable]</c> for each type.</param>
    public JsonRaftCodec(JsonSerializerContext types)
        : this(types.Options, types.GetTypeInfo, types.GetType().Name)
    {
    }

    /// <summary>Uses serializers that are created at run time, for any type.</summary>
    /// <param name="options">The options. All nodes must have the same ones.</param>
    public JsonRaftCodec(JsonSerializerOptions options)
        : this(options, options.GetTypeInfo, "the resolvers of the options")
    {
        // JsonSerializer does this at its first call, and GetTypeInfo does not.
        if (options.TypeInfoResolver is null && JsonSerializer.IsReflectionEnabledByDefault)
            options.TypeInfoResolver = JsonSerializerOptions.Default.TypeInfoResolver;
    }

    private JsonRaftCodec(JsonSerializerOptions options, Func<Type, JsonTypeInfo?> typeInfo, string source) =>
        (Options, _typeInfo, _source) = (options, typeInfo, source);

    internal JsonSerializerOptions Options { get; }

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The context lacks the type.</exception>
    public void Write<T>(IBufferWriter<byte> bytes, T value)
    {
        using var writer = new Utf8JsonWriter(bytes);
        JsonSerializer.Serialize(writer, value, TypeInfo<T>());
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The context lacks the type.</exception>
    public T Read<T>(ReadOnlySequence<byte> bytes)
    {
        try
        {
            var reader = new Utf8JsonReader(bytes);
            return JsonSerializer.Deserialize(ref reader, TypeInfo<T>())!;
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            throw new FormatException($"The bytes are not a valid {typeof(T).Name}: {e.Message}", e);
        }
    }

    /// <summary>Returns how values of a type are written and read; null if the context lacks the type.</summary>
    internal JsonTypeInfo? Find(Type type) => _typeInfo(type);

    JsonTypeInfo IJsonCodec.ContractOf(Type type) => ContractOf(type);

    ReadOnlyMemory<byte> IJsonCodec.WriteChecked<T>(T value, out string? loss)
    {
        var (written, type) = (this.Write(value), TypeInfo<T>());
        loss = type.Kind == JsonTypeInfoKind.None ? null : UnwrittenMembers.In(type, value);
        return written;
    }

    private JsonTypeInfo<T> TypeInfo<T>() => (JsonTypeInfo<T>)ContractOf(typeof(T));

    private JsonTypeInfo ContractOf(Type type) =>
        _typeInfo(type) ?? throw new ArgumentException($"Add [JsonSerializable(typeof({type.Name}))] to {_source}.");
}
