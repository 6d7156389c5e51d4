using System.Buffers.Text;
using System.Runtime.InteropServices;

namespace Raft.Benchmarks.Typed;

/// <summary>Texts that follow from a number, and that a store can hardly compress.</summary>
internal static class Filler
{
    /// <summary>Returns 192 characters.</summary>
    public static string Of(int number)
    {
        Span<uint> words = stackalloc uint[36];
        var state = (ulong)number;
        foreach (ref var word in words)
        {
            state = unchecked((state * 6_364_136_223_846_793_005) + 1_442_695_040_888_963_407);
            word = (uint)(state >> 32);
        }

        return Base64Url.EncodeToString(MemoryMarshal.AsBytes(words));
    }
}
