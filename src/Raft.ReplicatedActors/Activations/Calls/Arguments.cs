using System.Globalization;
using System.IO.Hashing;
using System.Text;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>Hashes the arguments of a call, by which another run of the handler recognises the call.</summary>
internal static class Arguments
{
    /// <param name="method">Names the receiver and the method.</param>
    /// <param name="message">The serialized arguments. Dates are found only in JSON.</param>
    /// <param name="isLeftOut">Says, for each date in turn, whether it may differ from run to run.</param>
    public static UInt128 Hash(string method, ReadOnlySpan<byte> message, Predicate<DateTimeOffset> isLeftOut)
    {
        var (hash, start) = (new XxHash128(), 0);
        hash.Append(Encoding.UTF8.GetBytes(method));
        foreach (var text in message.Split((byte)'"'))
        {
            if (!IsDate(message[text], out var date) || !isLeftOut(date)) continue;
            hash.Append(message[start..text.Start]);
            start = text.End.Value;
        }

        hash.Append(message[start..]);
        return hash.GetCurrentHashAsUInt128();
    }

    private static bool IsDate(ReadOnlySpan<byte> text, out DateTimeOffset date)
    {
        date = default;
        return text is { Length: >= 19 and <= 33 } && text[4] == '-' && text[10] == 'T' && DateTimeOffset.TryParse(
            Encoding.UTF8.GetString(text), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out date);
    }
}
