using System.Buffers.Binary;
using System.IO.Hashing;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Network;

namespace Raft.Simulation.Backups;

/// <summary>A group during one backup. The operator sees who leads, and its messages take a while but are not lost.</summary>
/// <param name="group">The group.</param>
/// <param name="holder">Takes the backup.</param>
internal sealed class BackedUpGroup(SimulatedGroup group, BackupOperator holder) : IHeldGroup
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestWay = TimeSpan.FromMilliseconds(20);

    /// <summary>Long enough for a payment, or an election, between the snapshots of two groups.</summary>
    private static readonly TimeSpan LatestSnapshot = TimeSpan.FromMilliseconds(800);

    public GroupId Id => group.Settings.Group;

    public bool HasCalls => true;

    private (NodeId Node, Term Term)? Leader =>
        group.Nodes.Where(node => node.View.State is { IsRunning: true, Role: RaftRole.Leader })
            .MaxBy(node => node.View.State.Term.Value) is { } leader
            ? (leader.View.Id, leader.View.State.Term)
            : null;

    public Task<(NodeId Node, Term Term)> FindLeaderAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Leader ?? throw new NoAnswerException("No node leads."));

    public Task<bool> StillLeadsAsync((NodeId Node, Term Term) leader, CancellationToken cancellationToken) =>
        Task.FromResult(
            Leader == leader && 2 * group.Members.Count(node => node.View.State.Term == leader.Term) > group.Members.Count);

    public Task<EffectsHeld> HoldAsync(NodeId leader, HoldEffects hold, CancellationToken cancellationToken) =>
        AskAsync<EffectsHeld>(leader, hold, ProtocolStep.BackupHoldAnswered);

    /// <summary>Returns the bytes of a snapshot with all that was committed before.</summary>
    public async Task<ReadOnlyMemory<byte>> TakeSnapshotAsync()
    {
        await holder.AfterAsync(LatestSnapshot).ConfigureAwait(false);
        var (needed, (node, _)) = (group.Observer.Committed, await FindLeaderAsync(default).ConfigureAwait(false));
        var taken = await AskAsync<SnapshotTaken>(node, new TakeSnapshot(), ProtocolStep.BackupSnapshotTaken)
            .ConfigureAwait(false);
        if (taken.Index < needed) throw new SnapshotRefusedException("The node has not learnt of the last commit.");
        var (index, header, bytes) = (LogIndex.Zero, default(SnapshotBytes), new List<byte>());
        while (header is null || bytes.Count < header.Length)
        {
            var part = await AskAsync<SnapshotBytes>(node, new ReadSnapshot(index, bytes.Count), ProtocolStep.BackupPartRead)
                .ConfigureAwait(false);
            if (part.Last.Index < needed) throw new SnapshotRefusedException("The node has lost its snapshot.");
            if (header?.IsContinuedBy(part) == false) throw new SnapshotRefusedException("The node has another snapshot now.");
            (index, header) = (part.Last.Index, header ?? part);
            bytes.AddRange(part.Bytes.Span);
        }

        var (all, length) = (bytes.ToArray(), (int)header.Length - (header.EndsWithHash() ? SnapshotBytes.HashBytes : 0));
        var hash = header.EndsWithHash() ? BinaryPrimitives.ReadUInt128LittleEndian(all.AsSpan(length)) : header.Hash;
        return XxHash128.HashToUInt128(all.AsSpan(0, length)) == hash
            ? all.AsMemory(0, length)
            : throw new InvalidOperationException($"The backup of {node} does not match its hash.");
    }

    private async Task<T> AskAsync<T>(NodeId node, object message, ProtocolStep step)
        where T : class
    {
        await holder.AfterAsync(LongestWay).ConfigureAwait(false);
        var answer = new TaskCompletionSource<object?>();
        holder.Schedule(Timeout, () => answer.TrySetResult(null));
        var asked = group.NodeOf(node);
        asked.Supervisor?.Tell(message, new Receiver(asked.SupervisorEndpoint, (reply, _) =>
        {
            if (reply is T) group.World.Crashes?.After(step, asked);
            holder.Schedule(TimeSpan.Zero, () => answer.TrySetResult(reply));
        }));
        return await answer.Task.ConfigureAwait(false) as T ?? throw new NoAnswerException($"{node} is silent, or has refused.");
    }
}
