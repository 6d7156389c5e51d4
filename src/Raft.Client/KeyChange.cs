using System.Text;

namespace Raft.Client;

/// <summary>A key was written or deleted.</summary>
/// <param name="key">The key.</param>
/// <param name="bytes">The new value; null if the key was deleted.</param>
/// <param name="index">The log index of the write.</param>
public sealed class KeyChange(string key, ReadOnlyMemory<byte>? bytes, long index)
{
    /// <summary>The key.</summary>
    public string Key => key;

    /// <summary>The new value; null if the key was deleted.</summary>
    public ReadOnlyMemory<byte>? Bytes => bytes;

    /// <summary>The new value, read as UTF-8; null if the key was deleted.</summary>
    public string? Text => bytes is { } value ? Encoding.UTF8.GetString(value.Span) : null;

    /// <summary>The log index of the write. The changes of one transaction, or of the end of a lease, share it.</summary>
    public long Index { get; } = index;

    /// <summary>
    /// The index after which a new watch misses no later change: <see cref="Index"/>, or the one before it if the write has
    /// further changes. The new watch then repeats the earlier changes of that write.
    /// </summary>
    public long ResumeAfter { get; internal init; } = index;

    /// <summary>Whether the watch gets no further change of this write, so that a transaction is complete.</summary>
    public bool IsLast => ResumeAfter == Index;
}
