using System.Text.Json;
using System.Text.Json.Serialization;
using Google.Protobuf;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Stores a message of Google.Protobuf as its bytes, in Base64. They know fields by their numbers and keep unknown ones, so such
/// a type changes by the rules of Protobuf.
/// </summary>
internal sealed class ProtobufConverter : JsonConverterFactory
{
    public static ProtobufConverter Instance { get; } = new();

    public override bool CanConvert(Type typeToConvert) => typeToConvert == typeof(ByteString)
        || (typeToConvert.IsAssignableTo(typeof(IMessage)) && typeToConvert.GetConstructor(Type.EmptyTypes) is not null
            && !typeToConvert.IsDefined(typeof(JsonConverterAttribute), inherit: false));

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        typeToConvert == typeof(ByteString)
            ? new OfBytes()
            : (JsonConverter)Activator.CreateInstance(typeof(OfMessage<>).MakeGenericType(typeToConvert))!;

    private sealed class OfBytes : JsonConverter<ByteString>
    {
        public override ByteString Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            UnsafeByteOperations.UnsafeWrap(reader.GetBytesFromBase64());

        public override void Write(Utf8JsonWriter writer, ByteString value, JsonSerializerOptions options) =>
            writer.WriteBase64StringValue(value.Span);
    }

    private sealed class OfMessage<T> : JsonConverter<T>
        where T : IMessage, new()
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var message = new T();
            message.MergeFrom(reader.GetBytesFromBase64());
            return message;
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteBase64StringValue(value.ToByteArray());
    }
}
