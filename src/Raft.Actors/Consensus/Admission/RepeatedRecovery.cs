using Akka.Actor;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.Storage;

namespace Raft.Actors.Admission;

/// <summary>
/// A node whose journal went back to before its recovery can carry it out again. Then two clusters have the same members and
/// terms, but different writes. Their nodes refuse each other. One that is still the only voter halts; if both clusters
/// have several voters, both nodes do, because neither can tell whose writes must stay (docs/design/lost-journals.md).
/// </summary>
internal sealed class RepeatedRecovery(NodeContext node, IRaftState state, DurableJournal journal, IRoleChanges roles)
{
    private const string Remedy =
        "Keep copies of the journals, and choose one of the two clusters: if it has a majority, start all halted nodes and "
        + "those of the other cluster with empty journals; if not, stop all nodes and recover it anew, with another id";

    private RecoveryRepeated? _stored;

    /// <summary>Why the node must stay down, as a clause; null if it need not. A later recovery lifts that.</summary>
    public string? WhyStopped =>
        _stored is { } met && met.Cluster == state.Cluster && state.DueRecovery is null ? Reason(met.Other) : null;

    public void OnReplayed(RecoveryRepeated met) => _stored = met;

    /// <summary>Refuses a message if it comes from the other cluster.</summary>
    /// <returns>Whether it does.</returns>
    public bool Refuses(object message)
    {
        var members = state.Members;
        NodeId? from = message switch
        {
            RaftRpc rpc when members.IsOfOtherRecovery(rpc.Cluster, rpc.Journal.RecoveryNumber) => rpc.From,
            ClusterExists exists when members.IsOfOtherRecovery(exists.Cluster, exists.RecoveryNumber) => exists.From,
            _ => null,
        };
        if (from is not { } other) return false;

        var reason = Reason(other);
        node.WarnOnce($"{node.Id} refuses {other}: {reason}.");
        var hasSeveralVoters = members.Voters.Union(members.Current.OutgoingIds).Count() > 1;
        var bothStop = hasSeveralVoters && message is RpcRefused { HasSeveralVoters: true };

        // Only a node that stops answers a refusal, so the exchange ends.
        if (bothStop || message is RaftRpc and not RpcRefused)
            node.Sender.Tell(new RpcRefused(state.Cluster, node.Id, state.Term, $"{reason}.")
            {
                Journal = members.Stamp(durableSequenceNr: 0),
                HasSeveralVoters = hasSeveralVoters,
            });
        if (bothStop || (!hasSeveralVoters && members.Current.IsVoter(node.Id)))
        {
            roles.WaitForLeader("its recovery was carried out twice");
            journal.Append(new RecoveryRepeated(state.Cluster, other));
            roles.StopServing(reason);
        }

        return true;
    }

    private string Reason(NodeId other) =>
        $"the recovery that began cluster {state.Cluster} was carried out twice, so {other} and {node.Id} have different writes. "
        + Remedy;
}
