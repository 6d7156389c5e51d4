using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.Storage;

namespace Raft.Actors.Snapshots;

/// <summary>Takes a snapshot on request, and hands out the newest one for a backup, straight from the journal.</summary>
internal sealed class SnapshotRequests(NodeContext node, IRaftState state, DurableJournal journal, NodeSnapshots snapshots)
{
    /// <returns>False for a message about something else.</returns>
    public bool Receive(object message)
    {
        switch (message)
        {
            case TakeSnapshot or ReplaceEntries:
                if (message is ReplaceEntries replace) snapshots.DropsTo = LogIndex.Max(snapshots.DropsTo, replace.To);
                snapshots.OnTakeSnapshot(node.Sender, state.CommitIndex, node.Now);
                return true;
            case ReadSnapshot read: OnReadSnapshot(read); return true;
            default: return false;
        }
    }

    private void OnReadSnapshot(ReadSnapshot read)
    {
        var requester = node.Sender;
        if (snapshots.Backups.Find(read.Index, snapshots.Newest, node.Now) is not { } snapshot)
        {
            var why = read.Index == LogIndex.Zero
                ? $"{node.Id} has no snapshot yet. Take one first."
                : $"{node.Id} has replaced the snapshot of entry {read.Index} with a newer one. Start the backup again.";
            requester.Tell(new SnapshotRefused(why), node.Parent);
        }
        else if (read.Offset < 0 || read.Offset >= snapshot.Length)
        {
            var why = $"The snapshot has {snapshot.Length} bytes, but the request starts at offset {read.Offset}.";
            requester.Tell(new SnapshotRefused(why), node.Parent);
        }
        else
        {
            snapshot.Read(journal, read.Offset, maxParts: 1, parts =>
            {
                var bytes = parts[0].Bytes[(int)(read.Offset - parts[0].Offset)..];
                var part = new SnapshotBytes(node.Id, state.Cluster, snapshot.Last, snapshot.Length, snapshot.Parts.Hash, bytes);
                requester.Tell(
                    part with { Signature = snapshot.Signature, JournalCluster = node.Settings.JournalCluster }, node.Parent);
            });
        }
    }
}
