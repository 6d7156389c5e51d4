using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.Storage;

namespace Raft.Actors.Snapshots;

/// <summary>Takes a snapshot on request, and hands out the newest one for a backup.</summary>
internal sealed class SnapshotRequests(NodeContext node, IRaftState state, DurableJournal journal, NodeSnapshots snapshots)
{
    /// <returns>False for a message about something else.</returns>
    public bool Receive(object message)
    {
        switch (message)
        {
            case TakeSnapshot or ReplaceEntries:
                if (message is ReplaceEntries replace) snapshots.DropsTo = LogIndex.Max(snapshots.DropsTo, replace.To);
                snapshots.OnTakeSnapshot(node.Sender, state.CommitIndex, node.Now, dropsEntries: message is ReplaceEntries);
                return true;
            case ReadSnapshot read: OnReadSnapshot(read); return true;
            case BackupsIdle: ExpireBackups(); return true;
            default: return false;
        }
    }

    /// <summary>Returns a snapshot to read from, and keeps it for a while; null if the node does not have it.</summary>
    /// <param name="index">The last entry that it replaces; 0 for the newest snapshot.</param>
    public ISnapshotSource? Open(LogIndex index)
    {
        var snapshot = snapshots.Backups.Find(index, snapshots.ReadNewest, node.Now);
        if (snapshot is { IsInStore: true }) ExpireBackups();
        return snapshot;
    }

    private void OnReadSnapshot(ReadSnapshot read)
    {
        var requester = node.Sender;
        if (Open(read.Index) is not { } snapshot)
        {
            var why = snapshots.Loss ?? (read.Index == LogIndex.Zero
                ? $"{node.Id} has no snapshot yet. Take one first."
                : $"{node.Id} has replaced the snapshot of entry {read.Index} with a newer one. Start the backup again.");
            requester.Tell(new SnapshotRefused(why), node.Parent);
            return;
        }

        var length = snapshot.Length + (snapshot.Hash is null ? SnapshotBytes.HashBytes : 0);
        if (read.Offset < 0 || read.Offset >= length)
        {
            var why = $"The snapshot has {length} bytes, but the request starts at offset {read.Offset}.";
            requester.Tell(new SnapshotRefused(why), node.Parent);
            return;
        }

        snapshot.Read(journal, read.Offset, maxParts: 1, parts =>
        {
            var bytes = parts[0].Bytes[(int)(read.Offset - parts[0].Offset)..];
            var part = new SnapshotBytes(node.Id, state.Cluster, snapshot.Last, length, snapshot.Hash ?? 0, bytes);
            requester.Tell(
                part with { Signature = snapshot.Signature, JournalCluster = node.Settings.JournalCluster }, node.Parent);
        });
    }

    /// <summary>A view keeps the store from freeing space, and an idle follower would not look at it again.</summary>
    private void ExpireBackups()
    {
        if (snapshots.Backups.Expire(node.Now)) node.Schedule(new BackupsIdle(), ReadBackups.IdleTimeout);
    }

    private sealed record BackupsIdle;
}
