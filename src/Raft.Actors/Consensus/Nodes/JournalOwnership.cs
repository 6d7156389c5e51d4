using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Reconfiguration;
using Raft.Actors.Runtime;
using Raft.Actors.State;

namespace Raft.Actors.Nodes;

/// <summary>Halts a node whose journal does not fit its settings: a journal belongs to one node of one cluster.</summary>
internal sealed class JournalOwnership(RaftSettings settings, IRaftState state)
{
    private const string Advice = "Give the node its own journal or its own settings";

    public void RequireOwn(GroupId group, NodeId node) => RequireOwn(
        group != settings.Group ? $"Raft group {group}, but this is group {settings.Group}"
        : node != settings.NodeId ? $"node {node}, but this is node {settings.NodeId}"
        : null);

    /// <summary>Only the journal's last cluster counts: a recovery has changed the id, or is about to.</summary>
    public void RequireOwnCluster()
    {
        var own = state.DueRecovery?.Cluster ?? state.Cluster;
        if (settings.ConfiguredClusterId is not { } configured || settings.Recovery is { Former: null } || configured.Covers(own))
            return;
        var advice = state.DueRecovery is not null || state.Term.Value >= Term.HistoryGap
            ? $"If a restore or a recovery has replaced {configured}, keep the journal, and set raft.cluster-id to {own} on all "
                + "nodes and clients"
            : Advice;
        RequireOwn($"cluster {own}, but raft.cluster-id is {configured}", advice);
    }

    /// <summary>
    /// The settings name the first members. Once the log has changed them, only the log counts. A sole node can grow.
    /// </summary>
    public void RequireFirstMembers()
    {
        var members = state.Members;
        var named = settings.Members.Select(m => m.Id).ToArray();
        if (named.Length > 0 && !members.Current.IsChanged && !members.Voters.ToHashSet().SetEquals(named)
            && !FirstGrowth.IsDueFor(settings, members))
            RequireOwn(
                $"a cluster of {string.Join(", ", members.Voters)}, but raft.members names {string.Join(", ", named)}",
                $"{Advice}. To keep the data under other members, start it as before, and restore its backup for them",
                settings.Attached.FreshStart);
    }

    /// <summary>Without keys, a node would continue a signed log with entries that nobody can verify.</summary>
    public void RequireKeys(bool isSigned)
    {
        if (isSigned && settings.Keys is null && !settings.OnlyReports)
            throw new NodeHaltedException($"its journal is signed. Set {settings.Attached.HowToSign}; nothing was changed.");
    }

    private static void RequireOwn(string? foreign, string advice = Advice, FreshStart? fresh = null)
    {
        if (foreign is not null)
            throw new NodeHaltedException(
                $"the journal belongs to {foreign}. {advice}; nothing was changed. {fresh?.Advice}".TrimEnd());
    }
}
