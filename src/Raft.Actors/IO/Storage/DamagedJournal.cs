using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>What every message about a damaged journal says after the damage.</summary>
internal static class DamagedJournal
{
    /// <summary>Returns what to do about a node that does not start: the other members have its data.</summary>
    /// <param name="node">The node whose journal is damaged.</param>
    public static string Remedy(NodeId node) =>
        $"Nothing was changed. {Replacement(node)} Keep the files of this node until that is done, and never replace them with "
        + "older ones (docs/operate/troubleshoot.md#a-journal-is-damaged).";

    /// <summary>Returns what to do about a node that runs, and has in memory what is damaged on the disk.</summary>
    /// <param name="node">The node whose journal is damaged.</param>
    public static string WhileRunning(NodeId node) =>
        $"The node keeps running, but might not start again. {Replacement(node)} Stop this one only then.";

    private static string Replacement(NodeId node) =>
        $"Start a new node to replace this one: raft members replace {node} NEW, or ChangeMembersAsync in code. With "
        + "placement, drain this one instead.";
}
