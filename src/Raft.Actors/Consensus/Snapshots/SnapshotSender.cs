using Akka.Actor;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.Storage;

namespace Raft.Actors.Snapshots;

/// <summary>
/// A leader sends its newest snapshot to followers that lack compacted entries (Raft §7, Figure 13: InstallSnapshot RPC,
/// sender). It reads the parts from its journal or its state store, so only those under way are in memory.
/// </summary>
internal sealed class SnapshotSender(
    NodeContext node, IRaftState state, LeaderState leader, DurableJournal journal, DurableSender send, NodeSnapshots snapshots,
    LogCompaction compaction)
{
    /// <summary>Parts that are under way to one follower at the same time.</summary>
    private const int MaxInflightParts = 16;

    /// <summary>Parts that are read from the journal at once.</summary>
    private const int PartsPerRead = 4;

    /// <summary>
    /// The snapshot for followers that lack entries which the leader has compacted; null if no follower needs one. It stays on
    /// disk until they have it, even if there is a newer one.
    /// </summary>
    public OutgoingSnapshot? Outgoing { get; private set; }

    public void SendSnapshot(NodeId id, Progress progress)
    {
        if (Outgoing is null)
        {
            Outgoing = NewestSnapshot();
            compaction.DeleteReplaced();
        }

        if (Outgoing is not { Snapshot: var snapshot } outgoing) return;
        var window = (long)MaxInflightParts * node.Settings.SnapshotChunkBytes;
        var transfer = progress.TransferOf(snapshot.Last.Index, snapshot.Length, window, node.Telemetry.SnapshotBegins());
        if (!transfer.HasRoom) return;
        if (transfer.Next == snapshot.Length)
        {
            SendPart(id, outgoing, transfer, data: default);
            return;
        }

        transfer.IsReading = true;
        snapshot.Read(
            journal, transfer.Next, PartsPerRead, parts => OnPartsRead(id, progress, outgoing, transfer, parts));
    }

    /// <summary>Stops waiting for silent followers, and drops the snapshot when no follower needs it.</summary>
    public void GiveUpSnapshots()
    {
        foreach (var (id, progress) in leader.Followers)
        {
            if (progress.Mode == ReplicationMode.Snapshot && !leader.IsHeard(id, node.Now)) progress.GiveUpSnapshot();
        }

        if (leader.Followers.Values.All(progress => progress.Mode != ReplicationMode.Snapshot)) End();
    }

    /// <summary>The term is over, or no follower needs the snapshot.</summary>
    public void End()
    {
        Outgoing?.Snapshot.Release();
        Outgoing = null;
    }

    /// <summary>
    /// A follower has answered a round. If it has lost its state, it gets a snapshot as soon as there is one that is new enough.
    /// Until then it gets entries, because the leader may need it to commit them.
    /// </summary>
    public void Refill(Progress progress, long round)
    {
        if (progress.NeedsStateAt is not { } needed) return;
        var isAtHand = (Outgoing?.Snapshot.Last.Index ?? snapshots.Index) >= needed;
        if (progress.Mode != ReplicationMode.Snapshot && isAtHand) progress.BeginSnapshot(state.Log.FirstIndex);
        else if (isAtHand) progress.Transfer?.OnRound(round);
        else if (progress.Mode == ReplicationMode.Snapshot) progress.GiveUpSnapshot();
        else if (snapshots.Index < needed && state.CommitIndex >= needed) snapshots.Request(node.Now);
    }

    /// <summary>Whether a follower still needs an entry up to this one from the log.</summary>
    public bool LagsBehind(LogIndex index) =>
        leader.Followers.Values.Any(progress => progress.Match < index && progress.Match >= state.Log.Start.Index);

    /// <summary>
    /// The newest snapshot, unless a newer one is being taken and replaces entries after it, which the follower would need next.
    /// </summary>
    private OutgoingSnapshot? NewestSnapshot()
    {
        if (snapshots.ReadNewest() is not { } newest) return null;
        var start = snapshots.Saving is { HasBegun: true } saving ? saving.Start.Index : state.Log.Start.Index;
        if (snapshots.IsTaking) start = LogIndex.Max(start, state.Log.InMemoryAfter.Index);
        if (newest.Last.Index >= start) return new OutgoingSnapshot(newest, state.Members.History.AsOf(newest.Last.Index));
        newest.Release();
        return null;
    }

    private void OnPartsRead(
        NodeId id, Progress progress, OutgoingSnapshot outgoing, SnapshotTransfer transfer,
        IReadOnlyList<SnapshotPartSaved> parts)
    {
        transfer.IsReading = false;
        if (!state.Leads(leader.Term) || progress.Transfer != transfer) return;
        foreach (var part in parts)
        {
            // Meanwhile the follower may have said that it needs other bytes.
            var start = transfer.Next - part.Offset;
            if (transfer.HasRoom && start >= 0 && start < part.Bytes.Length)
                SendPart(id, outgoing, transfer, part.Bytes[(int)start..]);
        }

        SendSnapshot(id, progress);
    }

    private void SendPart(NodeId id, OutgoingSnapshot outgoing, SnapshotTransfer transfer, ReadOnlyMemory<byte> data)
    {
        var (snapshot, members) = outgoing;
        var (offset, round) = (transfer.Next, leader.Rounds.Newest);
        var part = transfer.OnSent(data.Length, round);
        node.Peers[id].Tell(new InstallSnapshot(
            state.Cluster, node.Id, state.Term, snapshot.Last, snapshot.Length, offset, data, part, round)
        {
            Hash = snapshot.Hash,
            LateHash = snapshot.LateHash,
            Signature = snapshot.Signature,
            Incarnations = members.Incarnations,
            Members = members.IfChanged(),
            Journal = send.Stamp,
        });
    }
}
