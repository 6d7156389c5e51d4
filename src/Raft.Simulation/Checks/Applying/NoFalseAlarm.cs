using Raft.Actors.Integrity;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Applying;

/// <summary>
/// Replicas of a deterministic state machine report the same hashes, and no node raises the alarm that they have diverged,
/// whatever restarts, snapshots and repetitions came before.
/// </summary>
internal sealed class NoFalseAlarm() : Check("no false alarm", "Raft §2, docs/design/node.md")
{
    private readonly Dictionary<(LogIndex Index, int Version, LogIndex Origin), (NodeId Node, ulong Results)> _reported = [];

    /// <inheritdoc/>
    public override void OnRpcSent(ClusterView cluster, NodeView sender, NodeId receiver, RaftRpc rpc)
    {
        if (rpc is not AppendAccepted { Report.Fingerprint: { Version: > 0 } hashes }) return;
        Examine();
        var key = (hashes.Index, hashes.Version, hashes.Origin);
        if (!_reported.TryAdd(key, (sender.Id, hashes.Results)) && _reported[key] is var first && first.Results != hashes.Results)
            throw Violated(
                $"{first.Node} reported the hash {first.Results:x16} of its results up to index {hashes.Index}",
                $"{sender} reported {hashes.Results:x16}");
    }

    /// <inheritdoc/>
    public override void OnUnexplainedFailure(ClusterView cluster, string machine, Exception? cause, string message)
    {
        if (message.StartsWith(Verdicts.Headline, StringComparison.Ordinal))
            throw Violated("all state machines took the same steps", $"{machine} said: {message}");
    }
}
