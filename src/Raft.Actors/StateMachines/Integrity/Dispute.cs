using Raft.Actors.Protocol;

namespace Raft.Actors.Integrity;

/// <summary>
/// Decides whether no replica can be trusted, so that the group must refuse commands and queries (docs/design/node.md). Pure.
/// </summary>
internal static class Dispute
{
    /// <summary>What clients and operators are told.</summary>
    public const string Reason =
        "The group refuses commands and queries, because three replicas gave different results for the same commands. Make "
        + "Apply deterministic, and restore a backup of the node that you trust; or, if equal results only have different bytes, "
        + "set raft.comparison-version to 0 (docs/operate/state-machine.md).";

    /// <summary>Two different results may be those of two builds, or of one damaged replica while another is down.</summary>
    private const int Parties = 3;

    /// <summary>Returns whether there is a dispute after a round. It lasts until a majority agrees on all results.</summary>
    /// <param name="wasDisputed">Whether there was one before.</param>
    /// <param name="reports">Reports for one index and of one comparison version, at most one of each member.</param>
    /// <param name="members">The members.</param>
    public static bool After(bool wasDisputed, ReplicaReport[] reports, ClusterConfiguration members)
    {
        bool Agree<T>(IEnumerable<ReplicaReport> some, Func<ReplicaReport, T> hash) =>
            some.GroupBy(hash, report => report.Node).Any(party => Verdicts.IsMajority(party, members));

        if (Agree(reports, report => (report.Fingerprint.Origin, report.Fingerprint.Results))) return false;
        if (wasDisputed || Array.Exists(reports, report => report.IsDisputed)) return true;
        return reports.Where(report => report.Recent.Hash != 0).GroupBy(report => report.Recent.After).Any(same =>
            same.DistinctBy(report => report.Recent).Count() >= Parties && !Agree(same, report => report.Recent));
    }
}
