using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Catalog;

/// <summary>What <see cref="LeaderBalancer"/> needs of its process, which is real or simulated.</summary>
internal interface IBalancedGroups
{
    /// <summary>Returns the status of each node of the system group; null for one that is unavailable.</summary>
    Task<NodeStatus?[]> AskSystemGroupAsync(TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Returns the status of the process's node of each other group; null for one that is unavailable.</summary>
    Task<NodeStatus?[]> AskOwnNodesAsync(TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Transfers a leadership.</summary>
    /// <returns>False if the process has no node of the group.</returns>
    /// <exception cref="RaftGroupException">The transfer was refused, or no answer arrived.</exception>
    Task<bool> TransferAsync(LeaderMove move, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Waits.</summary>
    Task PauseAsync(TimeSpan time, CancellationToken cancellationToken);
}
