using Raft.Actors.Formatting;
using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Checks that the processes can have state stores, and counts the data that they keep without using it.</summary>
internal static class StoreRule
{
    private static readonly Topic Subject = new("state store");

    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        foreach (var node in facts.Diagnostics)
        {
            if (node.Stores?.WhyUnusable is { } why)
                yield return Subject.About(node.NodeId).Warning(
                    $"{node.NodeId} can't use state stores, because {why}. A state that is not in one stays in memory.",
                    "Run it on a supported platform with the library beside it. If it has never had a state store, you can set "
                        + "raft.state-store = off and a quota that fits its memory instead.");
            if (node.Stores is { Unused: > 0 } stores) yield return OfUnused(node.NodeId, stores);
            if (node.KeptJournals.Count > 0) yield return OfKept(node.NodeId, node.KeptJournals);
        }
    }

    private static Finding OfKept(NodeId node, IReadOnlyList<string> groups) => Subject.About(node).Warning(
        groups is [var only]
            ? $"{node} keeps the journal of group {only}, which it no longer runs."
            : $"{node} keeps the journals of {groups.Count} groups that it no longer runs, such as {groups[0]}.",
        "The service has gone on without that data: see docs/operate/lost-majority.md. If you don't need it, delete the folder "
            + "kept-journals in the node's data folder, which ends this warning.");

    private static Finding OfUnused(NodeId node, StoreDiagnostics stores) => Subject.About(node).Warning(
        stores.Unused == 1
            ? $"{node} keeps a state store of {Readable.Bytes(stores.UnusedBytes)} that no journal uses: {stores.FirstUnused}."
            : $"{node} keeps {stores.Unused} state stores of {Readable.Bytes(stores.UnusedBytes)} that no journal uses, such as "
                + $"{stores.FirstUnused}.",
        "If the node has started with the wrong journal or database, start it with the right one. Delete such a folder only when "
            + "the group serves and has all your data.");
}
