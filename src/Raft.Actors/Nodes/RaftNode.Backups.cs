using Raft.Actors.Protocol;

namespace Raft.Actors.Nodes;

/// <summary>A node hands out its newest snapshot for a backup, straight from its journal.</summary>
internal sealed partial class RaftNode
{
    private void OnReadSnapshot(ReadSnapshot read)
    {
        var requester = Sender;
        if (_snapshots.Backups.Find(read.Index, _snapshots.Newest, Now) is not { } snapshot)
        {
            var why = read.Index == LogIndex.Zero
                ? $"{Id} has no snapshot yet. Take one first."
                : $"{Id} has replaced the snapshot of entry {read.Index} with a newer one. Start the backup again.";
            requester.Tell(new SnapshotRefused(why), Context.Parent);
        }
        else if (read.Offset < 0 || read.Offset >= snapshot.Length)
        {
            var why = $"The snapshot has {snapshot.Length} bytes, but the request starts at offset {read.Offset}.";
            requester.Tell(new SnapshotRefused(why), Context.Parent);
        }
        else
        {
            snapshot.Read(_journal, read.Offset, maxParts: 1, parts =>
            {
                var bytes = parts[0].Bytes[(int)(read.Offset - parts[0].Offset)..];
                var part = new SnapshotBytes(Id, Cluster, snapshot.Last, snapshot.Length, snapshot.Parts.Hash, bytes);
                requester.Tell(part with { Signature = snapshot.Signature }, Context.Parent);
            });
        }
    }
}
