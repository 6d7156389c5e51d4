using Akka.Actor;
using Raft.Actors.Applying;
using Raft.Actors.Proposals;
using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Runtime;
using Raft.Actors.SignedLogs;
using Raft.Actors.Snapshots;
using Raft.Actors.State;
using Raft.Actors.Storage;

namespace Raft.Actors.Nodes;

/// <summary>
/// Appends to a leader's log and sends each follower what it lacks (Raft §5.3, Figure 2: Leaders). <c>onDurable</c> is called
/// when an append is on the leader's own disk.
/// </summary>
internal sealed class Replicator(
    NodeContext node, RaftState state, LeaderState leader, DurableJournal journal, DurableSender send, LogReader reader,
    SnapshotSender snapshots, SignedLog? signed, StateMachineLink machine, Action onDurable) : ILeaderLog, IHeartbeats
{
    public void Append(EntryKind kind, ReadOnlyMemory<byte> command = default) =>
        Append([new LogEntry(state.Log.LastIndex.Next(), state.Term, kind, command) { Time = leader.Clock.At(node.Now) }]);

    public void Append(IReadOnlyList<LogEntry> entries)
    {
        var changesMembers = signed is null ? state.Append(entries) : signed.Append(entries);
        if (changesMembers) leader.OnMembers(state.Members.Current, state.Log.LastIndex, node.Now);
        journal.WhenDurable(onDurable);
        foreach (var (id, progress) in leader.Followers) Replicate(id, progress);
    }

    /// <summary>Sends the follower the entries that it lacks, as far as its window allows.</summary>
    public void Replicate(NodeId id, Progress progress)
    {
        progress.OnCompacted(state.Log.FirstIndex);
        if (progress.Mode == ReplicationMode.Snapshot) snapshots.SendSnapshot(id, progress);
        while (progress.CanSend && progress.Next <= state.Log.LastIndex)
        {
            if (progress.Next <= state.Log.InMemoryAfter.Index)
            {
                ReadOlderEntries(id, progress);
                return;
            }

            var entries = state.Log.Slice(progress.Next, node.Settings.MaxAppendEntries, node.Settings.MaxAppendBytes);
            SendEntries(id, progress, entries);
        }
    }

    /// <summary>Sends each follower entries that it lacks, or else a heartbeat.</summary>
    /// <param name="hibernation">The epoch of this process, to propose that the group hibernates; otherwise 0.</param>
    /// <param name="comparison">What the replicas compare; null for nothing.</param>
    public void SendHeartbeats(long hibernation, Comparison? comparison)
    {
        foreach (var (id, progress) in leader.Followers)
        {
            progress.Observe(state.CommitIndex, node.Now);

            // An absent member that hears the leader stays awake, so it calls for a leader even if its process sends no signals.
            var proposal = leader.IsHeard(id, node.Now) ? hibernation : 0;
            if (progress.CanSend && progress.Next <= state.Log.LastIndex) Replicate(id, progress);
            else Send(id, progress, entries: [], node.Peers.Heartbeats(id), proposal, comparison);
        }
    }

    public void SendHeartbeat(NodeId id, Progress progress) => Send(id, progress, entries: [], node.Peers[id]);

    public void StartHeartbeatTimer() =>
        node.Schedule(HeartbeatDue.Instance, node.Peers.UntilHeartbeat(node.Settings.HeartbeatInterval));

    public void StopHeartbeatTimer() => node.Timers.Cancel(HeartbeatDue.Instance);

    private void SendEntries(NodeId id, Progress progress, IReadOnlyList<LogEntry> entries)
    {
        entries = FormatGate.Readable(entries, progress.Features, machine);
        progress.LacksFeatures = entries.Count == 0;
        if (progress.LacksFeatures) return;
        Send(id, progress, entries, node.Peers[id]);
        progress.OnSent(entries[^1].Index, entries.Sum(e => e.EncodedBytes));
    }

    private void Send(
        NodeId id, Progress progress, IReadOnlyList<LogEntry> entries, IActorRef to, long hibernation = 0,
        Comparison? comparison = null)
    {
        progress.OnCompacted(state.Log.FirstIndex);
        var previous = progress.Next.Previous();
        var previousTerm = state.Log.TermAt(previous)
            ?? throw new InvalidOperationException(
                $"{id} needs entry {progress.Next}, but the log has entries {state.Log.FirstIndex} to {state.Log.LastIndex}.");
        var append = new AppendEntries(
            state.Cluster, node.Id, state.Term, previous, previousTerm, entries, state.CommitIndex, leader.Rounds.Newest)
        {
            HasChangedMembers = state.Members.Current.IsChanged,
            HibernationEpoch = hibernation,
            Comparison = comparison,
            MembersVersion = entries.Count == 0 ? leader.MembersVersion : 0,
            MembersKeepKeys = entries.Count == 0 && leader.MembersKeepKeys,
            Head = signed?.HeadOf(entries, previous),
            Journal = send.Stamp,
        };
        to.Tell(leader.Telemetry.Sending(id, append));

        // A regular heartbeat may wait for those of other groups, so it does not count.
        if (entries.Count > 0) progress.ToldCommit = LogIndex.Min(state.CommitIndex, entries[^1].Index);
    }

    /// <summary>Reads entries that are not in memory, and sends as many as the follower's window allows.</summary>
    private void ReadOlderEntries(NodeId id, Progress progress)
    {
        progress.IsReading = true;
        var next = progress.Next;
        reader.Read(next, entries =>
        {
            progress.IsReading = false;
            if (!state.Leads(leader.Term) || !leader.Followers.ContainsValue(progress)) return;

            // A snapshot may have replaced the entries meanwhile.
            progress.OnCompacted(state.Log.FirstIndex);
            while (progress.CanSend && progress.Next == next && entries.Count > 0)
            {
                var append = reader.Fitting(entries);
                SendEntries(id, progress, append);
                (next, entries) = (append[^1].Index.Next(), [.. entries.Skip(append.Length)]);
            }

            Replicate(id, progress);
        });
    }
}
