using Raft.Actors.Backups;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;

namespace Raft.Host.Tests.Http;

/// <summary>The group of a real node, but a test says what becomes of its members.</summary>
internal sealed class ChangingGroup(RaftGroup group) : IInspectedGroup
{
    /// <summary>Answers a change, or throws. The default answers with the last of <see cref="Seen"/>.</summary>
    public Func<MembersChange, NodeStatus>? OnChange { get; init; }

    /// <summary>What successive looks at the cluster see; the last one stays. Each is the status of its leader.</summary>
    public IReadOnlyList<NodeStatus> Seen { get; init; } = [];

    /// <summary>The nodes without a cluster that respond.</summary>
    public IReadOnlyList<NodeId> Outside { get; init; } = [];

    /// <summary>Other nodes, which have an address and don't respond.</summary>
    public IReadOnlyList<NodeId> Gone { get; init; } = [];

    /// <summary>The requested changes.</summary>
    public List<MembersChange> Changes { get; } = [];

    private int _looks;

    /// <summary>Refuses a change according to the name of its node.</summary>
    public static NodeStatus Refuse(MembersChange change) => throw new MembersRefusedException(
        change.Node.Value switch
        {
            "missing" => MembersRefusal.NoSuchNode,
            "busy" => MembersRefusal.Conflict,
            "small" => MembersRefusal.NoQuorum,
            "leaderless" => MembersRefusal.NoLeader,
            "undecided" => MembersRefusal.Undecided,
            _ => MembersRefusal.Invalid,
        },
        $"{change.Node} is refused.");

    public NodeId? Self => group.Self;

    public Akka.Actor.Address Scope => group.Scope!;

    ChangeLog? IRaftGroup.Changes => group.Changes;

    public RaftMonitor Monitor => group.Monitor;

    public GroupInspection Inspection => group.Inspection;

    public IRaftClient CreateClient() => group.CreateClient();

    public Task<NodeStatus> GetStatusAsync(
        TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default) =>
        Seen.Count > 0 ? Task.FromResult(Seen[^1]) : group.GetStatusAsync(timeout, node, cancellationToken);

    public Task<IReadOnlyList<NodeView>> GetClusterAsync(TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        var leader = Seen[Math.Min(_looks++, Seen.Count - 1)];
        return Task.FromResult<IReadOnlyList<NodeView>>(
        [
            .. leader.Members.Select(m => new NodeView(
                m, leader with { NodeId = m.NodeId, Role = RoleOf(m.NodeId, leader) }, Down: null)),
            .. leader is { IsRemoved: true, Role: RaftRole.Leader }
                ? [new NodeView(new MemberStatus(leader.NodeId, "10.0.0.1:4053"), leader, Down: null)]
                : Array.Empty<NodeView>(),
            .. Outside.Select(n => new NodeView(
                new MemberStatus(n, "10.0.0.9:4053"), Status: null, new NodeDown(n, "it has no cluster yet", IsHalted: false))),
            .. Gone.Select(n => new NodeView(new MemberStatus(n, "10.0.0.8:4053"), Status: null, Down: null)),
        ]);
    }

    public Task<LogPage> GetLogAsync(
        LogIndex from, int limit, TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default) =>
        group.GetLogAsync(from, limit, timeout, node, cancellationToken);

    public Task<LeadershipTransferred> TransferLeadershipAsync(
        NodeId? target, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        group.TransferLeadershipAsync(target, timeout, cancellationToken);

    public Task<NodeStatus> GetMembersAsync(TimeSpan timeout, CancellationToken cancellationToken = default) =>
        group.GetMembersAsync(timeout, cancellationToken);

    public Task<NodeStatus> ChangeMembersAsync(
        MembersChange change, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        Changes.Add(change);
        return Task.Run(() => OnChange?.Invoke(change) ?? Seen[^1], cancellationToken);
    }

    public Task<RaftBackup> OpenBackupAsync(
        TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default) =>
        group.OpenBackupAsync(timeout, node, cancellationToken);

    public Task<SnapshotTaken> TakeSnapshotAsync(
        TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default) =>
        group.TakeSnapshotAsync(timeout, node, cancellationToken);

    private static RaftRole RoleOf(NodeId node, NodeStatus seen) => node == seen.LeaderId ? RaftRole.Leader : RaftRole.Follower;
}
