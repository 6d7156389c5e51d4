using System.Globalization;

namespace Raft.Testing;

/// <summary>Damages valid inputs at random, the same way in each run. <c>./dev fuzz</c> makes many more than the tests.</summary>
public static class Fuzzer
{
    private static readonly byte[] Edges = [0, 1, 0x7f, 0x80, 0xff];

    /// <summary>The number of inputs.</summary>
    public static int Count { get; } =
        int.Parse(Environment.GetEnvironmentVariable("FUZZ_INPUTS") ?? "20000", CultureInfo.InvariantCulture);

    /// <summary>Returns damaged inputs, each with the index of the valid one that it was.</summary>
    public static IEnumerable<(int Sample, byte[] Bytes)> Inputs(IReadOnlyList<byte[]> samples)
    {
        var random = new Random(19);
        for (var i = 0; i < Count; i++)
        {
            var sample = random.Next(samples.Count);
            var bytes = samples[sample];
            for (var left = random.Next(1, 4); left > 0; left--)
                bytes = Damage(bytes, samples[random.Next(samples.Count)], random);
            yield return (sample, bytes);
        }
    }

    private static byte[] Damage(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> other, Random random)
    {
        if (bytes.IsEmpty) return other.ToArray();
        var at = random.Next(bytes.Length);
        return random.Next(7) switch
        {
            0 => [.. bytes[..at], (byte)(bytes[at] ^ (1 << random.Next(8))), .. bytes[(at + 1)..]],
            1 => [.. bytes[..at], (byte)random.Next(256), .. bytes[(at + 1)..]],
            2 => [.. bytes[..at], Edges[random.Next(Edges.Length)], .. bytes[(at + 1)..]],
            3 => [.. bytes[..at], .. bytes[random.Next(at, bytes.Length + 1)..]],
            4 => [.. bytes[..at], .. Enumerable.Repeat(byte.MaxValue, random.Next(1, 10)), .. bytes[at..]],
            5 => [.. bytes[..at], .. other[random.Next(other.Length + 1)..]],
            _ => [.. bytes, .. other],
        };
    }
}
