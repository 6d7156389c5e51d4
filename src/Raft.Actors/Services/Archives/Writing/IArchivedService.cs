using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Archives.Writing;

/// <summary>What the archiver needs of its process, which is an ActorSystem or a simulation. Thread-safe.</summary>
internal interface IArchivedService
{
    NodeId Self { get; }

    /// <summary>
    /// The group whose leader archives. It is the system group if there is one, and each process has a node of it.
    /// </summary>
    IArchivedGroup First { get; }

    NodeArchiving Process { get; }

    /// <summary>A monotonic clock.</summary>
    TimeSpan Now { get; }

    DateTimeOffset UtcNow { get; }

    ILoggingAdapter Log { get; }

    /// <summary>The stored groups that <see cref="ListAsync"/> leaves out.</summary>
    IReadOnlyList<GroupId> LeftOut => [];

    /// <summary>The members of the first group that have answered without a backup address.</summary>
    IReadOnlyList<NodeId> WithoutBackups => [];

    /// <summary>Returns a random number that is not negative.</summary>
    long NewTag();

    Task PauseAsync(TimeSpan time, CancellationToken stop);

    /// <summary>Returns the groups that exist now, the first one first. They change only by an entry of that group.</summary>
    Task<IReadOnlyList<IArchivedGroup>> ListAsync(CancellationToken stop);
}

/// <summary>Reaches the nodes of a group.</summary>
internal interface IArchivedGroup
{
    GroupId Id { get; }

    /// <summary>Whether it may never have had a leader.</summary>
    bool MayBeEmpty { get; }

    IEnumerable<NodeId> Nodes { get; }

    /// <exception cref="Groups.RaftGroupException">The node is unknown, silent or down, or it has refused.</exception>
    Task<T> AskAsync<T>(NodeId node, object message, TimeSpan timeout, CancellationToken stop)
        where T : class;
}
