using System.Text;

namespace Raft.Client;

/// <summary>The value of a key.</summary>
/// <param name="bytes">The value.</param>
/// <param name="revision">The revision of the key.</param>
public sealed class StoredValue(ReadOnlyMemory<byte> bytes, long revision)
{
    /// <summary>The value.</summary>
    public ReadOnlyMemory<byte> Bytes => bytes;

    /// <summary>The value, read as UTF-8.</summary>
    public string Text => Encoding.UTF8.GetString(bytes.Span);

    /// <summary>The revision of the key. Each write of the key raises it.</summary>
    public long Revision => revision;
}
