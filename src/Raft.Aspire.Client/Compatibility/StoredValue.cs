using System.ComponentModel;
using System.Text;

namespace Raft.Aspire.Client;

/// <summary>The former name of <see cref="Raft.Client.StoredValue"/>.</summary>
/// <param name="bytes">The value.</param>
/// <param name="revision">The revision of the key.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StoredValue(ReadOnlyMemory<byte> bytes, long revision)
{
    /// <summary>The value.</summary>
    public ReadOnlyMemory<byte> Bytes => bytes;

    /// <summary>The value, read as UTF-8.</summary>
    public string Text => Encoding.UTF8.GetString(bytes.Span);

    /// <summary>The revision of the key. Each write of the key raises it.</summary>
    public long Revision => revision;
}
