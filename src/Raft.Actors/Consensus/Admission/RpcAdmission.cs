using Akka.Actor;
using Raft.Actors.Bootstrapping;
using Raft.Actors.Hibernation;
using Raft.Actors.Protocol;
using Raft.Actors.Readmission;
using Raft.Actors.Reconfiguration;
using Raft.Actors.Runtime;
using Raft.Actors.SignedLogs;
using Raft.Actors.State;

namespace Raft.Actors.Admission;

/// <summary>
/// Admits or refuses the messages to a node, so that the rules of Figure 2 see only RPCs that a correct member may have sent.
/// </summary>
internal sealed class RpcAdmission(
    NodeContext node, IRaftState state, Bootstrapper bootstrap, OwnMembership membership, NameConflicts names,
    NodeReadmission readmission, NodeHibernation hibernation, RepeatedRecovery repetition, SignedLog? signed)
{
    /// <summary>Whether a node with a cluster may handle a message. One that is admitted can end its hibernation.</summary>
    public bool Admits(object message)
    {
        var rpc = message as RaftRpc;
        if (IsForged(message) || repetition.Refuses(message)) return false;

        // A signed log has no state stores, and takes entries only with a leader's signature.
        if (rpc is LendingRpc && signed is not null) return false;
        if (rpc is not null && !IsValid(rpc)) return false;
        hibernation.WakeUpFor(message);
        if (rpc is null) return !IsForAnotherCluster(message);
        node.Peers.Heard(rpc.From);
        return readmission.RemembersAll(rpc) || !IsAnswer(rpc);
    }

    /// <summary>Whether an append of the current term comes from its leader, with the signature that it needs.</summary>
    public bool IsFromLeader(AppendEntries append) =>
        (signed?.IsGenuine(append)
            ?? IsUnsigned(append.From, append.Head is not null || append.Entries is [{ Link: not null }, ..]))
        && !ClaimsTermOfAnother(append);

    /// <summary>The same for a part of a snapshot.</summary>
    public bool IsFromLeader(InstallSnapshot part) =>
        (signed?.IsGenuine(part) ?? IsUnsigned(part.From, part.Signature is not null)) && !ClaimsTermOfAnother(part);

    /// <summary>Warns that a node claims to lead the current term, which another one leads.</summary>
    public void RefuseSecondLeader(RaftRpc rpc) =>
        node.WarnOnce($"{rpc.From} claims to lead term {state.Term}, which {state.Leader} leads: a defect, or a forged message.");

    /// <summary>
    /// Whether an answer is about an entry or a round that this leader never sent, which no correct follower sends, or from a
    /// node that was removed.
    /// </summary>
    public bool IsForeign(LeaderState leader, RaftRpc reply, LogIndex index, long round)
    {
        if (!leader.Followers.ContainsKey(reply.From)) return true;
        if (index <= state.Log.LastIndex && round <= leader.Rounds.Newest) return false;
        node.WarnOnce($"{reply.GetType().Name} from {reply.From} refers to entry {index} and round {round}, but the log ends at "
            + $"{state.Log.LastIndex} and the newest round is {leader.Rounds.Newest}.");
        return true;
    }

    /// <summary>A node believes the name in a message only if the sender's process has proven it (hazard R6).</summary>
    public bool IsForged(object message)
    {
        if (!node.Peers.Proofs.AreRequired || AuthorOf(message) is not { } author) return false;
        if (node.Peers.Proofs.Is(node.Sender.Path.Address, author)) return false;
        node.WarnOnce(
            $"{node.Id} drops {message.GetType().Name} from {node.Sender.Path.Address}, which has not proven that it is "
            + $"{author}.");
        return true;
    }

    /// <summary>The only node that may send a message; null if it is not a message between nodes, or has no effect.</summary>
    private NodeId? AuthorOf(object message) => message switch
    {
        RaftRpc rpc => rpc.From,
        HeadsSeen seen => seen.From,
        BootstrapPresence presence => presence.From.Node,
        ProposeBootstrap { Plan.Participants: [var planner, ..] } => planner.Node,
        BootstrapPromise promise => promise.From.Node,
        BootstrapDropped => bootstrap.Planner,
        ClusterExists exists => exists.From,
        _ => null,
    };

    /// <summary>Whether an RPC is an answer that promises something; requests promise nothing.</summary>
    private static bool IsAnswer(RaftRpc rpc) =>
        rpc is AppendAccepted or AppendRejected or SnapshotReceived or VoteGranted or PreVoteGranted;

    private bool IsValid(RaftRpc rpc)
    {
        if (rpc is RpcRefused refused)
        {
            // A new node refuses messages until it has heard that it was added.
            if (!state.Members.Current.IsLearner(refused.From))
                node.WarnOnce($"{refused.From} refused a message of this node: {refused.Reason}");
            if (refused.IsRemoved && refused.Cluster == state.Cluster) membership.OnToldRemoved();
            if (refused.Cluster.Supersedes(state.Cluster)) membership.OnSuperseded();
            if (refused.IsAlone) names.ClaimMember(refused.From);
            return false;
        }

        var isStranger = IsStranger(rpc);
        var problem =
            rpc.Cluster != state.Cluster ? $"it belongs to cluster {rpc.Cluster}, but this is cluster {state.Cluster}"
            : rpc.From == node.Id ? $"its sender calls itself {node.Id}, as this node does"
            : isStranger ? $"{rpc.From} is not a member of this group"
            : node.Peers.Releases?.Problem(rpc) ?? RpcGuard.Problem(rpc, state.Term);
        if (problem is null) return true;

        var reason = $"{rpc.GetType().Name} from {rpc.From} was refused by {node.Id}: {problem}.";
        node.WarnOnce(reason);
        node.Sender.Tell(new RpcRefused(state.Cluster, node.Id, state.Term, reason)
        {
            IsRemoved = isStranger && rpc is RequestVote or RequestPreVote
                && state.Members.Current.IsChanged && state.Members.History.ChangedAt <= state.CommitIndex,
            IsAlone = state.Members.IsAlone,
        });
        return false;
    }

    /// <summary>
    /// Whether the sender is not a member and need not be heard. A node answers the leaders and candidates of members that
    /// it does not know, because its own log may be behind (dissertation §4.1). If the log is not behind, the sender was removed.
    /// </summary>
    private bool IsStranger(RaftRpc rpc) => !state.Members.Current.Contains(rpc.From) && rpc switch
    {
        AppendEntries m => !m.HasChangedMembers || state.Members.IsAlone,
        InstallSnapshot m => (m.Members is null && rpc.From != state.Leader) || state.Members.IsAlone,
        RequestVote m => !IsBehind(m.LastLogIndex, m.LastLogTerm),
        RequestPreVote m => !IsBehind(m.LastLogIndex, m.LastLogTerm),
        RequestState m => m.Committed.Index <= state.CommitIndex || state.Members.IsAlone,
        RequestCommitted => true,
        EntriesLent or StateLent => state.Members.IsAlone,
        _ => rpc.From != state.Leader && !state.Members.History.Previous.Contains(rpc.From),
    };

    private bool IsBehind(LogIndex lastIndex, Term lastTerm) =>
        state.Log.IsNoNewerThan(lastIndex, lastTerm) && (lastIndex, lastTerm) != (state.Log.LastIndex, state.Log.LastTerm);

    /// <summary>Refuses a request for another cluster, which came through a wrong address.</summary>
    private bool IsForAnotherCluster(object message)
    {
        if (message is not IClusterRequest { Cluster: { } wanted } || wanted.Covers(state.Cluster)) return false;
        node.WarnOnce(
            $"A {message.GetType().Name} for cluster {wanted} from {node.Sender.Path.Address} was refused by {node.Id} of "
            + $"cluster {state.Cluster}: a list of addresses or seed nodes there names this node.");
        var why = $"it belongs to cluster {state.Cluster}, but the request is for cluster {wanted}";
        UnavailableNode.Answer(message, node.Sender, node.Parent, node.Id, why);
        return true;
    }

    private bool IsUnsigned(NodeId leader, bool isSigned)
    {
        if (isSigned)
            node.WarnOnce($"{node.Id} can't follow {leader}, which signs its log. Set {node.Settings.Attached.HowToSign}.");
        return !isSigned;
    }

    private bool ClaimsTermOfAnother(RaftRpc rpc)
    {
        if (state.Leader is not { } leader || leader == rpc.From) return false;
        RefuseSecondLeader(rpc);
        return true;
    }
}
