using System.Text.Json;
using System.Text.Json.Serialization;

namespace Raft.ReplicatedActors.Typed;

/// <summary>
/// Stores a reference to an actor as text, such as <c>"ICounter/apples"</c>. It keeps its own interface, because the declared one
/// may be a base that several classes implement.
/// </summary>
internal sealed class ReferenceConverter : JsonConverterFactory
{
    [ThreadStatic]
    private static IActorClient? _reader;

    public static ReferenceConverter Instance { get; } = new();

    /// <summary>Sets the client of the references that this thread reads, and returns the one before.</summary>
    public static IActorClient? Exchange(IActorClient? reader)
    {
        (var former, _reader) = (_reader, reader);
        return former;
    }

    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert.IsInterface && typeToConvert.IsAssignableTo(typeof(IActor));

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(typeToConvert))!;

    private sealed class Typed<TActor> : JsonConverter<TActor>
        where TActor : class, IActor
    {
        public override TActor Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Parse(reader.GetString()!);

        public override TActor ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Parse(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, TActor value, JsonSerializerOptions options) =>
            writer.WriteStringValue(TextOf(value));

        public override void WriteAsPropertyName(Utf8JsonWriter writer, TActor value, JsonSerializerOptions options) =>
            writer.WritePropertyName(TextOf(value));

        private static string TextOf(TActor value) => value switch
        {
            ActorProxy { Options.Key: not null } keyed => throw new ActorDefinitionException(
                $"The reference to {keyed} can't be stored or sent with its idempotency key: pass the key beside it."),
            ActorProxy proxy => proxy.ToString(),
            ReplicatedActor own => $"{MostSpecificOf(own.GetType()).Name}/{own.Context.Name}",
            StatelessWorker own => $"{MostSpecificOf(own.GetType()).Name}/{own.Name}",
            _ => throw new ActorDefinitionException(
                $"A {value.GetType().Name} is not an actor, so it can't be stored or sent as {typeof(TActor).Name}. To reach "
                + "code outside of the actors, publish events and watch them there."),
        };

        private static ActorInterface MostSpecificOf(Type actor) => ActorInterface.AllOf(actor)
            .Where(one => one.Type.IsAssignableTo(typeof(TActor)))
            .MaxBy(one => one.Type.GetInterfaces().Length)!;

        private static TActor Parse(string text)
        {
            var at = text.IndexOf('/', StringComparison.Ordinal);
            var actor = at < 0 ? null : ActorInterface.Find(text[..at], typeof(TActor));
            try
            {
                var reference = actor?.Refer(text[(at + 1)..]) ?? throw (at < 0
                    ? new JsonException($"The text is not a reference to an {typeof(TActor).Name}.")
                    : new ActorDefinitionException(
                        $"A reference to an {text[..at]} can't be read as an {typeof(TActor).Name}. If the interface was "
                        + $"renamed, give it [StoredName(\"{text[..at]}\")]."));
                return (TActor)(object)(_reader is null ? reference : reference.With(new CallOptions { Client = _reader }));
            }
            catch (ArgumentException e)
            {
                throw new JsonException(e.Message, e);
            }
        }
    }
}
