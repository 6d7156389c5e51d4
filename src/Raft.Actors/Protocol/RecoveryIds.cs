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

    /// <summary>Whether an id in the settings means a cluster: it is that cluster's id, or the name of its recovery.</summary>
    public static bool Covers(this ClusterId name, ClusterId cluster) => cluster == name || NameOf(cluster) == name;

    /// <summary>Whether two clusters are different executions of one recovery.</summary>
    public static bool IsRivalOf(this ClusterId one, ClusterId other) =>
        one != other && NameOf(one) is { } name && name == NameOf(other);

    private static ClusterId? NameOf(ClusterId cluster) =>
        cluster.Value is { Length: > SuffixLength } id && Drawn().IsMatch(id) ? new ClusterId(id[..^SuffixLength]) : null;

    [GeneratedRegex(@"\A[A-Za-z0-9._-]{1,48}\.r[0-9a-f]{14}\z")]
    private static partial Regex Drawn();
}
