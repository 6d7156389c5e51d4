using System.ComponentModel;
using Raft.Actors.Clients;
using Raft.Actors.Compatibility;
using Raft.Actors.Groups;
using Raft.Actors.Hosting.Feeds;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Hosting;

/// <summary>Turns the exceptions of a group into the second results of <see cref="IRaftGroup"/>.</summary>
[Obsolete("Use Raft.Actors.Groups.IRaftGroup.", DiagnosticId = Former.Warning)]
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class GroupAdapter : IRaftGroup
{
    private readonly Groups.IRaftGroup _group;

    private protected GroupAdapter(Groups.IRaftGroup group) => _group = group;

    public NodeId? Self => _group.Self;

    public GroupInspection Inspection => _group.Inspection;

    public NodeScope? Scope => _group.Scope;

    public RaftFeed Feed => field ??= new RaftFeed(_group.Monitor);

    public RaftClient CreateClient() => (RaftClient)_group.CreateClient();

    public Task<(NodeStatus? Status, NodeDown? Down)> GetStatusAsync(TimeSpan timeout, NodeId? node = null) =>
        EitherAsync(_group.GetStatusAsync(timeout, node), (NodeDownException e) => e.Down);

    public Task<IReadOnlyList<NodeView>> GetClusterAsync(TimeSpan timeout) => _group.GetClusterAsync(timeout);

    public Task<(LogPage? Page, NodeDown? Down)> GetLogAsync(LogIndex from, int limit, TimeSpan timeout, NodeId? node = null) =>
        EitherAsync(_group.GetLogAsync(from, limit, timeout, node), (NodeDownException e) => e.Down);

    public Task<(LeadershipTransferred? Done, TransferRefused? Refused)> TransferLeadershipAsync(
        NodeId? target, TimeSpan timeout) => EitherAsync(
        _group.TransferLeadershipAsync(target, timeout),
        (TransferRefusedException e) => new TransferRefused(e.Refusal, e.Message));

    public Task<(SnapshotTaken? Taken, SnapshotRefused? Refused)> TakeSnapshotAsync(TimeSpan timeout, NodeId? node = null) =>
        EitherAsync(_group.TakeSnapshotAsync(timeout, node), (SnapshotRefusedException e) => new SnapshotRefused(e.Message));

    /// <summary>A node that is down neither does nor refuses a transfer or a snapshot: both results are null.</summary>
    private static async Task<(T?, TRefusal?)> EitherAsync<T, TException, TRefusal>(
        Task<T> call, Func<TException, TRefusal> refusal)
        where T : class
        where TException : RaftGroupException
        where TRefusal : class
    {
        try
        {
            return (await call.ConfigureAwait(false), null);
        }
        catch (TException e)
        {
            return (null, refusal(e));
        }
        catch (NodeDownException)
        {
            return (null, null);
        }
    }
}
