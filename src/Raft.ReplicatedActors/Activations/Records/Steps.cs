using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Records;

/// <summary>Describes a call so that another run of its handler, and an operator, can recognise it.</summary>
internal static class Steps
{
    private const int TextBytes = 120;

    /// <summary>The default values that JSON writes as texts: those of a Guid, of dates and of times.</summary>
    private static readonly string[] Defaults =
        [$"{Guid.Empty}", "0001-01-01", "0001-01-01T00:00:00", "0001-01-01T00:00:00+00:00", "00:00:00"];

    /// <param name="kind">Whether it is a command or a query.</param>
    /// <param name="call">The call.</param>
    /// <param name="method">The short name of its type, which is the same whatever other handlers the receiver has.</param>
    /// <param name="key">Its idempotency key, if it has one.</param>
    public static RecordStep Of(StepKind kind, Call call, string method, IdempotencyKey? key = null)
    {
        var message = call.Message.Span;
        var seed = key is { } given ? (long)Hash(given.Value) : 0;
        var step = new RecordStep { Kind = kind, Actor = ActorKey.Of(call.Kind, call.Name), Method = method };
        (step.Shape, step.Hash) = (call.ShapeId, XxHash3.HashToUInt64(message, seed));
        step.Text = message.Length <= TextBytes ? call.Message : ByteString.CopyFrom(message[..TextBytes]);
        if (message is [(byte)'{', ..]) step.Values = HashValues(message, seed);
        return step;
    }

    /// <summary>A member that only one of two builds has makes no difference if it is false, 0, null or empty.</summary>
    public static bool HasArgumentsOf(this RecordStep step, RecordStep other) =>
        step.Hash == other.Hash || (step.Shape != other.Shape && step.Values != 0 && step.Values == other.Values);

    public static string Describe(this RecordStep step) => step.Method.Length == 0
        ? "a command under release 0.5"
        : $"{step.Method} {step.Arguments()} to {step.Actor}";

    public static string Arguments(this RecordStep step) =>
        step.Text.ToStringUtf8() + (step.Text.Length == TextBytes ? "…" : "");

    /// <summary>Returns what the id of a handler's command derives from, besides the handler's identity.</summary>
    /// <param name="step">The command.</param>
    /// <param name="caller">The key of the handler's actor.</param>
    /// <param name="number">Counts the commands with the same receiver and method, from 1.</param>
    public static string PositionOf(RecordStep step, string caller, int number) =>
        $"{number} {caller.Length} {step.Actor.Length} {step.Method.Length} {caller}{step.Actor}{step.Method}";

    public static ulong Hash(string text) => XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(text));

    /// <returns>0 if the program has a codec of its own.</returns>
    private static ulong HashValues(ReadOnlySpan<byte> message, long seed)
    {
        try
        {
            var json = new Utf8JsonReader(message, new JsonReaderOptions { MaxDepth = int.MaxValue });
            json.Read();
            return Mix([], HashValue(ref json) + (ulong)seed);
        }
        catch (JsonException)
        {
            return 0;
        }
    }

    /// <summary>Returns 0 for an empty value. The order of members counts: they may be the keys of a dictionary.</summary>
    private static ulong HashValue(ref Utf8JsonReader json)
    {
        var (kind, hash) = (json.TokenType, 0UL);
        if (kind is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
            return IsEmpty(ref json) ? 0 : Mix(json.ValueSpan, (ulong)kind);
        while (json.Read() && json.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
        {
            var name = kind == JsonTokenType.StartObject ? json.ValueSpan : [];
            if (kind == JsonTokenType.StartObject) json.Read();
            var value = HashValue(ref json);
            if (value != 0 || kind == JsonTokenType.StartArray) hash = Mix(name, (31 * hash) + value);
        }

        return hash;
    }

    private static bool IsEmpty(ref Utf8JsonReader json) => json.TokenType switch
    {
        JsonTokenType.Number => !json.ValueSpan.ContainsAnyExcept("0."u8),
        JsonTokenType.String => json.ValueSpan.IsEmpty
            || (json.ValueSpan.StartsWith("00"u8) && Defaults.Contains(json.GetString()!)),
        var other => other != JsonTokenType.True,
    };

    private static ulong Mix(ReadOnlySpan<byte> bytes, ulong hash) => XxHash3.HashToUInt64(bytes, (long)hash);
}
