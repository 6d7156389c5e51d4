using Raft.Actors.Protocol;

namespace Raft.Actors.Configuration;

/// <summary>
/// What a node gets from its host, its journal and its transport, and not from the configuration. <see cref="RaftSettings"/>
/// documents the properties that it passes on.
/// </summary>
internal sealed record NodeAttachments
{
    public string? JournalLoss { get; init; }

    public Func<string?> WhyReadOnly { get; init; } = static () => null;

    /// <summary>Returns whether the disk is full but has a reserve, from which it still takes deletions.</summary>
    public Func<bool> IsOnReserve { get; init; } = static () => false;

    /// <summary>Returns why a node without a cluster must not plan one now, as a clause; null if it may.</summary>
    public Func<string?> WhyNoBootstrap { get; init; } = static () => null;

    /// <summary>Whether an earlier process may have deleted the journal because the group was dropped.</summary>
    public Func<bool> MayBeDropped { get; init; } = static () => false;

    /// <summary>Whether a node of this cluster may begin an election now. It can follow a leader and vote in any case.</summary>
    public Predicate<ClusterId> MayCampaign { get; init; } = static _ => true;

    /// <summary>Whether a node that has always been alone may campaign.</summary>
    public Func<bool> MayLeadAlone { get; init; } = static () => true;

    /// <inheritdoc cref="BootstrapPresence.OtherData"/>
    public Func<OtherData> OtherData { get; init; } = static () => Protocol.OtherData.None;

    /// <summary>Null if the service has no automatic backups.</summary>
    public NodeArchiving? Archiving { get; init; }

    /// <summary>Null unless the process has lost the address of its backups.</summary>
    public FormerBackups? FormerBackups { get; init; }

    /// <summary>The work that the process does while the node leads; null where there can be none.</summary>
    public LeaderJobs? Jobs { get; init; }

    public INodeKeys? Keys { get; init; }

    /// <summary>The setting that gives a node its <see cref="Keys"/>, as the reader of its log knows it.</summary>
    public string HowToSign { get; init; } = SettingNames.Default.SignLog;

    /// <summary>The name of the machine or container, for the node's status; null in a simulation.</summary>
    public string? Host { get; init; }

    public ClusterRecovery? Recovery { get; init; }

    public Debugging Debugging { get; init; } = Debugging.Never;

    /// <summary>Null unless the application has a clock of its own.</summary>
    public ServiceClock? Clock { get; init; }

    /// <summary>Null unless the service is being developed.</summary>
    public FreshStart? FreshStart { get; init; }

    /// <summary>Called at each step of reading the journal and of a recovery, during which the node answers nobody.</summary>
    public Action? OnStartProgress { get; init; }
}
