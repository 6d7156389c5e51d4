namespace Raft.Actors.Effects;

/// <summary>The content of a log entry that removes delivered effects: their ids, 16 bytes each.</summary>
internal static class EffectIds
{
    private const int GuidBytes = 16;

    /// <summary>Whether the bytes are ids.</summary>
    public static bool AreValid(ReadOnlyMemory<byte> bytes) => bytes.Length > 0 && bytes.Length % GuidBytes == 0;

    /// <summary>The number of ids that fit into an entry.</summary>
    public static int Fitting(int bytes) => bytes / GuidBytes;

    public static ReadOnlyMemory<byte> Encode(IReadOnlyList<Guid> ids)
    {
        var bytes = new byte[ids.Count * GuidBytes];
        for (var i = 0; i < ids.Count; i++) ids[i].TryWriteBytes(bytes.AsSpan(i * GuidBytes), bigEndian: true, out _);
        return bytes;
    }

    public static IEnumerable<Guid> Decode(ReadOnlyMemory<byte> bytes)
    {
        for (var at = 0; at + GuidBytes <= bytes.Length; at += GuidBytes)
            yield return new Guid(bytes.Span.Slice(at, GuidBytes), bigEndian: true);
    }
}
