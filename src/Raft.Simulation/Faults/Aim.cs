namespace Raft.Simulation.Faults;

/// <summary>What a node does at the moment for which an aimed fault waits.</summary>
internal enum Trigger
{
    Starts,
    PromisesToBootstrap,
    Campaigns,
    Votes,
    IsElected,
    AppendsAsLeader,
    CommitsAsLeader,
    TransfersLeadership,
    StepsDown,
    AppendsAsFollower,
    TruncatesItsLog,
    ChangesItsMembers,
    SavesPartOfSnapshot,
    CompletesSnapshot,
    ReceivesPartOfSnapshot,
}

/// <summary>The moment at which an aimed fault starts.</summary>
/// <param name="Trigger">What a node must do. That node becomes the first node of the fault.</param>
/// <param name="Delay">The time from then until the fault starts.</param>
internal sealed record Aim(Trigger Trigger, TimeSpan Delay);
