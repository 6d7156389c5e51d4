using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;

namespace Raft.Actors.Admission;

/// <summary>
/// A node whose journal went back to before its recovery can carry it out again. Then two clusters have one id and the same
/// terms, but different writes. Their nodes refuse each other, and one that is still the only voter stops
/// (docs/design/lost-journals.md).
/// </summary>
internal static class RepeatedRecovery
{
    /// <summary>Refuses a message if it comes from the other cluster.</summary>
    /// <returns>Whether it does.</returns>
    public static bool Refuses(NodeContext node, IRaftState state, object message)
    {
        var members = state.Members;
        NodeId? from = message switch
        {
            RaftRpc rpc when members.IsOfOtherRecovery(rpc.Cluster, rpc.Journal.RecoveryNumber) => rpc.From,
            ClusterExists exists when members.IsOfOtherRecovery(exists.Cluster, exists.RecoveryNumber) => exists.From,
            _ => null,
        };
        if (from is null) return false;

        var reason = $"the recovery as cluster {state.Cluster} was carried out twice, so {from} and {node.Id} have different "
            + "writes. Stop all nodes and keep copies of their journals. Then start the nodes whose writes you give up with "
            + "empty journals, and recover anew, with another id, if the rest has no majority";
        node.WarnOnce($"{node.Id} refuses {from}: {reason}.");
        if (message is RaftRpc and not RpcRefused)
            node.Sender.Tell(new RpcRefused(state.Cluster, node.Id, state.Term, $"{reason}.")
            {
                Journal = members.Stamp(durableSequenceNr: 0),
            });
        if (members.Current.IsVoter(node.Id) && !members.OtherVoters.Any())
        {
            node.Parent.Tell(new StayDown(reason));
            node.Stop();
        }

        return true;
    }
}
