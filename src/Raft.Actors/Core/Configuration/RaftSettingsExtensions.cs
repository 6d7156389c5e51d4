using Raft.Actors.Protocol;

namespace Raft.Actors.Configuration;

/// <summary>Gives settings their <see cref="NodeAttachments"/>. Each method returns a copy.</summary>
internal static class RaftSettingsExtensions
{
    public static RaftSettings CampaigningIf(this RaftSettings settings, Predicate<ClusterId> mayCampaign) =>
        settings.Attach(settings.Attached with { MayCampaign = mayCampaign });

    /// <summary>For another state of the journal: what it lost, or null for nothing.</summary>
    public static RaftSettings With(this RaftSettings settings, string? journalLoss) =>
        settings.Attach(settings.Attached with { JournalLoss = journalLoss });

    /// <summary>For a node with a simulated disk and simulated keys.</summary>
    public static RaftSettings With(this RaftSettings settings, Func<string?> whyReadOnly, INodeKeys? keys = null) =>
        settings.Attach(settings.Attached with { WhyReadOnly = whyReadOnly, Keys = keys });

    public static RaftSettings WithRecovery(this RaftSettings settings, ClusterRecovery? recovery) =>
        settings.Attach(settings.Attached with { Recovery = recovery });

    /// <summary>How long work on a stopped node may make no progress. A journal that fails reports its reason sooner.</summary>
    public static TimeSpan StallTimeout(this RaftSettings settings) => 4 * settings.JournalTimeout;

    public static RaftSettings SignedWith(this RaftSettings settings, INodeKeys? keys, string howToSign) =>
        settings.Attach(settings.Attached with { Keys = keys, HowToSign = howToSign });

    /// <summary>Adds what a journal reports. What the host has set comes first.</summary>
    public static RaftSettings WithJournal(
        this RaftSettings settings, string? loss, Func<string?> whyReadOnly, Func<bool> isOnReserve) =>
        settings.Attach(settings.Attached with
        {
            JournalLoss = settings.JournalLoss ?? loss,
            WhyReadOnly = () => settings.WhyReadOnly() ?? whyReadOnly(),
            IsOnReserve = isOnReserve,
        });
}
