using Akka.Event;
using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.Transfers;

namespace Raft.Actors.Readmission;

/// <summary>The leader's part in the readmission of a member that lost journal data (<see cref="NodeReadmission"/>).</summary>
internal sealed class LeaderReadmission(
    NodeContext node, IRaftState state, LeaderState leader, ILeaderLog log, LeadershipTransfer transfer,
    NodeReadmission readmission)
{
    /// <summary>
    /// Minimum pause between two readmissions of one member, in election timeouts, so that two nodes with the same name don't
    /// fill the log.
    /// </summary>
    private const int ReadmissionPause = 10;

    private readonly Dictionary<NodeId, TimeSpan> _readmittedAt = [];

    /// <summary>The leader's progress of a follower applies to one journal. For another journal, it starts anew.</summary>
    public Progress ProgressOf(RaftRpc answer)
    {
        var progress = leader.Followers[answer.From];
        if (progress.Journal is { } known && known != answer.Journal.Number)
            progress = leader.StartOver(answer.From, state.Log.LastIndex, node.Now);
        (progress.Journal, progress.Counts) = (answer.Journal.Number, state.Members.Counts(answer));
        if (answer.Journal.AwaitsReadmission) Readmit(new Incarnation(answer.From, answer.Journal.Number));
        return progress;
    }

    /// <summary>
    /// The follower lacks an entry that it had acknowledged to this leader with the same journal, so the journal was rolled back.
    /// </summary>
    public void OnForgotten(AppendRejected reply)
    {
        node.Logger.Warning("{Node} term {Term}: {Follower} lacks entry {Index}, which it had acknowledged",
            node.Id, state.Term.Value, reply.From, reply.RejectedIndex);
        leader.StartOver(reply.From, state.Log.LastIndex, node.Now);
        if (reply.Journal.Position == 0) return;
        state.Members.OnForgotten(reply);
        readmission.RemembersAll(reply);
    }

    /// <summary>Appends the entry that names a member's new journal. From here on the old journal does not count.</summary>
    private void Readmit(Incarnation member)
    {
        if (state.Members.Current.Find(member.Node) is not { } known || known.Journal == member.Journal) return;
        if (transfer.IsUnderWay || state.Members.History.ChangedAt > state.CommitIndex) return;
        var pause = ReadmissionPause * node.Settings.ElectionTimeoutMax;
        if (_readmittedAt.TryGetValue(member.Node, out var at) && node.Now - at < pause) return;
        _readmittedAt[member.Node] = node.Now;
        if (known.Journal == 0 && state.Members.Current.IsLearner(member.Node))
            node.Logger.Info("{Node} term {Term}: {Member} joins with an empty journal", node.Id, state.Term.Value, member);
        else
            node.Logger.Warning("{Node} term {Term}: {Member} lost its journal; entry {Index} readmits it",
                node.Id, state.Term.Value, member, state.Log.LastIndex.Next());
        log.Append(EntryKind.Readmission, member.Encode());
    }
}
