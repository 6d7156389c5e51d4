using Akka.Actor;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Replication;

namespace Raft.Actors.Nodes;

/// <summary>
/// A leader sends its newest snapshot to followers that lack compacted entries (Raft §7, Figure 13: InstallSnapshot RPC,
/// sender). It reads the parts back from its journal, so only those under way are in memory, and also entries for followers that
/// are far behind.
/// </summary>
internal sealed partial class RaftNode
{
    /// <summary>Parts that are under way to one follower at the same time.</summary>
    private const int MaxInflightParts = 16;

    /// <summary>Parts that are read from the journal at once.</summary>
    private const int PartsPerRead = 4;

    /// <summary>Reads entries that are not in memory, and sends as many as the follower's window allows.</summary>
    private void ReadOlderEntries(LeaderState leader, NodeId id, Progress progress)
    {
        progress.IsReading = true;
        var next = progress.Next;
        ReadEntries(next, entries =>
        {
            progress.IsReading = false;
            if (Role != RaftRole.Leader || _term != leader.Term || !leader.Followers.ContainsValue(progress)) return;

            // A snapshot may have replaced the entries meanwhile.
            progress.OnCompacted(_log.FirstIndex);
            while (progress.CanSend && progress.Next == next && entries.Count > 0)
            {
                var append = Fitting(entries);
                SendEntries(leader, id, progress, append);
                (next, entries) = (append[^1].Index.Next(), [.. entries.Skip(append.Length)]);
            }

            Replicate(leader, id, progress);
        });
    }

    /// <summary>The first of these entries, as many as fit into one append.</summary>
    private LogEntry[] Fitting(IReadOnlyList<LogEntry> entries)
    {
        var bytes = 0L;
        return
        [
            .. entries.Take(_settings.MaxAppendEntries)
                .TakeWhile((entry, i) => (bytes += entry.EncodedBytes) <= _settings.MaxAppendBytes || i == 0),
        ];
    }

    private void SendSnapshot(LeaderState leader, NodeId id, Progress progress)
    {
        if (leader.Outgoing is null)
        {
            leader.Outgoing = NewestSnapshot();
            DeleteReplaced();
        }

        if (leader.Outgoing is not { Snapshot: var snapshot } outgoing) return;
        var window = (long)MaxInflightParts * _settings.SnapshotChunkBytes;
        var transfer = progress.TransferOf(snapshot.Last.Index, snapshot.Length, window, _telemetry.SnapshotBegins());
        if (!transfer.HasRoom) return;
        if (transfer.Next == snapshot.Length)
        {
            SendPart(leader, id, outgoing, transfer, data: default);
            return;
        }

        transfer.IsReading = true;
        snapshot.Read(
            _journal, transfer.Next, PartsPerRead, parts => OnPartsRead(leader, id, progress, outgoing, transfer, parts));
    }

    /// <summary>
    /// The newest snapshot, unless a newer one is being taken and replaces entries after it, which the follower would need next.
    /// </summary>
    private OutgoingSnapshot? NewestSnapshot()
    {
        if (_snapshots.Newest is not { } newest) return null;
        if (newest.Last.Index < _log.InMemoryAfter.Index && _snapshots.IsTaking) return null;
        var start = _snapshots.Saving is { HasBegun: true } saving ? saving.Start.Index : _log.Start.Index;
        return newest.Last.Index < start ? null : new OutgoingSnapshot(newest, _members.History.AsOf(newest.Last.Index));
    }

    private void OnPartsRead(
        LeaderState leader,
        NodeId id,
        Progress progress,
        OutgoingSnapshot outgoing,
        SnapshotTransfer transfer,
        IReadOnlyList<SnapshotPartSaved> parts)
    {
        transfer.IsReading = false;
        if (Role != RaftRole.Leader || _term != leader.Term || progress.Transfer != transfer) return;
        foreach (var part in parts)
        {
            // Meanwhile the follower may have said that it needs other bytes.
            var start = transfer.Next - part.Offset;
            if (transfer.HasRoom && start >= 0 && start < part.Bytes.Length)
                SendPart(leader, id, outgoing, transfer, part.Bytes[(int)start..]);
        }

        SendSnapshot(leader, id, progress);
    }

    private void SendPart(
        LeaderState leader, NodeId id, OutgoingSnapshot outgoing, SnapshotTransfer transfer, ReadOnlyMemory<byte> data)
    {
        var (snapshot, members) = outgoing;
        var (offset, round) = (transfer.Next, leader.Rounds.Newest);
        var part = transfer.OnSent(data.Length, round);
        _peers[id].Tell(new InstallSnapshot(Cluster, Id, _term, snapshot.Last, snapshot.Length, offset, data, part, round)
        {
            Hash = snapshot.Parts.Hash,
            Signature = snapshot.Signature,
            Incarnations = members.Incarnations,
            Members = members.IfChanged(),
            Journal = Stamp,
        });
    }

    private void OnReceived(LeaderState leader, SnapshotReceived reply)
    {
        if (IsForeign(leader, reply, reply.Index, reply.Round)) return;
        var progress = ProgressOf(leader, reply);
        if (progress.Transfer?.OnReceived(reply.Index, reply.Part, reply.Offset) == true) Replicate(leader, reply.From, progress);
        OnRound(leader, progress, reply.Round);
    }
}
