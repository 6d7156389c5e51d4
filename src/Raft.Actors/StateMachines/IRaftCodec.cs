using System.Buffers;

namespace Raft.Actors.StateMachines;

/// <summary>
/// Turns commands, queries, their results and states into bytes and back. The log keeps commands for years, so a later version
/// must read what an earlier one wrote. Thread-safe.
/// </summary>
/// <example>
/// With the package MessagePack:
/// <code>
/// internal sealed class MessagePackCodec : IRaftCodec
/// {
///     public void Write&lt;T&gt;(IBufferWriter&lt;byte&gt; bytes, T value) =&gt; MessagePackSerializer.Serialize(bytes, value);
///
///     public T Read&lt;T&gt;(ReadOnlySequence&lt;byte&gt; bytes)
///     {
///         try { return MessagePackSerializer.Deserialize&lt;T&gt;(bytes); }
///         catch (MessagePackSerializationException e) { throw new FormatException(e.Message, e); }
///     }
/// }
/// </code>
/// </example>
public interface IRaftCodec
{
    /// <summary>Writes a value.</summary>
    /// <typeparam name="T">The type as which it is read again.</typeparam>
    /// <param name="bytes">Receives the bytes.</param>
    /// <param name="value">The value.</param>
    void Write<T>(IBufferWriter<byte> bytes, T value);

    /// <summary>Reads a value.</summary>
    /// <typeparam name="T">The type as which it was written.</typeparam>
    /// <param name="bytes">The bytes. Copy what you keep.</param>
    /// <exception cref="FormatException">The bytes are not a value of that type.</exception>
    T Read<T>(ReadOnlySequence<byte> bytes);
}

/// <summary>Shortcuts for whole values.</summary>
internal static class RaftCodecExtensions
{
    /// <summary>Returns the bytes of a value.</summary>
    public static ReadOnlyMemory<byte> Write<T>(this IRaftCodec codec, T value)
    {
        var bytes = new ArrayBufferWriter<byte>();
        codec.Write(bytes, value);
        return bytes.WrittenMemory;
    }
}
