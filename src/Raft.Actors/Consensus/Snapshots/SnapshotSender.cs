using Akka.Actor;
using Raft.Actors.Configuration;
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

    private static readonly TimeSpan MaxStandstill = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The snapshot for followers that lack entries which the leader has compacted; null if no follower needs one. It stays on
    /// disk until they have it, even if there is a newer one.
    /// </summary>
    public OutgoingSnapshot? Outgoing { get; private set; }

    /// <summary>Returns how many bytes are under way to one receiver at most.</summary>
    public static long WindowOf(RaftSettings settings) => (long)MaxInflightParts * settings.SnapshotChunkBytes;

    public void SendSnapshot(NodeId id, Progress progress)
    {
        if (Outgoing is null)
        {
            Outgoing = NewestSnapshot();
            compaction.DeleteReplaced();
        }

        if (Outgoing is not { Snapshot: var snapshot } outgoing) return;
        var transfer = progress.TransferOf(
            snapshot.Last.Index, snapshot.Length, WindowOf(node.Settings), node.Telemetry.SnapshotBegins());
        outgoing.Send(
            journal, transfer, () => state.Leads(leader.Term) && progress.Transfer == transfer,
            data => SendPart(id, outgoing, transfer, data), () => SendSnapshot(id, progress));
    }

    /// <summary>
    /// Stops waiting for followers that are silent or take no parts, and drops the snapshot when no follower needs it. It keeps
    /// space from being freed, and the next one may be small enough for a follower that has no room for this one.
    /// </summary>
    public void GiveUpSnapshots()
    {
        foreach (var (id, progress) in leader.Followers)
        {
            var isStuck = progress.Transfer?.StandsStillFor(node.Now) > MaxStandstill;
            if (progress.Mode == ReplicationMode.Snapshot && (isStuck || !leader.IsHeard(id, node.Now)))
                progress.GiveUpSnapshot();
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

    private void SendPart(NodeId id, OutgoingSnapshot outgoing, SnapshotTransfer transfer, ReadOnlyMemory<byte> data)
    {
        var (offset, round) = (transfer.Next, leader.Rounds.Newest);
        var part = outgoing.PartOf(state.Cluster, node.Id, state.Term, offset, data, transfer.OnSent(data.Length, round));
        node.Peers[id].Tell(part with { Round = round, Journal = send.Stamp });
    }
}
