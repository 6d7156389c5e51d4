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
        : $"{step.Method} {step.Text.ToStringUtf8()}{(step.Text.Length == TextBytes ? "…" : "")} to {step.Actor}";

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
            return XxHash3.HashToUInt64("values"u8, seed + (long)HashValue(ref json));
        }
        catch (JsonException)
        {
            return 0;
        }
    }

    /// <summary>Returns 0 for an empty value. The members of an object count in any order.</summary>
    private static ulong HashValue(ref Utf8JsonReader json)
    {
        var hash = 0UL;
        switch (json.TokenType)
        {
            case JsonTokenType.StartObject:
                while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
                {
                    var name = json.ValueSpan;
                    json.Read();
                    if (HashValue(ref json) is not 0 and var value) hash += XxHash3.HashToUInt64(name, (long)value);
                }

                return hash;
            case JsonTokenType.StartArray:
                while (json.Read() && json.TokenType != JsonTokenType.EndArray)
                    hash = XxHash3.HashToUInt64(","u8, (long)((31 * hash) + HashValue(ref json)));
                return hash;
            case JsonTokenType.String when json.ValueSpan.Length > 0:
            case JsonTokenType.Number when json.ValueSpan.ContainsAnyExcept("0."u8):
            case JsonTokenType.True:
                return XxHash3.HashToUInt64(json.ValueSpan, (long)json.TokenType);
            default:
                return 0;
        }
    }
}
