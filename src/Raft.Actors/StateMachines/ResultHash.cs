using System.Buffers;
using System.IO.Hashing;
using Raft.Actors.Protocol;

namespace Raft.Actors.StateMachines;

/// <summary>
/// The hash of a command's result. In JSON it ignores the order of members and elements: that of a dictionary or a set depends on
/// the process, and on when the state was last restored, so healthy replicas would seem to differ. Pure.
/// </summary>
internal static class ResultHash
{
    private static readonly SearchValues<byte> Punctuation = SearchValues.Create(",[]{}"u8);

    public static ulong Of(ReadOnlySpan<byte> result, LogIndex index)
    {
        if (!EndsWithJson(result)) return XxHash3.HashToUInt64(result, index.Value);

        // Unlike a parser, a sum over the pieces between the punctuation accepts any bytes, such as an envelope before the JSON.
        var sum = 0UL;
        for (int end; (end = result.IndexOfAny(Punctuation)) >= 0; result = result[(end + 1)..])
            sum += XxHash3.HashToUInt64(result[..end], index.Value) + result[end];
        return sum;
    }

    private static bool EndsWithJson(ReadOnlySpan<byte> result) => result switch
    {
        [.., (byte)'}'] => result.Contains((byte)'{'),
        [.., (byte)']'] => result.Contains((byte)'['),
        _ => false,
    };
}
