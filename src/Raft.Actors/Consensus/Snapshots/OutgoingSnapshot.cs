using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Storage;

namespace Raft.Actors.Snapshots;

/// <summary>The snapshot that a leader sends to followers.</summary>
/// <param name="Snapshot">The snapshot in the leader's journal or state store.</param>
/// <param name="Members">The members according to the replaced log.</param>
internal sealed record OutgoingSnapshot(ISnapshotSource Snapshot, ClusterConfiguration Members)
{
    /// <summary>Parts that are read at once.</summary>
    private const int PartsPerRead = 4;

    /// <summary>Reads and sends the next parts of a transfer, as far as it has room.</summary>
    /// <param name="journal">The node's journal.</param>
    /// <param name="transfer">The transfer.</param>
    /// <param name="isWanted">Whether it still goes on when the parts are read.</param>
    /// <param name="send">Sends bytes at <see cref="SnapshotTransfer.Next"/>, and tells the transfer.</param>
    /// <param name="then">Runs when those that were read are sent.</param>
    public void Send(
        DurableJournal journal, SnapshotTransfer transfer, Func<bool> isWanted, Action<ReadOnlyMemory<byte>> send, Action then)
    {
        if (!transfer.HasRoom) return;
        if (transfer.Next == Snapshot.Length)
        {
            send(default);
            return;
        }

        transfer.IsReading = true;
        Snapshot.Read(journal, transfer.Next, PartsPerRead, parts =>
        {
            transfer.IsReading = false;
            if (!isWanted()) return;
            foreach (var part in parts)
            {
                // Meanwhile the receiver may have said that it needs other bytes.
                var start = transfer.Next - part.Offset;
                if (transfer.HasRoom && start >= 0 && start < part.Bytes.Length) send(part.Bytes[(int)start..]);
            }

            then();
        });
    }

    /// <summary>Returns the message with some of its bytes, without a round.</summary>
    public InstallSnapshot PartOf(ClusterId cluster, NodeId from, Term term, long offset, ReadOnlyMemory<byte> data, long part) =>
        new(cluster, from, term, Snapshot.Last, Snapshot.Length, offset, data, part, round: 0)
        {
            Hash = Snapshot.Hash,
            LateHash = Snapshot.LateHash,
            Signature = Snapshot.Signature,
            Incarnations = Members.Incarnations,
            Members = Members.IfChanged(),
        };
}
