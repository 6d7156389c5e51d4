using System.IO.Pipelines;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Writes to a client without copying more than a little ahead of it, since a slow one would keep that copy.</summary>
internal static class LargeWrites
{
    /// <summary>Bytes up to this size are written at once, and draw on no budget.</summary>
    public const int PartBytes = 16 << 10;

    public static async Task WriteInPartsAsync(this PipeWriter client, ReadOnlyMemory<byte> bytes, CancellationToken aborted)
    {
        for (var at = 0; at < bytes.Length; at += PartBytes)
            await client.WriteAsync(bytes.Slice(at, Math.Min(PartBytes, bytes.Length - at)), aborted).ConfigureAwait(false);
    }
}
