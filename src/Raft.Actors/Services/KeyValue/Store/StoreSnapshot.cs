using System.Buffers;
using System.Buffers.Binary;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Leases;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue;

/// <summary>The snapshot of the store: its version unless that is 0, its leases in order, and its keys in order.</summary>
internal static class StoreSnapshot
{
    /// <summary>
    /// Begins the snapshot of a store that may have leases. Earlier releases take it for an impossible length and stop, instead
    /// of dropping the leases and keeping their keys for ever.
    /// </summary>
    private const int Mark = -2;

    public static IStateCapture Capture(int version, LeaseTable leases, KeySpace keys) =>
        version == 0 ? keys.Capture() : new VersionedCapture(version, leases.Capture(), keys.Capture());

    /// <summary>Captures what comes before the leases and the keys.</summary>
    public static IStateCapture CaptureHead(int version) =>
        version == 0 ? new JoinedCapture() : new VersionedCapture(version, new JoinedCapture(), new JoinedCapture());

    public static bool BeginsWithMark(ReadOnlySequence<byte> snapshot) =>
        new SequenceReader<byte>(snapshot) is var reader && reader.TryReadLittleEndian(out int first) && first == Mark;

    /// <summary>Reads all complete items; the bytes after them remain.</summary>
    /// <remarks><c>raft restore</c> may get any backup, and the records of actors would pass for items.</remarks>
    /// <exception cref="FormatException">The bytes are not a snapshot that this release can read.</exception>
    public static void Read(
        ref ReadOnlySequence<byte> snapshot, ref int version, LeaseTable leases, KeySpace keys, bool isOfProgram = false)
    {
        while (true)
        {
            if (version == 0 && BeginsWithMark(snapshot)) snapshot = snapshot.Slice(sizeof(int));
            if (!SnapshotRecords.TryRead(Item.Parser, ref snapshot, out var item)) return;
            if (item.Key.Length > 0) keys.Restore(item);
            else if (item.Granted is { } lease) leases.Restore(lease);
            else if (isOfProgram && !item.Equals(new Item { StoreVersion = item.StoreVersion }))
                throw new FormatException("The snapshot is not that of a key-value store.");
            else version = Math.Max(version, item.StoreVersion);
            if (version > StoreVersions.Latest)
                throw new FormatException($"The snapshot of the store has version {version}, which needs a later release.");
        }
    }

    private sealed class VersionedCapture(int version, IStateCapture leases, IStateCapture keys) : IStateCapture
    {
        private bool _hasBegun;
        private bool _hasLeases = true;

        public bool WriteNext(IBufferWriter<byte> snapshot, int bytes)
        {
            if (!_hasBegun) Begin(snapshot);
            if (!_hasLeases) return keys.WriteNext(snapshot, bytes);
            _hasLeases = leases.WriteNext(snapshot, bytes);
            return true;
        }

        public void Dispose()
        {
            leases.Dispose();
            keys.Dispose();
        }

        private void Begin(IBufferWriter<byte> snapshot)
        {
            _hasBegun = true;
            BinaryPrimitives.WriteInt32LittleEndian(snapshot.GetSpan(sizeof(int)), Mark);
            snapshot.Advance(sizeof(int));
            SnapshotRecords.Write(snapshot, new Item { StoreVersion = version });
        }
    }
}
