using Raft.Actors.Backups;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>
/// An application's own <see cref="IRaftGroup"/>. This project does not see the internals of Raft.Actors, so it compiles only
/// while such a class is possible.
/// </summary>
public sealed class OwnGroupTests
{
    [Fact]
    public async Task An_application_can_implement_a_group_and_is_told_why_that_has_no_current_backup()
    {
        var refusal = await Assert.ThrowsAsync<NotSupportedException>(
            () => new FakeGroup().OpenCurrentBackupAsync(TimeSpan.FromSeconds(1)));

        Assert.Equal(
            "FakeGroup is no group of this library, so the call can't reach its nodes. Use a RaftGroup or a RaftGateway.",
            refusal.Message);
    }

    private sealed class FakeGroup : IRaftGroup
    {
        public NodeId? Self => null;

        public ChangeLog? Changes => null;

        public RaftMonitor Monitor => throw Unused();

        public IRaftClient CreateClient() => throw Unused();

        public Task<NodeStatus> GetStatusAsync(TimeSpan timeout, NodeId? node, CancellationToken cancellationToken) =>
            throw Unused();

        public Task<IReadOnlyList<NodeView>> GetClusterAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
            throw Unused();

        public Task<LogPage> GetLogAsync(
            LogIndex from, int limit, TimeSpan timeout, NodeId? node, CancellationToken cancellationToken) => throw Unused();

        public Task<LeadershipTransferred> TransferLeadershipAsync(
            NodeId? target, TimeSpan timeout, CancellationToken cancellationToken) => throw Unused();

        public Task<NodeStatus> GetMembersAsync(TimeSpan timeout, CancellationToken cancellationToken) => throw Unused();

        public Task<NodeStatus> ChangeMembersAsync(MembersChange change, TimeSpan timeout, CancellationToken cancellationToken) =>
            throw Unused();

        public Task<SnapshotTaken> TakeSnapshotAsync(TimeSpan timeout, NodeId? node, CancellationToken cancellationToken) =>
            throw Unused();

        public Task<RaftBackup> OpenBackupAsync(TimeSpan timeout, NodeId? node, CancellationToken cancellationToken) =>
            throw Unused();

        private static InvalidOperationException Unused() => new("The test does not expect this call.");
    }
}
