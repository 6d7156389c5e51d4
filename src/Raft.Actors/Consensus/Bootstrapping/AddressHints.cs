using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;

namespace Raft.Actors.Bootstrapping;

/// <summary>
/// Finds the members whom a blank node must ask, although <c>raft.members</c> is older than they are. An address only says where
/// to send an announcement: each member still has to answer for itself (docs/design/lost-journals.md).
/// </summary>
internal sealed class AddressHints(NodeContext node)
{
    /// <summary>A leader without a known address that has sent an RPC since the last announcement.</summary>
    private IActorRef? _toAsk;
    private NodeId? _unlistedLeader;

    /// <summary>The voters in the newest report that has this node as a member.</summary>
    private IReadOnlyList<NodeId> _voters = [];

    /// <summary>The addresses that a member adds to its answer. Unchanged members are all in <c>raft.members</c>.</summary>
    public static IReadOnlyList<MemberAddress> Of(ClusterConfiguration? members, IPeers peers) =>
    [
        .. from member in members?.All ?? []
           let address = peers.AddressOf(member.Node)
           where address.Length > 0
           select new MemberAddress(member.Node, address),
    ];

    /// <summary>The leader may be the only member that is left to ask. A node that may bootstrap alone is told anyway.</summary>
    public void OnRpc(RaftRpc rpc)
    {
        if (rpc is AppendEntries { HasChangedMembers: true } or InstallSnapshot { Members: not null }
            && node.Settings.Members.Count > 1 && Lacks(rpc.From))
            (_toAsk, _unlistedLeader) = (node.Sender, rpc.From);
    }

    /// <summary>Returns the leader that gets the next announcement too; null for none.</summary>
    public IActorRef? TakeLeader() => Interlocked.Exchange(ref _toAsk, null);

    /// <summary>
    /// Takes the addresses of a report that has this node at its own address. One of another cluster, behind a wrong address, may
    /// have a member of the same name, but elsewhere; its addresses would lead to a majority of that cluster.
    /// </summary>
    /// <returns>False if the report must be ignored: it is about another node, and from a leader that no setting names.</returns>
    public bool OnReport(ClusterExists report)
    {
        MemberAddress[] addresses =
        [
            .. report.Addresses,
            .. (report.Members?.All ?? []).Where(m => m.Address.Length > 0).Select(m => new MemberAddress(m.Node, m.Address)),
        ];
        var isAboutThisNode = addresses.Any(
            one => one.Node == node.Id && one.Address.Equals(node.Peers.OwnAddress, StringComparison.OrdinalIgnoreCase));
        if (!isAboutThisNode && report.From == _unlistedLeader && Lacks(report.From)) return false;
        if (report.Members?.Contains(node.Id) == true) _voters = report.Voters;
        foreach (var (member, address) in isAboutThisNode ? addresses : []) node.Peers.Learn(member, address);
        return true;
    }

    /// <summary>Names the members that this node can't ask, as the end of a clause; empty if there are none.</summary>
    public string Missing()
    {
        if (node.Settings.Members.Count == 0) return "";
        const string Setting = "raft.members (RAFT_MEMBERS, or Raft:Members in a service), and restart this node";
        var voters = string.Join(", ", _voters.Where(Lacks));
        return voters.Length > 0 ? $"; it has no address of {voters}: put the present members into {Setting}"
            : _unlistedLeader is { } leader && Lacks(leader)
                ? $"; it has no address of the leader {leader}, which contacts it: if that is its cluster, put the present "
                    + $"members into {Setting}"
            : "";
    }

    private bool Lacks(NodeId member) => member != node.Id && node.Peers.AddressOf(member).Length == 0;
}
