using System.Diagnostics;

namespace Raft.Actors.Telemetry;

/// <summary>The labels of a measurement.</summary>
/// <param name="Group">The Raft group; null for what belongs to the process.</param>
/// <param name="Node">The node that reports it; null in a gateway.</param>
internal readonly record struct Series(string? Group, string? Node)
{
    private Label? First { get; init; }

    private Label? Second { get; init; }

    private Label? Third { get; init; }

    /// <summary>Returns the series with a further label; it can have three.</summary>
    public Series With(string name, string value) =>
        First is null ? this with { First = new(name, value) }
        : Second is null ? this with { Second = new(name, value) }
        : Third is null ? this with { Third = new(name, value) }
        : throw new InvalidOperationException($"A series has no room for the label {name}.");

    public TagList ToTags()
    {
        var tags = default(TagList);
        if (Group is not null) tags.Add(RaftTelemetry.GroupTag, Group);
        if (Node is not null) tags.Add(RaftTelemetry.NodeTag, Node);
        foreach (var label in (ReadOnlySpan<Label?>)[First, Second, Third])
        {
            if (label is var (name, value)) tags.Add(name, value);
        }

        return tags;
    }

    /// <summary>The series of an instrument differ in their values, so hashing the names would only take time.</summary>
    public override int GetHashCode() => HashCode.Combine(Group, First?.Value, Second?.Value, Third?.Value);

    private readonly record struct Label(string Name, string Value);
}

/// <summary>The value of a series at one moment.</summary>
/// <param name="Value">The value.</param>
/// <param name="Series">Its labels.</param>
internal readonly record struct Reading(long Value, Series Series)
{
    /// <summary>Of the readings that share a series of a gauge, the one with the highest rank is shown.</summary>
    public double Rank { get; init; } = Value;
}
