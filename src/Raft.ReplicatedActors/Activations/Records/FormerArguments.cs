using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;
using System.Text.Json;

namespace Raft.ReplicatedActors.Activations.Records;

/// <summary>Hashes the arguments of a call as release 0.5 did, to recognise the calls in its data.</summary>
internal static class FormerArguments
{
    /// <summary>Further values share their hashes with earlier ones.</summary>
    private const int MaxValues = 16;

    /// <summary>Returns a hash of the whole call.</summary>
    /// <param name="method">Names the receiver and the method.</param>
    /// <param name="message">The serialized arguments. Single values are found only in JSON.</param>
    /// <param name="replace">Returns, for each date in turn, what is hashed in its place; null to hash the date.</param>
    /// <param name="values">Gets a hash of each value.</param>
    public static UInt128 Hash(
        string method, ReadOnlySpan<byte> message, Func<DateTimeOffset, long?> replace, IList<uint>? values)
    {
        var (hash, hashed, count) = (new XxHash128(), 0, 0);
        var json = new Utf8JsonReader(message);
        Span<byte> number = stackalloc byte[sizeof(long)];
        hash.Append(Encoding.UTF8.GetBytes(method));
        while (message is [(byte)'{', ..] && TryRead(ref json))
        {
            var isText = json.TokenType == JsonTokenType.String;
            if (!isText && json.TokenType is not (JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False)) continue;
            scoped var value = json.ValueSpan;
            if (isText && json.TryGetDateTimeOffset(out var date) && replace(date) is { } ticks)
            {
                BinaryPrimitives.WriteInt64LittleEndian(number, ticks);
                value = number;
                hash.Append(message[hashed..(int)json.TokenStartIndex]);
                hash.Append(value);
                hashed = (int)json.BytesConsumed;
            }

            if (values is null) continue;
            var single = (XxHash32.HashToUInt32(value) << 1) | (isText && json.TryGetGuid(out _) ? 1u : 0);
            if (count++ < MaxValues) values.Add(single);
            else values[count % MaxValues] += single << 1;
        }

        hash.Append(message[hashed..]);
        return hash.GetCurrentHashAsUInt128();
    }

    private static bool TryRead(ref Utf8JsonReader json)
    {
        try
        {
            return json.Read();
        }
        catch (JsonException)
        {
            // The program has a codec of its own.
            return false;
        }
    }
}
