using System.Globalization;
using System.IO.Hashing;
using System.Text;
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
    private const int MaxInheritedLength = MaxNameLength - 12;

    /// <summary>Returns the id of one execution.</summary>
    public static ClusterId Of(ClusterId name, long number) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{name}.r{number:x14}"));

    /// <summary>Whether an id has a drawn number.</summary>
    public static bool IsDrawn(this ClusterId cluster) => NameOf(cluster) is not null;

    /// <summary>Whether an id is that of a cluster, or the name of its recovery.</summary>
    public static bool IsNameOf(this ClusterId name, ClusterId cluster) => cluster == name || NameOf(cluster) == name;

    /// <summary>Whether an id means a cluster: it is its name, or the cluster has inherited or superseded it.</summary>
    public static bool Covers(this ClusterId name, ClusterId cluster) =>
        name.IsNameOf(cluster) || InheritedBy(cluster) == Shortened(name) || cluster.Supersedes(name);

    /// <summary>
    /// Returns the id with which a survivor continues a cluster online, such as <c>shop.g5d1c09be001a7f</c>: a hash of the first
    /// cluster's id, the <see cref="Generation"/>, and a hash of the survivor's name (docs/design/group-recovery.md).
    /// </summary>
    public static ClusterId SuccessorAt(this ClusterId former, NodeId survivor)
    {
        var stem = former.IsChosen() ? $"{Shortened(StemOf(former))}." : "";
        return new($"{stem}g{LineageOf(former)}{former.Generation() + 1:x3}{HashOf(survivor.Value)[..3]}");
    }

    /// <summary>Whether a cluster is one that this survivor has begun online.</summary>
    public static bool IsBegunAt(this ClusterId cluster, NodeId survivor) =>
        cluster.Generation() > 0 && cluster.Value.EndsWith(HashOf(survivor.Value)[..3], StringComparison.Ordinal);

    /// <summary>Whether two clusters continue the same one, and neither recovery knew of the other.</summary>
    public static bool IsSiblingOf(this ClusterId one, ClusterId other) =>
        one != other && one.Generation() > 0 && one.Generation() == other.Generation() && LineageOf(one) == LineageOf(other);

    /// <summary>Returns how many online recoveries have led to a cluster.</summary>
    public static int Generation(this ClusterId cluster) =>
        Successor().Match(cluster.Value ?? "") is { Success: true } id ? Convert.ToInt32(id.Groups[2].Value, 16) : 0;

    /// <summary>Whether online recoveries have replaced another cluster with this one.</summary>
    public static bool Supersedes(this ClusterId cluster, ClusterId other) =>
        cluster.Generation() > other.Generation() && LineageOf(cluster) == LineageOf(other);

    /// <summary>Returns an id such as <c>shop.n4f1c09be72</c>, with which settings that say <c>shop</c> stay valid.</summary>
    /// <param name="unused">A new id. It is the result unless there is exactly one name, which does not cover it yet.</param>
    /// <param name="names">The ids that the settings have.</param>
    public static ClusterId Inheriting(this ClusterId unused, IEnumerable<ClusterId> names) =>
        names.Select(StemOf).Distinct().ToArray() is [var name] && !name.Covers(unused)
            ? new ClusterId($"{Shortened(name)}.n{HashOf(unused.Value)[..10]}")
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

    private static string LineageOf(ClusterId cluster) => Successor().Match(cluster.Value ?? "") is { Success: true } id
        ? id.Groups[1].Value
        : HashOf((NameOf(cluster) ?? cluster).Value ?? "")[..8];

    /// <summary>A long name leaves no room for the suffixes, so its hash replaces its end.</summary>
    private static ClusterId Shortened(ClusterId name) =>
        name.Value is { Length: > MaxInheritedLength } id ? new(id[..(MaxInheritedLength - 16)] + HashOf(id)) : name;

    private static string HashOf(string text) => Convert.ToHexStringLower(XxHash3.Hash(Encoding.UTF8.GetBytes(text)));

    [GeneratedRegex(@"(?:\A|\.)g([0-9a-f]{8})([0-9a-f]{3})[0-9a-f]{3}\z")]
    private static partial Regex Successor();

    [GeneratedRegex(@"\A(.+)\.(?:n[0-9a-f]{10}|g[0-9a-f]{14})\z")]
    private static partial Regex Heir();

    [GeneratedRegex(@"\A(?:[0-9a-f]{16}|g[0-9a-f]{14})\z")]
    private static partial Regex Generated();

    [GeneratedRegex(@"\A[A-Za-z0-9._-]{1,48}\.r[0-9a-f]{14}\z")]
    private static partial Regex Drawn();
}
