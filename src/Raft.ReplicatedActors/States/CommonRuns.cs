using System.Buffers;
using System.Numerics;

namespace Raft.ReplicatedActors.States;

/// <summary>Bytes that two states have in common.</summary>
/// <param name="Before">Where they begin in the old state.</param>
/// <param name="After">Where they begin in the new state.</param>
/// <param name="Length">Their number.</param>
internal readonly record struct CommonRun(int Before, int After, int Length);

/// <summary>
/// Finds what a new state has of the old one, in linear time: the common beginning and end, and between them the old state's
/// blocks at any offset, by a rolling hash (Rabin and Karp).
/// </summary>
internal static class CommonRuns
{
    private const int MinBlock = 16;
    private const int MaxBlock = 128;
    private const uint Factor = 0x01000193;

    /// <summary>Returns the runs in the order of the new state, in which they don't overlap.</summary>
    public static List<CommonRun> Find(ReadOnlySpan<byte> before, ReadOnlySpan<byte> after)
    {
        var runs = new List<CommonRun>();
        var first = before.CommonPrefixLength(after);
        if (first < StateDelta.MinCopy) first = 0;
        var last = CommonSuffixLength(before[first..], after[first..]);
        if (last < StateDelta.MinCopy) last = 0;

        if (first > 0) runs.Add(new(0, 0, first));
        FindBlocks(before[first..^last], after[first..^last], first, runs);
        if (last > 0) runs.Add(new(before.Length - last, after.Length - last, last));
        return runs;
    }

    private static void FindBlocks(ReadOnlySpan<byte> before, ReadOnlySpan<byte> after, int offset, List<CommonRun> runs)
    {
        var block = Math.Clamp(before.Length / 16_384, MinBlock, MaxBlock);
        if (before.Length < block || after.Length < block) return;
        var size = (int)BitOperations.RoundUpToPowerOf2((uint)(before.Length / block)) * 4;
        var rented = ArrayPool<int>.Shared.Rent(size);
        var starts = rented.AsSpan(0, size);
        starts.Fill(-1);

        // Backwards: of equal blocks the first one stays, whose run is the longest.
        for (var start = ((before.Length / block) - 1) * block; start >= 0; start -= block)
            starts[Slot(Hash(before.Slice(start, block)), size)] = start;

        for (var covered = 0; NextRun(before, after, covered, starts, block) is { } run; covered = run.After + run.Length)
            runs.Add(new(run.Before + offset, run.After + offset, run.Length));
        ArrayPool<int>.Shared.Return(rented);
    }

    /// <summary>
    /// The search begins within the previous run. That run may be a text which many elements share, and then the block that
    /// finds the right element begins within it.
    /// </summary>
    private static CommonRun? NextRun(
        ReadOnlySpan<byte> before, ReadOnlySpan<byte> after, int covered, ReadOnlySpan<int> starts, int block)
    {
        var at = Math.Max(0, covered + StateDelta.MinCopy - block);
        if (at > after.Length - block) return null;
        var leaving = 1u;
        for (var i = 0; i < block; i++) leaving *= Factor;
        for (var hash = Hash(after.Slice(at, block)); ; at++)
        {
            var start = starts[Slot(hash, starts.Length)];
            if (start >= 0 && before[start..].CommonPrefixLength(after[at..]) is var length && length >= block)
            {
                var back = at > covered ? CommonSuffixLength(before[..start], after[covered..at]) : at - covered;
                return new(start - back, at - back, length + back);
            }

            if (at == after.Length - block) return null;
            hash = (hash * Factor) + after[at + block] - (after[at] * leaving);
        }
    }

    private static uint Hash(ReadOnlySpan<byte> block)
    {
        var hash = 0u;
        foreach (var value in block) hash = (hash * Factor) + value;
        return hash;
    }

    private static int Slot(uint hash, int size) => (int)(((ulong)(hash * 0x9E3779B1) * (uint)size) >> 32);

    private static int CommonSuffixLength(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        const int Step = 256;
        var (length, most) = (0, Math.Min(one.Length, other.Length));
        while (length + Step <= most && one[^(length + Step)..^length].SequenceEqual(other[^(length + Step)..^length]))
            length += Step;
        while (length < most && one[^(length + 1)] == other[^(length + 1)]) length++;
        return length;
    }
}
