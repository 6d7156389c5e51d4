using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Hashes the stored members of a state, so that replicas can compare it (docs/design/node.md). It ignores what depends on the
/// process or on the last restore: the order of elements, the spelling of numbers, and the time zone.
/// </summary>
internal static class StateHash
{
    /// <summary>Identifies the code that decides which members a state has. Never 0.</summary>
    public static ulong BuildOf(TypeGraph graph, Type machine) => graph.Types
        .SelectMany(type => type.GenericTypeArguments.Append(type)).Where(type => !Fields.IsOfDotNet(type))
        .Concat([machine, typeof(StateHash)]).Select(type => type.Module.ModuleVersionId).Distinct()
        .Aggregate(0UL, (sum, module) => sum + XxHash3.HashToUInt64(module.ToByteArray())) | 1;

    /// <returns>Null if code of the program writes or reads the state, so that a restored one may rightly differ.</returns>
    public static ulong? Of<T>(TypeGraph graph, T state)
    {
        if (graph.MayDiffer || graph.HasOptionalFields) return null;
        var written = JsonOutput.WriteFields(state, (JsonTypeInfo<T>)graph.Contract);
        var json = new Utf8JsonReader(written, new JsonReaderOptions { MaxDepth = int.MaxValue });
        json.Read();
        return OfNext(ref json);
    }

    /// <summary>Hashes the value or the member at the reader, and leaves that at its last token.</summary>
    private static ulong OfNext(ref Utf8JsonReader json)
    {
        switch (json.TokenType)
        {
            case JsonTokenType.StartObject or JsonTokenType.StartArray:
                var sum = 0UL;
                while (json.Read() && json.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
                    sum += OfNext(ref json);
                return Mix(sum, seed: 0);
            case JsonTokenType.PropertyName:
                var name = OfText(ref json);
                json.Read();
                return Mix(OfNext(ref json), name);
            case JsonTokenType.String:
                return OfText(ref json);
            case JsonTokenType.Number when json.TryGetDouble(out var number):
                return Mix(BitConverter.DoubleToUInt64Bits(number == 0 ? 0 : number), seed: 1);
            default:
                return XxHash3.HashToUInt64(json.ValueSpan);
        }
    }

    private static ulong OfText(ref Utf8JsonReader json) =>
        json.ValueSpan is [.., (byte)':', _, _] && json.GetString() is [.., '+' or '-', _, _, _, _, _] text
        && DateTimeOffset.TryParseExact(
            text, "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz", CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            ? Mix((ulong)time.UtcTicks, seed: 2)
            : XxHash3.HashToUInt64(json.ValueSpan);

    private static ulong Mix(ulong value, ulong seed) =>
        XxHash3.HashToUInt64(MemoryMarshal.AsBytes(new ReadOnlySpan<ulong>(in value)), (long)seed);
}
