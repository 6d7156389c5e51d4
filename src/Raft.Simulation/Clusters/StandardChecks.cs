using Raft.Simulation.Checks;
using Raft.Simulation.Checks.Applying;
using Raft.Simulation.Checks.Bootstrap;
using Raft.Simulation.Checks.Clients;
using Raft.Simulation.Checks.Commitment;
using Raft.Simulation.Checks.Durability;
using Raft.Simulation.Checks.Effects;
using Raft.Simulation.Checks.Elections;
using Raft.Simulation.Checks.Leadership;
using Raft.Simulation.Checks.Limits;
using Raft.Simulation.Checks.Liveness;
using Raft.Simulation.Checks.LostJournals;
using Raft.Simulation.Checks.Membership;
using Raft.Simulation.Checks.PreVotes;
using Raft.Simulation.Checks.Reads;
using Raft.Simulation.Checks.Replication;
using Raft.Simulation.Checks.Sessions;
using Raft.Simulation.Checks.Snapshots;

namespace Raft.Simulation.Clusters;

/// <summary>The properties that must hold in every run.</summary>
internal static class StandardChecks
{
    /// <summary>Creates all checks for one run, always in the same order.</summary>
    /// <param name="hasEffects">Whether the workload has effects; otherwise their check would have nothing to examine.</param>
    /// <param name="hasSeveralGroups">The same for the check of what groups share.</param>
    /// <param name="decides">The same for the check of a state machine that decides.</param>
    /// <param name="hasStores">The same for the check of state stores.</param>
    /// <param name="hasReadLeases">The same for the check of read leases.</param>
    /// <param name="readsParts">
    /// Whether a query may be answered while only the part that it reads is recent. Then its index shows nothing, and the
    /// workload judges its answer.
    /// </param>
    public static IReadOnlyList<Check> Create(
        bool hasEffects = true, bool hasSeveralGroups = true, bool decides = true, bool hasStores = true,
        bool hasReadLeases = true, bool readsParts = false) =>
    [
        .. OfNodes(),
        .. OfClients().Where(check => !readsParts || check is not ReadsAreFresh),
        .. OfTime(),
        .. hasEffects ? [new EffectsFollowCommands()] : Array.Empty<Check>(),
        .. hasSeveralGroups ? [new NoGroupStarves()] : Array.Empty<Check>(),
        .. decides ? [new DecisionsFollowCommands()] : Array.Empty<Check>(),
        .. hasStores ? [new StoresFollowTheLog()] : Array.Empty<Check>(),
        .. hasReadLeases ? [new ReadLeasesHold()] : Array.Empty<Check>(),
    ];

    private static Check[] OfNodes() =>
    [
        new OneCluster(),
        new BootstrappedByAll(),
        new BootstrapMessagesAreDurable(),
        new ElectionSafety(),
        new LeaderAppendOnly(),
        new LogMatching(),
        new LeaderCompleteness(),
        new StateMachineSafety(),
        new AppliedPrefixes(),
        new NoFalseAlarm(),
        new CommitAgreement(),
        new AppliedIsCommitted(),
        new TermsRise(),
        new IndexesRise(),
        new OneVotePerTerm(),
        new VotesForUpToDateLogs(),
        new VoteDenialsAreJustified(),
        new ElectedByDurableVotes(),
        new SilentUntilReadmitted(),
        new ReadmittedByOthers(),
        new NamedJournalsCount(),
        new OneChangeAtATime(),
        new OnlyVotersCampaign(),
        new MembersFollowTheLog(),
        new CandidatesTellTheirLog(),
        new LeadersSendTheirLog(),
        new DurablePromises(),
        new DurableIndexIsTrue(),
        new CommittedIsDurable(),
        new CommitsInOwnTerm(),
        new FollowersCommitAfterLeaders(),
        new FaithfulRecovery(),
        new JournalOrder(),
        new CommittedStaysOnDisk(),
        new SnapshotsAreCommitted(),
        new SnapshotsAreWhole(),
        new SnapshotsMoveForward(),
        new InstalledIsRestored(),
    ];

    private static Check[] OfClients() =>
    [
        new AcknowledgedIsDurable(),
        new AnswersAreCommitted(),
        new AnsweredResults(),
        new OneRequestPerIndex(),
        new AppliedOnce(),
        new SessionsFollowTheLog(),
        new RepliesMatchRequests(),
        new ReadsAreFresh(),
        new ReadsAreConfirmed(),
        new UnusedNumbers(),
        new WatchedChanges(),
    ];

    private static Check[] OfTime() =>
    [
        new CampaignsNotEarly(),
        new CampaignsInTime(),
        new CampaignsWithPreVotes(),
        new PreVotesForUpToDateLogs(),
        new PreVotesBindNobody(),
        new LeaderStickiness(),
        new LeadersStay(),
        new LeasedLeadershipIsExclusive(),
        new LeaderWorkResumes(),
        new PlannedHandoversNeverOverlap(),
        new LogTimeKeepsPace(),
        new LeadersWithoutQuorumStepDown(),
        new ProposalsMoveOn(),
        new HibernationEnds(),
        new ReturnsEndHibernation(),
        new PromptAnswers(),
        new FrameLimit(),
        new AppendLimits(),
        new SnapshotLimits(),
        new QuotaHolds(),
        new BoundedQueues(),
        new NoUnexplainedFailure(),
        new AcknowledgedIsKept(),
        new Convergence(),
    ];
}
