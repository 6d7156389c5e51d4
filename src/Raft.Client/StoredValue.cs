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

    /// <summary>The revision at which the key was created; 0 until the cluster's first lease, transaction or lock.</summary>
    public long CreateRevision { get; init; }

    /// <summary>The number of puts since the key was created; 0 in the same case.</summary>
    public long Version { get; init; }

    /// <summary>The lease with which the key ends; 0 for none.</summary>
    public long Lease { get; init; }

    /// <summary>The time to live with which the key was put; null for none.</summary>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>What is left of that time; null if the key has none.</summary>
    public TimeSpan? Remaining { get; init; }
}
