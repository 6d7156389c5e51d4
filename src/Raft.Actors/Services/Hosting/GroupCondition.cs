using Raft.Actors.Groups;
using Raft.Actors.Monitoring;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>What one readiness check finds out about a group. Asking for a status wakes no group.</summary>
internal sealed class GroupCondition(CheckedGroup group)
{
    private const int StuckAfterAttempts = 3;

    private NodeStatus? _status;
    private RaftGroupException? _failure;
    private IReadOnlyList<NodeView>? _views;
    private string? _stuckEffect;
    private IReadOnlyList<NodeId> _awaitedPeers = [];

    public CheckedGroup Group => group;

    /// <summary>Whether the process's replica, or else the leader, answers requests.</summary>
    public bool Serves => _status is not null && Readiness.IsReady(_status);

    /// <summary>Whether something is wrong with this process, so that another one would do better.</summary>
    public bool IsFaulty => group.Self is not null
        && (_status?.WhyReadOnly is not null
            || (group.IsOfProgram && (IsBroken || Down?.Reason == RaftNodeSupervisor.Restarting)));

    /// <summary>
    /// Whether the replica does not serve yet, and needs only time. Waiting for one without a leader could take for ever, because
    /// the processes that it needs may be started only after this one is ready.
    /// </summary>
    public bool IsCatchingUp => group.Self is not null && !Serves && !IsBroken
        && (_failure is NoAnswerException || _status is { LeaderId: not null } or { Backlog.HasJustStarted: true }
            || _views?.Any(view => view.Status is { LeaderId: not null } other && Expects(other)) == true);

    /// <summary>Whether the replica serves, but could not yet form a majority with each of the others.</summary>
    public bool AwaitsPeers => _awaitedPeers.Count > 0;

    /// <summary>What is wrong, as sentences; null if nothing is.</summary>
    public string? Trouble => _status switch
    {
        null => _failure!.Message,
        { LeaderId: null } when _views is null => $"{_status.NodeId} knows no leader in term {_status.Term}.",
        _ when !Serves => string.Join(' ', Readiness.Reasons(_status, _views ?? [])),
        { WhyReadOnly: { } why } => $"{_status.NodeId} serves reads and accepts no writes: {why}.",
        _ when AwaitsPeers => $"{_status.NodeId} has just started, and waits to hear from {string.Join(", ", _awaitedPeers)}. "
            + "A DNS cache may still have its former address.",
        _ => _status.DivergenceAlarm ?? _stuckEffect,
    };

    /// <summary>The role of the node that has answered, as a sentence.</summary>
    public string? Role => _status is null ? null : $"{_status.NodeId} is {_status.Role} in term {_status.Term}.";

    /// <summary>Whether only the other nodes can tell whether the group has a leader.</summary>
    public bool KnowsNoLeader => _status is { LeaderId: null } || Down is { IsHalted: false };

    private NodeDown? Down => (_failure as NodeDownException)?.Down;

    private bool IsBroken => Down is { IsHalted: true } || _status is { HasDiverged: true } or { ApplyAlarm: not null };

    public async Task AskStatusAsync(TimeSpan timeout)
    {
        try
        {
            _status = await group.AskStatus(timeout).ConfigureAwait(false);
        }
        catch (RaftGroupException e)
        {
            _failure = e;
        }

        if (Serves) _awaitedPeers = group.AwaitedPeers();
        if (Serves && group.Node is { } node) _stuckEffect = await FindStuckEffectAsync(node, timeout).ConfigureAwait(false);
    }

    public async Task AskOthersAsync(TimeSpan timeout) => _views = await group.AskAll(timeout).ConfigureAwait(false);

    private bool Expects(NodeStatus other) => group.NeedsMembership || other.Members.Any(member => member.NodeId == group.Self);

    private static async Task<string?> FindStuckEffectAsync(RaftGroup node, TimeSpan timeout)
    {
        try
        {
            var failed = await node.GetFailedEffectsAsync(timeout).ConfigureAwait(false);
            return failed is [{ Attempts: >= StuckAfterAttempts } stuck, ..]
                ? $"{node.Self} could not deliver effect {stuck.Effect.Id} in {stuck.Attempts} attempts: {stuck.Reason}"
                : null;
        }
        catch (NoAnswerException)
        {
            // A busy delivery does not keep the node from serving.
            return null;
        }
    }
}
