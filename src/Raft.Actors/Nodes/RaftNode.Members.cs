using Akka.Actor;
using Akka.Event;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Actors.Nodes;

/// <summary>
/// Changes of the members (Raft §6, dissertation ch. 4, docs/design/members.md). <see cref="MembersPlan"/> has the steps. The
/// leader appends one at a time: the next only when the last is committed, and the first only when an entry of its own term is.
/// </summary>
internal sealed partial class RaftNode
{
    /// <summary>A node that does not lead forwards the request to the leader.</summary>
    private void PassOn(ChangeMembers request)
    {
        if (_leader is { } leader && leader != Id && MayForward) _peers[leader].Forward(request with { Cluster = Cluster });
        else Refuse(MembersRefusal.NoLeader, "No leader is known; try again after an election.");
    }

    private void OnChangeMembers(LeaderState leader, MembersChange change)
    {
        if (WhyNotNow(leader) is { } why)
        {
            Refuse(MembersRefusal.Conflict, why);
            return;
        }

        var (next, refused) = MembersPlan.Begin(_members.Current, change, leader.Changes.Find(change.Node, Now));
        if (next is null)
        {
            Refuse(refused!.Refusal, refused.Reason);
        }
        else if (!change.IsForced && !leader.HasQuorum(next, Now))
        {
            Refuse(
                MembersRefusal.NoQuorum,
                $"Too few of the voters {string.Join(", ", next.VoterIds)} answer, so the group could not continue without "
                + $"{change.Node}. Start them first, or force the change.");
        }
        else
        {
            leader.Changes.OnRequest(Sender, _log.LastIndex.Next());
            Append(leader, next);
        }
    }

    private string? WhyNotNow(LeaderState leader) =>
        _commitIndex < leader.FirstIndexOfTerm || _members.History.ChangedAt > _commitIndex
            ? $"{Id} has yet to commit what is in its log; try again in a moment."
        : _transfer.IsUnderWay ? "Leadership is being transferred; try again in a moment."
        : !_members.Current.IsChanged && leader.FirstOutdated(Now) is { } outdated
            ? $"{outdated} has not confirmed that its version can read a change of the members. Update all nodes first."
        : null;

    /// <summary>A node waits to be added. Its message tells its journal and its address.</summary>
    private void OnOutsider(LeaderState leader, BootstrapPresence presence)
    {
        var outsider = presence.From;
        var address = Sender.Path.Address is { Host: { } host, Port: { } port } ? HostAndPort.Write(host, port) : "";
        leader.Changes.OnOutsider(new ConfiguredMember(outsider.Node, outsider.Journal, address), presence.Joins, Now);
    }

    /// <summary>
    /// Continues a change that is under way, whoever began it, once its last step is committed. A leader without a vote hands
    /// over to one that has a vote (dissertation §4.2.2).
    /// </summary>
    private void ContinueChange(LeaderState leader)
    {
        if (_commitIndex < leader.FirstIndexOfTerm || _members.History.ChangedAt > _commitIndex) return;
        leader.Changes.DrainCommitted(_commitIndex)?.Tell(LeaderStatus(leader), Context.Parent);
        if (_transfer.IsUnderWay) return;
        var members = _members.Current;
        if (members.IsJoint && leader.NeedsFormerVoters(Now)) return;
        if (members.IsJoint) Append(leader, MembersPlan.Leave(members));
        else if (!members.IsVoter(Id)) HandOver(leader);
        else if (leader.FirstCaughtUp(members.Learners, Now) is { } learner
            && MembersPlan.Promote(members, learner) is var next && leader.HasQuorum(next, Now))
            Append(leader, next);
        else BeginOwnChange(leader);
    }

    /// <summary>Begins a change that no operator requested (<c>raft.join</c>, <c>raft.dead-node-timeout</c>).</summary>
    private void BeginOwnChange(LeaderState leader)
    {
        var joining = leader.Changes.Joining(_members.Current.Removed, Now);
        if ((joining is null && _settings.DeadNodeTimeout == TimeSpan.Zero && _members.Current.Learners.Count == 0)
            || WhyNotNow(leader) is not null)
            return;
        var policy = new MembersPolicy(
            Math.Max(_settings.BootstrapExpect, _settings.Members.Count), _settings.MaxVoters, _settings.DeadNodeTimeout);
        if (policy.Next(_members.Current, joining, node => leader.SilenceOf(node, Now)) is not { } change) return;
        var own = change with { IsByItself = true };
        var (next, _) = MembersPlan.Begin(_members.Current, own, leader.Changes.Find(change.Node, Now));
        if (next is not null && leader.HasQuorum(next, Now)) Append(leader, next);
    }

    private void Append(LeaderState leader, ClusterConfiguration members)
    {
        var index = _log.LastIndex.Next();
        Log.Info("{Node} term {Term}: entry {Index} changes the members to {Members}", Id, _term.Value, index.Value, members);
        var command = MembersCodec.Encode(members);
        Append(leader, [new LogEntry(index, _term, EntryKind.Configuration, command) { Time = leader.Clock.At(Now) }]);
    }

    private void HandOver(LeaderState leader)
    {
        if (leader.BestSuccessor(_commitIndex, Now) is { } successor) BeginTransfer(leader, successor);
    }

    /// <summary>
    /// The cluster has added this node, with its journal. The node has no vote, and gets the log from the leader. If the log
    /// does not name the journals of all members, some nodes may still count this node's former journal. So it takes part
    /// only after a readmission.
    /// </summary>
    private void Join(ClusterExists cluster)
    {
        EndNegotiation();
        Log.Info("{Node} was added to cluster {Cluster} of {Members}", Id, cluster.Cluster, cluster.Members);
        _members.Form(cluster.Cluster, cluster.Members!);
        if (_members.Current.All.Any(member => member.Journal == 0))
            SeekReadmission("it is blank, and may have been a member before");
        else
            _journal.Append(Formed());

        StartFollowing();
    }

    /// <summary>
    /// A node without a vote that hears no leader may have been removed, and may be added again. It tells the others that it is
    /// there, which binds nobody.
    /// </summary>
    private void AnnounceOutsider()
    {
        if (_members.IsRemoved(_commitIndex))
            WarnOnce($"{Id} was removed from cluster {Cluster}. It serves nothing until it is added again.");

        // A node that was removed while it was running stays outside until an operator adds it.
        var joins = _settings.IsJoinOn && _members.IsToldRemoved && !_members.SawItsRemoval;
        var presence = new BootstrapPresence(_members.Self, Expect: 0) { Joins = joins };
        foreach (var node in _peers.Known)
        {
            if (node != Id) SendWhenDurable(_peers[node], presence);
        }
    }

    /// <summary>A member says that this node was removed. It believes that until a leader contacts it.</summary>
    private void OnToldRemoved()
    {
        if (Role == RaftRole.Leader || _members.IsToldRemoved) return;
        _members.IsToldRemoved = true;
        ResetElectionTimer();
        BecomeFollower(leader: null, Role == RaftRole.Follower ? null : "it was removed from the members");
    }

    /// <summary>
    /// Whether the sender is not a member and need not be heard. A node answers the leaders and candidates of members that
    /// it does not know, because its own log may be behind (dissertation §4.1). If the log is not behind, the sender was removed.
    /// </summary>
    private bool IsStranger(RaftRpc rpc) => !_members.Current.Contains(rpc.From) && rpc switch
    {
        AppendEntries m => !m.HasChangedMembers || _members.IsAlone,
        InstallSnapshot m => (m.Members is null && rpc.From != _leader) || _members.IsAlone,
        RequestVote m => !IsBehind(m.LastLogIndex, m.LastLogTerm),
        RequestPreVote m => !IsBehind(m.LastLogIndex, m.LastLogTerm),
        _ => rpc.From != _leader && !_members.History.Previous.Contains(rpc.From),
    };

    private bool IsBehind(LogIndex lastIndex, Term lastTerm) =>
        _log.IsNoNewerThan(lastIndex, lastTerm) && (lastIndex, lastTerm) != (_log.LastIndex, _log.LastTerm);

    /// <summary>Passes on the addresses that the log names. What other sources have told takes precedence.</summary>
    private void OnMembersChanged() => LearnAddresses(_members.Current);

    private void LearnAddresses(ClusterConfiguration members)
    {
        foreach (var member in members.All)
        {
            if (member.Address.Length > 0) _peers.Learn(member.Node, member.Address);
        }
    }

    private void Refuse(MembersRefusal refusal, string reason) =>
        Sender.Tell(new MembersRefused(refusal, reason), Context.Parent);
}
