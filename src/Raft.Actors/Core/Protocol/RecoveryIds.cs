using System.Globalization;
using System.Text.RegularExpressions;

namespace Raft.Actors.Protocol;

/// <summary>
/// A recovery that stays in the settings can be carried out twice. So the id of its cluster is the name that the operator chose
/// and a number that each execution draws, such as <c>rescue.r1f03a9c47be210</c> (docs/design/lost-journals.md). Pure.
/// </summary>
internal static partial class RecoveryIds
{
    /// <summary>What the number leaves of the 64 characters of an id.</summary>
    public const int MaxNameLength = 64 - SuffixLength;

    private const int SuffixLength = 16;

    /// <summary>Returns the id of one execution.</summary>
    public static ClusterId Of(ClusterId name, long number) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{name}.r{number:x14}"));

    /// <summary>Whether an id has a drawn number.</summary>
    public static bool IsDrawn(this ClusterId cluster) => NameOf(cluster) is not null;

    /// <summary>Whether an id is that of a cluster, or the name of its recovery.</summary>
    public static bool IsNameOf(this ClusterId name, ClusterId cluster) => cluster == name || NameOf(cluster) == name;

    /// <summary>Whether an id in the settings means a cluster: it is its name, or the cluster has inherited it.</summary>
    public static bool Covers(this ClusterId name, ClusterId cluster) => name.IsNameOf(cluster) || InheritedBy(cluster) == name;

    /// <summary>Returns an id such as <c>shop.n4f1c09be72</c>, with which settings that say <c>shop</c> stay valid.</summary>
    /// <param name="unused">A generated id. It is the result unless there is exactly one name, and room for it.</param>
    /// <param name="names">The ids that the settings have.</param>
    public static ClusterId Inheriting(this ClusterId unused, IEnumerable<ClusterId> names) =>
        names.Select(StemOf).Distinct().ToArray() is [var name]
        && $"{name}.n{unused.Value[^10..]}" is { Length: <= MaxNameLength } id
            ? new ClusterId(id)
            : unused;

    /// <summary>Returns the name that a cluster has inherited; null for none.</summary>
    public static ClusterId? InheritedBy(ClusterId cluster) =>
        Heir().Match((NameOf(cluster) ?? cluster).Value ?? "") is { Success: true } heir ? new(heir.Groups[1].Value) : null;

    /// <summary>Whether an operator has chosen an id, so that it may be in the settings.</summary>
    public static bool IsChosen(this ClusterId cluster) => !Generated().IsMatch((NameOf(cluster) ?? cluster).Value);

    /// <summary>Whether two clusters are different executions of one recovery.</summary>
    public static bool IsRivalOf(this ClusterId one, ClusterId other) =>
        one != other && NameOf(one) is { } name && name == NameOf(other);

    private static ClusterId? NameOf(ClusterId cluster) =>
        cluster.Value is { Length: > SuffixLength } id && Drawn().IsMatch(id) ? new ClusterId(id[..^SuffixLength]) : null;

    private static ClusterId StemOf(ClusterId cluster) => InheritedBy(cluster) ?? NameOf(cluster) ?? cluster;

    [GeneratedRegex(@"\A(.+)\.n[0-9a-f]{10}\z")]
    private static partial Regex Heir();

    [GeneratedRegex(@"\A[0-9a-f]{16}\z")]
    private static partial Regex Generated();

    [GeneratedRegex(@"\A[A-Za-z0-9._-]{1,48}\.r[0-9a-f]{14}\z")]
    private static partial Regex Drawn();
}
