using System.Buffers.Binary;

namespace Raft.Actors.Remote.Tcp;

/// <summary>
/// Divides the bytes of a connection into messages. Each one follows its length, 4 bytes in little-endian order, as in Akka.NET's
/// own transport, so that both understand each other. Pure.
/// </summary>
/// <param name="maxBytes">Maximum length of a message in bytes.</param>
internal sealed class FrameReader(int maxBytes)
{
    /// <summary>Size of the length in bytes.</summary>
    public const int HeaderBytes = sizeof(int);

    private readonly byte[] _header = new byte[HeaderBytes];
    private byte[]? _message;
    private int _filled;

    /// <summary>Reads the next bytes of the connection.</summary>
    /// <param name="bytes">The bytes.</param>
    /// <param name="onMessage">Called with each message that is complete; it owns the array.</param>
    /// <exception cref="InvalidDataException">The length of a message is not valid: these are not messages of Akka.</exception>
    public void Read(ReadOnlySpan<byte> bytes, Action<byte[]> onMessage)
    {
        while (bytes.Length > 0)
        {
            var target = _message ?? _header;
            var taken = Math.Min(target.Length - _filled, bytes.Length);
            bytes[..taken].CopyTo(target.AsSpan(_filled));
            bytes = bytes[taken..];
            _filled += taken;
            if (_filled < target.Length) return;
            _filled = 0;
            if (_message is null)
            {
                _message = new byte[LengthOf(_header)];
                continue;
            }

            _message = null;
            onMessage(target);
        }
    }

    private int LengthOf(ReadOnlySpan<byte> header) =>
        BinaryPrimitives.ReadInt32LittleEndian(header) is var length && length > 0 && length <= maxBytes
            ? length
            : throw new InvalidDataException($"A message of {length} bytes was announced; 1 to {maxBytes} are allowed.");
}
