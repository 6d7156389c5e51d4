namespace Raft.ReplicatedActors.Protocol;

/// <summary>Estimates from the JSON of a value how much memory its objects take.</summary>
internal static class ObjectSize
{
    /// <summary>The least that they take for each byte.</summary>
    public const long PerByte = 3;

    /// <summary>So many places of a large value are looked at, so that the estimate costs the same for any size.</summary>
    private const int Samples = 8;
    private const int SampleBytes = 256;

    public static long Of(ReadOnlySpan<byte> json)
    {
        if (json.Length <= Samples * SampleBytes) return OfAll(json);
        var (sum, stride) = (0L, (json.Length - SampleBytes) / (Samples - 1));
        for (var i = 0; i < Samples; i++) sum += OfAll(json.Slice(i * stride, SampleBytes));
        return sum * json.Length / (Samples * SampleBytes);
    }

    /// <summary>Counts an object, a list with its array, the header of a string, and a reference.</summary>
    private static long OfAll(ReadOnlySpan<byte> json) => Math.Max(
        PerByte * json.Length,
        json.Length + (40L * json.Count((byte)'{')) + (64L * json.Count((byte)'[')) + (12L * json.Count((byte)'"'))
            + (8L * json.Count((byte)',')));
}
