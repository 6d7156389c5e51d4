using Raft.Actors.Configuration;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;

namespace Raft.Actors.Reconfiguration;

/// <summary>
/// A node that has always been alone, and whose settings now name further members (docs/design/bootstrap.md). It leads only once
/// all of them have announced that they are empty, and then adds them. So of two nodes that both have data, neither serves.
/// </summary>
internal sealed class FirstGrowth(NodeContext node, IRaftState state)
{
    private readonly HashSet<NodeId> _empty = [];
    private readonly Dictionary<NodeId, string> _occupied = [];

    /// <summary>Whether the log has yet to name the further members.</summary>
    public bool IsDue => IsDueFor(node.Settings, state.Members);

    /// <summary>Why the node must not lead yet, as a clause; null if it may.</summary>
    public string? WhyWaits => !IsDue
        ? IsHeldByProcess ? "it has been alone, and its process has yet to learn that no other member has data" : null
        : _occupied.Count > 0
            ? $"it has the data of cluster {state.Cluster}, and {string.Join(" and ", _occupied.Values)}. Data is "
                + "never merged: keep one node's, and start the others with empty data folders"
        : Others.Where(other => !_empty.Contains(other)).ToArray() is [_, ..] missing
            ? $"it has been alone, and waits for {string.Join(" and ", missing)} to start without data, and with the same "
                + "settings for members and placement"
        : null;

    private bool IsHeldByProcess => state.Members.WasAlwaysAlone && !node.Settings.Attached.MayLeadAlone();

    private IEnumerable<NodeId> Others => node.Settings.Members.Select(member => member.Id).Where(id => id != node.Id);

    public static bool IsDueFor(RaftSettings settings, ClusterMembers members) =>
        settings.Members.Count > 1 && members.WasAlwaysAlone && settings.Members.Any(member => member.Id == settings.NodeId);

    /// <summary>
    /// Returns the members with the others as learners, all in one entry, because only the log counts after it.
    /// </summary>
    public ClusterConfiguration Members() => MembersPlan.Recover(state.Members.Self, Others);

    /// <summary>A node with a cluster expects no others, so it can't pass for an empty one.</summary>
    public void OnPresence(BootstrapPresence other)
    {
        if (!IsDue || other.Expect != node.Settings.Members.Count || !Others.Contains(other.From.Node)) return;
        if (other.OtherData == OtherData.Some) OnOccupied(other.From.Node, "has data from before placement");
        if (other.OtherData != OtherData.None) return;
        _empty.Add(other.From.Node);
        _occupied.Remove(other.From.Node);
    }

    public void OnClusterExists(ClusterExists other)
    {
        if (IsDue && Others.Contains(other.From)) OnOccupied(other.From, $"that of cluster {other.Cluster}");
    }

    /// <summary>Says what the node waits for.</summary>
    /// <returns>Whether it must not campaign.</returns>
    public bool HoldsBack()
    {
        if (WhyWaits is not { } why) return false;
        if (IsDue) node.WarnOnce($"{node.Id} does not serve group {node.Settings.Group} yet: {why}.");
        return true;
    }

    private void OnOccupied(NodeId other, string data)
    {
        _empty.Remove(other);
        _occupied[other] = $"{other} {data}";
    }
}
