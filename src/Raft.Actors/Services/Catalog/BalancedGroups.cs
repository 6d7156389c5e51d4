using Akka.Actor;
using Akka.Event;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Catalog;

/// <summary>Runs a <see cref="LeaderBalancer"/> for the groups of an ActorSystem while it leads the system group.</summary>
/// <param name="system">The ActorSystem.</param>
/// <param name="group">This process's node of the system group.</param>
/// <param name="groups">Returns this process's nodes of the other groups; null for a group without a node here.</param>
internal sealed class BalancedGroups(ActorSystem system, RaftGroup group, Func<IEnumerable<RaftGroup?>> groups) : IBalancedGroups
{
    /// <summary>Works until the ActorSystem terminates, if the settings want it.</summary>
    public async Task RunAsync()
    {
        var log = Logging.GetLogger(system, nameof(LeaderBalancer));
        var balancer = new LeaderBalancer(this, group.Settings, system.Scheduler, log);
        if (!balancer.IsOn) return;
        using var stop = new CancellationTokenSource();
        system.RegisterOnTermination(stop.Cancel);
        try
        {
            await group.RunAsLeaderAsync((_, leads) => balancer.KeepBalancingAsync(leads), stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The process stops.
        }
    }

    public async Task<NodeStatus?[]> AskSystemGroupAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        [.. (await group.GetClusterAsync(timeout, cancellationToken).ConfigureAwait(false)).Select(view => view.Status)];

    public Task<NodeStatus?[]> AskOwnNodesAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        Task.WhenAll(groups().Select(found => AskAsync(found, timeout, cancellationToken)));

    public async Task<bool> TransferAsync(LeaderMove move, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (groups().FirstOrDefault(one => one?.Settings.Group == move.Group) is not { } moved) return false;
        await moved.TransferLeadershipAsync(move.To, timeout, cancellationToken).ConfigureAwait(false);
        return true;
    }

    public Task PauseAsync(TimeSpan time, CancellationToken cancellationToken) => Pause.ForAsync(time, cancellationToken);

    private static async Task<NodeStatus?> AskAsync(RaftGroup? found, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return found is null
                ? null
                : await found.GetStatusAsync(timeout, node: null, cancellationToken).ConfigureAwait(false);
        }
        catch (RaftGroupException)
        {
            return null;
        }
    }
}
