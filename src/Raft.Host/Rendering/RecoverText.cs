using Raft.Actors.Configuration;
using Raft.Actors.Formatting;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft recover</c>.</summary>
internal static class RecoverText
{
    /// <summary>Writes what the node's journal has.</summary>
    public static void WriteState(TextWriter output, NodeStatus node)
    {
        output.WriteLine(
            $"""
            {node.NodeId} belongs to cluster {node.ClusterId} with the voters {Names(node.Members.Select(m => m.NodeId))}.
            Its log ends with entry {Readable.Number(node.LastLogIndex.Value)} of term {Readable.Number(node.LastLogTerm.Value)}.
            """);
        if (StateOf(node) is { } state) output.WriteLine(state);
    }

    /// <summary>Says that a node can't continue a group until it has a state, and how it gets one.</summary>
    public static string WithoutState(NodeStatus node) =>
        $"{node.NodeId} has lost the state of group {node.GroupId}, so the cluster can't continue from it yet. Start it together "
        + "with the other nodes that are left, after deleting the file 'recovery' if its folder has one. A node that has a state "
        + "up to entry "
        + $"{Readable.Number(node.FirstLogIndex.Value - 1)} or later sends it, and no write is lost. When {node.NodeId} "
        + "has logged that it gets its state back, stop them and run this command again. Recover at another node only if "
        + $"that fails: it gives up the entries that only {node.NodeId} has";

    /// <summary>Writes what the folder of a service has.</summary>
    public static void WriteGroups(TextWriter output, NodeId node, IReadOnlyList<StoredGroup> groups)
    {
        output.WriteLine($"{node} has these groups:");
        foreach (var (name, status, problem) in groups)
            output.WriteLine(Readable.Printable(status is null
                ? $"  {name} can't continue from here, and its state would be lost: {problem}."
                : $"  {name}: cluster {status.ClusterId}, voters {Names(status.Members.Select(m => m.NodeId))}; its log "
                    + $"ends with entry {Readable.Number(status.LastLogIndex.Value)} of term {status.LastLogTerm}."
                    + (StateOf(status) is { } state ? $" {state}" : "")));
        output.WriteLine();
    }

    /// <summary>Writes how to decide, for an operator who has changed nothing yet.</summary>
    public static void WriteSteps(TextWriter output, NodeStatus node, string folder) => output.WriteLine(
        $"""
        Nothing was changed. If a majority of the voters can still be started with their data, start them: then nothing is lost.
        If their data is gone for good:

        1. Stop all nodes that are left, and run this command on each of them.
        2. Choose the node whose log ends in the highest term, and among several the one with the highest entry. If
           that node has lost its state, first do what the command says there: any other choice loses writes.
        3. On that node, copy the folder, and run: raft recover --data {folder} --members {node.NodeId},…
           with the names of all nodes that the cluster should have.
        """);

    /// <summary>Writes what the recovery will do.</summary>
    public static void WriteConsequences(TextWriter output, NodeStatus node, IReadOnlyList<NodeId> others)
    {
        output.WriteLine(
            $"""
            {node.NodeId} will continue this log as the only voter of a new cluster.
            - Writes that {node.NodeId} does not have are lost, even if they were acknowledged.
            - Writes that failed or timed out at the end may take effect.
            - The other old nodes must not start again with their data: a majority of them would serve the old cluster. Keep
              their data until you are sure that you don't need it.
            """);
        if (others.Count > 0)
            output.WriteLine($"- {Names(others)} will get a vote after they have started with empty data folders and caught up.");
        output.WriteLine();
    }

    /// <summary>Writes which journals in the database were renamed.</summary>
    public static void WriteSetAside(TextWriter output, IReadOnlyList<NodeId> nodes, ClusterId successor) => output.WriteLine(
        $"The old journals of {Names(nodes)} were set aside: their names in the database now begin with before-{successor}/.");

    /// <summary>Writes the result and what to do next.</summary>
    /// <param name="output">Receives the text.</param>
    /// <param name="node">The only voter of the new cluster.</param>
    /// <param name="plan">The new cluster.</param>
    /// <param name="leader">The status of the node; null if it has yet to start.</param>
    /// <param name="elsewhere">The nodes whose old journals may be in another database.</param>
    /// <param name="setAside">The SQL that renames these journals; null if there is nothing to rename.</param>
    public static void WriteDone(
        TextWriter output, NodeId node, ClusterRecovery plan, NodeStatus? leader, NodeId[] elsewhere, string? setAside)
    {
        var voter = $"the only voter of cluster {plan.Cluster}";
        var result = leader is not null
            ? $"{node} is {voter}, which has all entries up to {Readable.Number(leader.CommitIndex.Value)}."
            : plan.DecidedAt is null ? $"{node} is {voter} in all groups."
            : $"If it starts within an hour, {node} becomes {voter}. Each group derives its id from that one.";
        Terminal.WriteLine(output, result, Tone.Good);
        output.WriteLine("Make sure that no node of the old cluster is running, or starts again with its data.");
        if (setAside is not null)
            output.WriteLine(
                $"""
                If all nodes use this database, no journal is left to rename.
                Only if {Names(elsewhere)} will use another database that has an old journal, first run this there, or the old
                cluster would serve again, even with empty data folders. It deletes nothing:
                  {setAside}
                """);
        output.WriteLine(plan.Others.Count == 0
            ? $"Start {node} as before."
            : $"Start {node} as before, and then {Names(plan.Others)} with empty data folders.");
    }

    /// <summary>Writes the result of a restore that replaces nothing, so that the old cluster keeps running.</summary>
    public static void WriteDrill(TextWriter output, NodeId node, ClusterRecovery plan)
    {
        Terminal.WriteLine(output, $"{node} is the only voter of the drill {plan.Cluster}.", Tone.Good);
        output.WriteLine("It delivers no effects or messages, and runs no reminders or backups. The original can keep running.");
        output.WriteLine($"Start {node} with addresses of its own, and without the original's members, seeds and cluster id.");
        if (plan.Others.Count > 0)
            output.WriteLine($"Then start {Names(plan.Others)} with empty data folders, and not on the original's database.");
    }

    /// <summary>Writes what becomes of a configured cluster id.</summary>
    public static void WriteClusterId(TextWriter output, ClusterRecovery plan, bool isOfService)
    {
        var setting = isOfService ? "Raft:ClusterId" : "RAFT_CLUSTER_ID";
        output.WriteLine(plan.DecidedAt is not null || RecoveryIds.InheritedBy(plan.Cluster) is not null
            ? $"Where {setting} is the name that you gave the cluster, it can stay."
            : $"If {setting} is set anywhere, change it to {plan.Cluster} first.");
    }

    private static string? StateOf(NodeStatus node)
    {
        if (node.StoreAhead is not { } store) return node.HasLostState ? "It has lost its state." : null;
        var continuation = "A recovery continues from its state store, which ends with entry "
            + $"{Readable.Number(store.Index.Value)} of term {Readable.Number(store.Term.Value)}";
        const string Loss = "LOSES the writes that only the log has, even acknowledged ones. To keep those instead, first move "
            + "'state-stores' away, and put back the folder that belongs to this journal, if it had one.";

        // A log that ends before the store can't show whether the store has its entries.
        return store.Index > node.LastLogIndex && store.Term >= node.LastLogTerm
            ? $"Its journal is an old copy, unless the store comes from another copy of the node. {continuation}. With the store "
                + $"of another copy it {Loss}"
            : $"Its journal and its state store have different histories. {continuation}, and {Loss}";
    }

    private static string Names(IEnumerable<NodeId> nodes) => string.Join(", ", nodes);
}
