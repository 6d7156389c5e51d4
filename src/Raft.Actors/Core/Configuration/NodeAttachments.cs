using Raft.Actors.Protocol;

namespace Raft.Actors.Configuration;

/// <summary>
/// What a node gets from its host, its journal and its transport, and not from the configuration. <see cref="RaftSettings"/>
/// documents each property.
/// </summary>
internal sealed record NodeAttachments
{
    public string? JournalLoss { get; init; }

    public Func<string?> WhyReadOnly { get; init; } = static () => null;

    public Func<bool> IsOnReserve { get; init; } = static () => false;

    public Func<string?> WhyNoBootstrap { get; init; } = static () => null;

    public Func<bool> MayBeDropped { get; init; } = static () => false;

    /// <summary>Whether a node of this cluster may begin an election now. It can follow a leader and vote in any case.</summary>
    public Predicate<ClusterId> MayCampaign { get; init; } = static _ => true;

    /// <summary>Whether a node that has always been alone may campaign.</summary>
    public Func<bool> MayLeadAlone { get; init; } = static () => true;

    /// <inheritdoc cref="BootstrapPresence.OtherData"/>
    public Func<OtherData> OtherData { get; init; } = static () => Protocol.OtherData.None;

    public INodeKeys? Keys { get; init; }

    public string HowToSign { get; init; } = RaftSettings.SignLogOption;

    public string? Host { get; init; }

    public ClusterRecovery? Recovery { get; init; }

    /// <summary>Called at each step of reading the journal and of a recovery, during which the node answers nobody.</summary>
    public Action? OnStartProgress { get; init; }
}
