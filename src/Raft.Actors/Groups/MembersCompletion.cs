using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>Makes a change of the members in one group unless it is made already, and waits until it is done.</summary>
/// <param name="group">This process's node of the group.</param>
/// <param name="change">The change.</param>
internal sealed class MembersCompletion(RaftGroup group, MembersChange change)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>How long the change may make no progress.</summary>
    private static readonly TimeSpan ProgressTimeout = TimeSpan.FromMinutes(1);

    private TimeSpan _deadline;
    private int? _progress;

    private TimeSpan Now => group.Inspection.System.Scheduler.MonotonicClock;

    /// <returns>Whether the group needed the change.</returns>
    /// <exception cref="MembersRefusedException">The leader refused the change.</exception>
    /// <exception cref="NoAnswerException">There is no leader, or the change makes no progress.</exception>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        _deadline = Now + ProgressTimeout;
        for (var wasNeeded = false; ; await Pause.ForAsync(Interval, cancellationToken).ConfigureAwait(false))
        {
            try
            {
                var leader = await group.GetMembersAsync(Timeout, cancellationToken).ConfigureAwait(false);
                if (IsMade(leader) && !(wasNeeded && leader.IsChangingMembers)) return wasNeeded;
                wasNeeded = true;
                await ContinueAsync(leader, cancellationToken).ConfigureAwait(false);
            }
            catch (RaftGroupException e) when (Now < _deadline && MayPass(e))
            {
                // There may be an election, or the new node has yet to start its part of this group.
            }
        }
    }

    private async Task ContinueAsync(NodeStatus leader, CancellationToken cancellationToken)
    {
        var learner = leader.Learners.FirstOrDefault(l => l.NodeId == change.Node);
        if (learner?.CaughtUpPercent != _progress) (_progress, _deadline) = (learner?.CaughtUpPercent, Now + ProgressTimeout);
        var isUnderWay = IsMade(leader) || leader.Members.Any(member => member.Phase != MemberPhase.Stable)
            || (learner is { WillVote: true } && change.Kind != MembersChangeKind.Remove);
        if (!isUnderWay) await group.ChangeMembersAsync(change, Timeout, cancellationToken).ConfigureAwait(false);
        else if (Now >= _deadline)
            throw new NoAnswerException("The change has begun, but makes no progress. It continues as soon as the nodes can.");
    }

    private bool IsMade(NodeStatus leader)
    {
        var voter = leader.Members.FirstOrDefault(member => member.NodeId == change.Node);
        var learner = leader.Learners.FirstOrDefault(l => l.NodeId == change.Node);
        return change.Kind switch
        {
            MembersChangeKind.Remove => voter is null && learner is null,
            MembersChangeKind.AddLearner => learner is { WillVote: false },
            _ => voter is { Phase: MemberPhase.Stable } && leader.Members.All(member => member.NodeId != change.Replaced),
        };
    }

    private bool MayPass(RaftGroupException failure) => failure switch
    {
        MembersRefusedException { Refusal: MembersRefusal.NoSuchNode } => change.Kind != MembersChangeKind.Promote,
        MembersRefusedException refused => refused.Refusal is not (MembersRefusal.Invalid or MembersRefusal.NoQuorum),
        _ => true,
    };
}
