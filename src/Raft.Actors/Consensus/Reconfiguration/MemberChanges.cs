using Akka.Event;
using Raft.Actors.Inspection;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.Serialization;
using Raft.Actors.State;
using Raft.Actors.Transfers;

namespace Raft.Actors.Reconfiguration;

/// <summary>
/// Changes of the members (Raft §6, dissertation ch. 4, docs/design/members.md). <see cref="MembersPlan"/> has the steps. The
/// leader appends one at a time: the next only when the last is committed, and the first only when an entry of its own term is.
/// </summary>
internal sealed class MemberChanges(
    NodeContext node, IRaftState state, LeaderState leader, ILeaderLog log, LeaderTransfer transfer, NodeInspector inspector,
    FeatureSet features, FirstGrowth growth)
{
    /// <summary>How long the leader remembers a node that waits to be added, in election timeouts.</summary>
    private const int NonMemberTimeouts = 10;

    private readonly PendingChanges _pending = new(NonMemberTimeouts * node.Settings.ElectionTimeoutMax);

    public LimitUse Limit => new(LimitNames.Members, state.Members.Current.All.Count, MaxMembers);

    private int MaxMembers =>
        node.Settings.IsPlacementOn ? ClusterConfiguration.MaxPlacedMembers : ClusterConfiguration.MaxMembers;

    public void OnChangeMembers(MembersChange change)
    {
        // Only the planner names the voters that a change is meant for. A node once removed by hand can't join by itself.
        if (node.Settings.IsPlacementOn && change.IfVoters is null && !state.Members.Current.Removed.Contains(change.Node))
        {
            Refuse(MembersRefusal.Invalid, MembersPolicy.LeftToPlanner);
            return;
        }

        if (WhyNotNow() is { } why)
        {
            Refuse(MembersRefusal.Conflict, why);
            return;
        }

        var (next, refused) = MembersPlan.Begin(state.Members.Current, change, _pending.Find(change.Node, node.Now), MaxMembers);
        if (next is null)
        {
            Refuse(refused!.Refusal, refused.Reason);
        }
        else if (!change.IsForced && !leader.HasQuorum(next, node.Now))
        {
            Refuse(
                MembersRefusal.NoQuorum,
                $"Too few of the voters {string.Join(", ", next.VoterIds)} answer, so the group could not continue without "
                + $"{change.Node}. Start them first, or force the change.");
        }
        else
        {
            _pending.OnRequest(node.Sender, state.Log.LastIndex.Next());
            Append(next);
        }
    }

    /// <summary>A node waits to be added. Its message tells its journal and its address.</summary>
    public void OnNonMember(BootstrapPresence presence)
    {
        var from = presence.From;
        var address = node.Sender.Path.Address is { Host: { } host, Port: { } port } ? HostAndPort.Write(host, port) : "";
        _pending.OnNonMember(new ConfiguredMember(from.Node, from.Journal, address), presence.Joins, node.Now);
    }

    /// <summary>
    /// Continues a change that is under way, whoever began it, once its last step is committed. A leader without a vote hands
    /// over to one that has a vote (dissertation §4.2.2).
    /// </summary>
    public void ContinueChange()
    {
        if (state.CommitIndex < leader.FirstIndexOfTerm || state.Members.History.ChangedAt > state.CommitIndex) return;
        _pending.DrainCommitted(state.CommitIndex)?.Tell(inspector.LeaderStatus(leader), node.Parent);
        if (transfer.IsUnderWay) return;
        var members = state.Members.Current;
        if (members.IsJoint && leader.NeedsFormerVoters(node.Now)) return;
        if (members.IsJoint) Append(MembersPlan.Leave(members));
        else if (growth.IsDue) Append(growth.Members());
        else if (!members.IsVoter(node.Id)) transfer.HandOver();
        else if (leader.FirstCaughtUp(members.Learners, node.Now) is { } learner && !IsOlderThanVoters(learner.Node)
            && MembersPlan.Promote(members, learner) is var next && leader.HasQuorum(next, node.Now))
            Append(next);
        else BeginOwnChange();
    }

    public void OnSteppedDown() => _pending.DrainCommitted(LogIndex.Limit)?.Tell(
        new MembersRefused(
            MembersRefusal.Undecided,
            $"{node.Id} lost leadership before the change was committed. Check the members, and try again if necessary."),
        node.Parent);

    /// <summary>
    /// During a rolling upgrade, a planner may move a replica to a process with an earlier release. The group may already use
    /// what all its voters have, and a voter that halts at that must not replace one that works.
    /// </summary>
    private bool IsOlderThanVoters(NodeId learner)
    {
        var version = leader.Followers[learner].Features?.Version ?? 0;
        return node.Settings.IsPlacementOn && version < features.Version
            && !state.Members.Current.VoterIds.Any(id => id != node.Id && leader.Followers[id].Features?.Version <= version);
    }

    private string? WhyNotNow() =>
        state.CommitIndex < leader.FirstIndexOfTerm || state.Members.History.ChangedAt > state.CommitIndex
            ? $"{node.Id} has yet to commit what is in its log; try again in a moment."
        : transfer.IsUnderWay ? "Leadership is being transferred; try again in a moment."
        : null;

    /// <summary>Begins a change that no operator requested (<c>raft.join</c>, <c>raft.dead-node-timeout</c>).</summary>
    private void BeginOwnChange()
    {
        var joining = _pending.Joining(state.Members.Current.Removed, node.Now);
        if ((joining is null && node.Settings.DeadNodeTimeout == TimeSpan.Zero && state.Members.Current.Learners.Count == 0)
            || WhyNotNow() is not null)
            return;
        var policy = new MembersPolicy(
            Math.Max(node.Settings.BootstrapExpect, node.Settings.Members.Count),
            node.Settings.MaxVoters,
            node.Settings.DeadNodeTimeout)
        {
            IsPlanned = node.Settings.IsPlacementOn,
        };
        if (policy.Next(state.Members.Current, joining, peer => leader.SilenceOf(peer, node.Now)) is not { } change) return;
        var own = change with { IsByItself = true };
        var (next, _) = MembersPlan.Begin(state.Members.Current, own, _pending.Find(change.Node, node.Now), MaxMembers);
        if (next is not null && leader.HasQuorum(next, node.Now)) Append(next);
    }

    private void Append(ClusterConfiguration members)
    {
        var index = state.Log.LastIndex.Next();
        node.Logger.Info(
            "{Node} term {Term}: entry {Index} changes the members to {Members}",
            node.Id, state.Term.Value, index.Value, members);
        log.Append(EntryKind.Configuration, MembersCodec.Encode(members));
        foreach (var member in members.All) _pending.OnAdded(member.Node);
    }

    private void Refuse(MembersRefusal refusal, string reason) => node.Answer(new MembersRefused(refusal, reason));
}
