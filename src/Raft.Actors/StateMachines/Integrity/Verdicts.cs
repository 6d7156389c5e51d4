using Raft.Actors.Protocol;
using Raft.Actors.Quorums;

namespace Raft.Actors.Integrity;

/// <summary>What replicas compare.</summary>
internal enum Aspect
{
    /// <summary>Which commands they have skipped. All replicas can be compared in this.</summary>
    Skips,

    /// <summary>Their results, if the hashes have the same version and begin at the same index.</summary>
    Results,

    /// <summary>Their whole states, if the hashes have the same version and kind, and are of the same index.</summary>
    State,
}

/// <summary>A member that differs from another one.</summary>
/// <param name="Node">The member.</param>
/// <param name="Aspect">In what it differs.</param>
/// <param name="Index">The index at which that was first seen.</param>
/// <param name="AgreedAt">An earlier index at which all members had the same results; 0 if none is known.</param>
/// <param name="IsOutvoted">Whether a majority of the voters agrees on another hash. Otherwise nobody knows who is right.</param>
internal sealed record Difference(NodeId Node, Aspect Aspect, LogIndex Index, LogIndex AgreedAt, bool IsOutvoted);

/// <summary>
/// Judges the reports of the replicas. Each node does so for itself, and the leader's hashes count no more than the others. A
/// difference is forgotten only when the member agrees with a majority or is removed, not when it falls silent. Pure.
/// </summary>
internal sealed class Verdicts
{
    /// <summary>How each alarm begins.</summary>
    public const string Headline = "Replicas have diverged.";

    private static readonly Aspect[] Aspects = Enum.GetValues<Aspect>();

    private readonly List<Difference> _differences = [];

    public IReadOnlyList<Difference> Differences => _differences;

    /// <summary>Names the members that differ, and where, in sentences; null if none does.</summary>
    public string? Alarm => _differences.Count == 0
        ? null
        : $"{Headline} " + string.Join(' ', _differences
            .OrderBy(d => d.Aspect).ThenBy(d => d.Node.Value, StringComparer.Ordinal).DistinctBy(d => (d.Node, d.IsOutvoted))
            .GroupBy(d => d with { Node = default }, d => d.Node)
            .Select(same => Describe(same.Key, string.Join(", ", same))));

    public bool IsOutvoted(NodeId node) => _differences.Count > 0 && _differences.Any(d => d.Node == node && d.IsOutvoted);

    /// <param name="reports">Reports for one index, at most one of each member.</param>
    /// <param name="agreedAt">The newest index at which all members agreed; 0 if none is known.</param>
    /// <param name="members">The members.</param>
    public void Judge(IReadOnlyList<ReplicaReport> reports, LogIndex agreedAt, ClusterConfiguration members)
    {
        _differences.RemoveAll(known => !members.Contains(known.Node) || IsReplaced(known, reports));
        foreach (var aspect in Aspects)
        {
            foreach (var comparable in reports.GroupBy(report => BasisOf(report.Fingerprint, aspect)))
            {
                if (comparable.Key is not null) Judge(aspect, [.. comparable], agreedAt, members);
            }
        }
    }

    private void Judge(Aspect aspect, ReplicaReport[] reports, LogIndex agreedAt, ClusterConfiguration members)
    {
        var parties = reports.GroupBy(report => HashOf(report.Fingerprint, aspect), report => report.Node).ToArray();
        var index = aspect == Aspect.State ? reports[0].Fingerprint.StateIndex : reports[0].Fingerprint.Index;
        var found = new Difference(
            default, aspect, index, aspect != Aspect.State && agreedAt < index ? agreedAt : LogIndex.Zero, IsOutvoted: false);
        if (parties.FirstOrDefault(party => IsMajority(party, members)) is { } majority)
        {
            _differences.RemoveAll(known => known.Aspect == aspect && majority.Contains(known.Node));
            foreach (var node in reports.Select(report => report.Node).Except(majority))
                Add(found with { Node = node, IsOutvoted = true });
            return;
        }

        // A member that was outvoted before casts no doubt on the others while one of them is down.
        var open = parties.Select(party => party.Where(node => !IsOutvoted(node)).ToArray())
            .Where(party => party.Length > 0).ToArray();
        if (open.Length < 2) return;
        foreach (var node in open.SelectMany(party => party)) Add(found with { Node = node });
    }

    private void Add(Difference found)
    {
        if (Find(found.Node, found.Aspect) is not { } known) _differences.Add(found);
        else if (found.IsOutvoted) _differences[_differences.IndexOf(known)] = known with { IsOutvoted = true };
    }

    private Difference? Find(NodeId node, Aspect aspect) => _differences.Find(d => d.Node == node && d.Aspect == aspect);

    /// <summary>A member whose newest hash of the state is older than the odd one has got another state.</summary>
    private static bool IsReplaced(Difference known, IReadOnlyList<ReplicaReport> reports) =>
        known.Aspect == Aspect.State && reports.Any(r => r.Node == known.Node && r.Fingerprint.StateIndex < known.Index);

    public static bool IsMajority(IEnumerable<NodeId> party, ClusterConfiguration members) =>
        members.VoterIds.Intersect(party).Count() >= Majority.Of(members.VoterIds.Length)
        && (!members.IsJoint || members.OutgoingIds.Intersect(party).Count() >= Majority.Of(members.OutgoingIds.Length));

    /// <summary>What two hashes must have in common to be comparable; null if there is no hash.</summary>
    private static (int Version, LogIndex Index, (bool, ulong) Kind)? BasisOf(Fingerprint hashes, Aspect aspect) => aspect switch
    {
        Aspect.Skips => (0, LogIndex.Zero, default),
        _ when hashes.Version == 0 => null,
        Aspect.Results => (hashes.Version, hashes.Origin, default),
        _ => hashes.StateIndex == LogIndex.Zero ? null : (hashes.Version, hashes.StateIndex, (hashes.IsOfRows, hashes.Build)),
    };

    private static ulong HashOf(Fingerprint hashes, Aspect aspect) =>
        aspect switch { Aspect.Skips => hashes.Skips, Aspect.Results => hashes.Results, _ => hashes.State };

    private static string Describe(Difference difference, string nodes)
    {
        var what = difference.Aspect switch
        {
            Aspect.Skips => "skipped commands",
            Aspect.Results => "results",
            _ => "states",
        };
        var where = difference.AgreedAt == LogIndex.Zero
            ? $"at index {difference.Index}"
            : $"at index {difference.Index} (all agreed at {difference.AgreedAt})";
        return difference.IsOutvoted
            ? $"The {what} of {nodes} and of the majority differ {where}; reads from {nodes} are refused."
            : $"The {what} of {nodes} differ {where}, and no majority shows which are right.";
    }
}
