using Raft.Actors.Configuration;
using Raft.Actors.Groups;

namespace Raft.Actors.Catalog;

/// <summary>What the reconciler of groups needs of its process, which is real or simulated.</summary>
/// <typeparam name="TGroup">The process's part of a group.</typeparam>
internal interface IGroupProcess<TGroup> : IFollowingProcess
{
    /// <summary>Starts the process's node of a group, or something that says why there is none.</summary>
    /// <param name="entry">The group.</param>
    /// <param name="guarded">Adds to the node's settings what it has to ask the reconciler.</param>
    TGroup Start(CatalogEntry entry, Func<RaftSettings, RaftSettings> guarded);

    /// <summary>Stops what <see cref="Start"/> has started. If it fails, call it again.</summary>
    Task StopAsync(TGroup group);

    /// <summary>Deletes the process's journal of a group whose node does not run. If it fails, call it again.</summary>
    Task DeleteJournalAsync(CatalogEntry entry);

    /// <summary>Asks the nodes of a group whether it has a leader.</summary>
    /// <exception cref="NoAnswerException">It has none.</exception>
    Task FindLeaderAsync(CatalogEntry entry);
}
