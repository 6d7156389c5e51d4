using Raft.Actors.Protocol;

namespace Raft.Actors.Configuration;

// The settings that let a node start beside data that it does not use.
public sealed partial class RaftSettings
{
    /// <summary>
    /// The name in <see cref="JournalCluster"/> once more, to let a cluster begin in a database that has only others.
    /// </summary>
    [ClusterName("raft.new-journal-cluster")]
    public ClusterId? NewJournalCluster { get; private init; }

    /// <summary>
    /// Stored groups, and kinds of groups created at run time, that the program no longer names, separated by commas. Any other
    /// such group stops the start.
    /// </summary>
    [Names("raft.unused-groups")]
    public string UnusedGroups { get; private init; } = "";

    /// <summary>Groups that may begin empty after the backup of a single other group was restored, separated by commas.</summary>
    [Names("raft.empty-groups")]
    public string EmptyGroups { get; private init; } = "";
}
