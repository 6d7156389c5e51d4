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
        if (message is [(byte)'{', ..]) HashJson(step, message, seed);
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

    private static void HashJson(RecordStep step, ReadOnlySpan<byte> message, long seed)
    {
        try
        {
            var json = new Utf8JsonReader(message, new JsonReaderOptions { MaxDepth = int.MaxValue });
            json.Read();
            var (all, values) = HashValue(ref json);
            (step.Hash, step.Values) = (Mix([], all + (ulong)seed), Mix([], values + (ulong)seed));
        }
        catch (JsonException)
        {
            // The program has a codec of its own, so the bytes count.
        }
    }

    /// <summary>The members of an object count in any order. The second hash leaves out the empty ones.</summary>
    private static (ulong All, ulong Values) HashValue(ref Utf8JsonReader json)
    {
        var kind = json.TokenType;
        var (all, values) = (Mix(json.ValueSpan, (ulong)kind), 0UL);
        if (kind is not (JsonTokenType.StartObject or JsonTokenType.StartArray)) return (all, IsEmpty(ref json) ? 0 : all);
        while (json.Read() && json.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
        {
            if (kind == JsonTokenType.StartArray)
            {
                var item = HashValue(ref json);
                (all, values) = (Mix([], (31 * all) + item.All), Mix([], (31 * values) + item.Values));
                continue;
            }

            var name = json.ValueSpan;
            json.Read();
            var member = HashValue(ref json);
            (all, values) = (all + Mix(name, member.All), values + (member.Values == 0 ? 0 : Mix(name, member.Values)));
        }

        return (all, values);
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
