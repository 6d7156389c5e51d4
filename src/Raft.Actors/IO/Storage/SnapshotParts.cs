using System.IO.Hashing;
using System.Security.Cryptography;
using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>
/// Where the parts of a snapshot are in the journal. The bytes stay there: whoever needs them reads them back, a few parts at a
/// time. Pure.
/// </summary>
/// <param name="index">The last entry that the snapshot replaces.</param>
/// <param name="isSigned">Whether the snapshot needs a <see cref="Digest"/>.</param>
internal sealed class SnapshotParts(LogIndex index, bool isSigned = false)
{
    /// <summary>
    /// Between two parts that are read together, there may be this many other events, which are read needlessly.
    /// </summary>
    private const int MaxGap = 4;

    private readonly List<(long Offset, long SequenceNr)> _parts = [];
    private readonly XxHash128 _hash = new();
    private IncrementalHash? _digest = isSigned ? IncrementalHash.CreateHash(HashAlgorithmName.SHA256) : null;

    /// <summary>The last entry that the snapshot replaces.</summary>
    public LogIndex Index { get; } = index;

    /// <summary>Total number of bytes.</summary>
    public long Length { get; private set; }

    /// <summary>A hash of all bytes. Two nodes whose snapshots have the same one can send each other's parts.</summary>
    public UInt128 Hash => _hash.GetCurrentHashAsUInt128();

    /// <summary>The SHA-256 of all bytes; none if the log is not signed, or if a part was out of place.</summary>
    public Digest Digest => Digest.Read(_digest?.GetCurrentHash());

    /// <summary>Sequence number of the event before the first part; 0 if there is no part.</summary>
    public long Before => _parts is [var first, ..] ? first.SequenceNr - 1 : 0;

    /// <summary>Adds the next part.</summary>
    /// <returns>False if the part does not follow the last one.</returns>
    public bool Add(SnapshotPartSaved part, long sequenceNr)
    {
        if (part.Index != Index || part.Offset != Length)
        {
            // A part that somebody put between the others could be read with them.
            _digest = null;
            return false;
        }

        _digest?.AppendData(part.Bytes.Span);
        _parts.Add((part.Offset, sequenceNr));
        _hash.Append(part.Bytes.Span);
        Length += part.Bytes.Length;
        return true;
    }

    /// <summary>Returns which events to read for the bytes from an offset on.</summary>
    /// <param name="offset">The first byte; at least 0 and below <see cref="Length"/>.</param>
    /// <param name="maxParts">Maximum number of parts.</param>
    /// <returns>Sequence numbers of the first and the last event.</returns>
    public (long From, long To) Find(long offset, int maxParts)
    {
        var found = _parts.BinarySearch((offset, long.MaxValue));
        var first = ~found - 1;
        var last = first;
        while (last + 1 < _parts.Count && last + 1 - first < maxParts
            && _parts[last + 1].SequenceNr - _parts[last].SequenceNr <= MaxGap)
            last++;
        return (_parts[first].SequenceNr, _parts[last].SequenceNr);
    }
}
