using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Google.Protobuf;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>
/// Bytes that remember the value from which they were written, so that a reader in the same process need not parse them. Wherever
/// they are copied or sent, they are plain bytes.
/// </summary>
internal static class Written
{
    /// <param name="value">A value that nobody changes from now on.</param>
    /// <param name="bytes">Its bytes.</param>
    public static ReadOnlyMemory<byte> From<T>(T value, byte[] bytes) => new Source<T>(value, bytes).Memory;

    /// <summary>Writes a message that nobody changes from now on.</summary>
    public static ReadOnlyMemory<byte> From<T>(T message)
        where T : IMessage => From(message, message.ToByteArray());

    /// <returns>False if the bytes have to be parsed.</returns>
    public static bool TryGet<T>(ReadOnlyMemory<byte> bytes, [MaybeNullWhen(false)] out T value)
    {
        var isWhole = MemoryMarshal.TryGetMemoryManager(bytes, out Source<T>? source) && source.GetSpan().Length == bytes.Length;
        value = isWhole ? source!.Value : default;
        return isWhole;
    }

    private sealed class Source<T>(T value, byte[] bytes) : MemoryManager<byte>
    {
        public T Value => value;

        public override Span<byte> GetSpan() => bytes;

        public override MemoryHandle Pin(int elementIndex = 0) => bytes.AsMemory(elementIndex).Pin();

        public override void Unpin()
        {
        }

        protected override bool TryGetArray(out ArraySegment<byte> segment)
        {
            segment = bytes;
            return true;
        }

        protected override void Dispose(bool disposing)
        {
        }
    }
}
