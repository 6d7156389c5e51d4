using Akka.Event;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.Storage;

namespace Raft.Actors.Readmission;

/// <summary>
/// Readmission of a member that lost journal data (docs/design/lost-journals.md). The member draws a random number for a new
/// incarnation, and the leader appends an entry that names it. When a majority that does not count the member has this entry, and
/// the member has every entry up to it, the member is readmitted. Until then it only follows: it neither votes nor campaigns, and
/// its acknowledgements say that they don't count.
/// </summary>
internal sealed class NodeReadmission(
    NodeContext node, IRaftState state, DurableJournal journal, DurableSender send, IRoleChanges roles)
{
    /// <summary>
    /// Whether the log names another journal for this node than the one that it writes, because a node with a newer journal
    /// replaced it.
    /// </summary>
    public bool IsReplaced => !state.Members.AwaitsReadmission && !state.Members.Current.Counts(node.Id, send.Stamp);

    /// <summary>The journal lacks acknowledged data: the node becomes a new incarnation.</summary>
    /// <param name="why">What was found, as a clause.</param>
    public void Seek(string why)
    {
        node.Logger.Warning(
            "{Node} can't rely on its journal: {Reason}. It follows, but does not count towards a majority until an entry of "
            + "the log readmits it.",
            node.Id, why);
        state.Members.SeekReadmission(new Incarnation(node.Id, node.Numbers.Next() + 1));
        journal.Append(new ReadmissionSought(state.Formed(), state.Members.Self));
    }

    /// <summary>The reason may be gone, and then nothing else says why the node does not serve.</summary>
    public void WarnIfStillWaiting()
    {
        if (!state.Members.AwaitsReadmission || state.DueRecovery is not null) return;
        node.Logger.Warning(
            "{Node} still waits for readmission, because an earlier start could not rely on its journal. If no leader can be "
            + "elected without it, see docs/operate/lost-majority.md.",
            node.Id);
    }

    public void CheckOwnIncarnation()
    {
        if (IsReplaced) ForgetAndFollow("the log names a newer journal of this node");
    }

    /// <summary>
    /// Records the readmission once the entry that names this incarnation and all entries before it are committed.
    /// </summary>
    public void CheckReadmission()
    {
        if (!state.Members.TryNoteReadmission(state.CommitIndex)) return;
        var self = state.Members.Self;
        journal.Append(new Readmitted(state.CommitIndex));
        journal.WhenDurable(() => OnReadmitted(self));
    }

    /// <summary>Whether the sender's journal contains everything that this node knows it had; if not, tells the sender.</summary>
    public bool RemembersAll(RaftRpc rpc)
    {
        if (state.Members.RemembersAll(rpc)) return true;
        var heard = state.Members.HeardOf(rpc.From);
        send.WhenTermDurable(node.Sender, new JournalForgot(state.Cluster, node.Id, state.Term, heard.Number, heard.Position));
        return false;
    }

    public void OnJournalForgot(JournalForgot message)
    {
        if (state.Members.AwaitsReadmission || message.Number != state.Members.Self.Journal) return;
        if (message.Position > journal.DurableSequenceNr)
            ForgetAndFollow($"it was rolled back, since {message.From} has seen newer data from it");
    }

    /// <summary>A running member found out that its journal lacks acknowledged data.</summary>
    private void ForgetAndFollow(string why)
    {
        Seek(why);
        roles.WaitForLeader(state.Role == RaftRole.Follower ? null : why);
    }

    private void OnReadmitted(Incarnation self)
    {
        if (state.Members.Self != self) return;
        state.Members.OnReadmitted();
        node.Logger.Info("{Node} term {Term}: readmitted with journal {Journal}", node.Id, state.Term.Value, self.Journal);
    }
}
