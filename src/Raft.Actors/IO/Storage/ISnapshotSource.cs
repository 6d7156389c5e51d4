using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>A snapshot that a follower or a backup can read: from the journal, or from a view of the state store.</summary>
internal interface ISnapshotSource
{
    /// <summary>The last entry that it replaces.</summary>
    LogPoint Last { get; }

    /// <summary>Total number of bytes.</summary>
    long Length { get; }

    /// <summary>The hash of all bytes; null if it is not known beforehand, and can be read after the last one.</summary>
    UInt128? Hash { get; }

    /// <summary>Such a hash, once the last byte has been read.</summary>
    UInt128? LateHash => null;

    /// <summary>The signature of the snapshot; null in a log that is not signed.</summary>
    SignedHead? Signature => null;

    /// <summary>The journal must keep its events after this one.</summary>
    long NeedsEventsAfter { get; }

    bool IsInStore => false;

    /// <summary>Whether it can't be read any more, because the leader's snapshot has replaced the state store.</summary>
    bool IsGone => false;

    /// <inheritdoc cref="StoredSnapshot.Read"/>
    void Read(DurableJournal journal, long offset, int maxParts, Action<IReadOnlyList<SnapshotPartSaved>> then);

    /// <summary>Nobody reads it any more.</summary>
    void Release()
    {
    }
}
