using Raft.Actors.Watching;

namespace Raft.Simulation.Checks.Clients;

/// <summary>
/// Those who watch changes get each one that a committed command published, once and in the order of the log, wherever they go
/// on watching.
/// </summary>
internal sealed class WatchedChanges() : Check("watched changes", "docs/design/reads.md")
{
    private readonly List<Change> _all = [];

    /// <inheritdoc/>
    public override void OnPublished(IReadOnlyList<Change> changes)
    {
        foreach (var change in changes)
        {
            if (_all.Count == 0 || change.Position.IsAfter(_all[^1].Position)) _all.Add(change);
        }
    }

    /// <inheritdoc/>
    public override void OnWatched(string source, string prefix, ChangePosition after, Change? change, ChangePosition upTo)
    {
        Examine();
        var expected = NextOf(prefix, after);
        if (change is null && (expected is null || expected.Position.IsAfter(upTo))) return;
        if (change is not null && expected is not null && AreEqual(change, expected))
        {
            var further = NextOf(prefix, change.Position);
            if (change.IsLast != (further?.Position.Index == change.Position.Index)) return;
            throw Violated(
                $"after {Text(change.Position)}, the next change of topics with '{prefix}' is {Text(further)}",
                $"{source} tells a watch that the entry is {(change.IsLast ? "complete" : "incomplete")}");
        }

        throw Violated(
            $"after {Text(after)}, the next change of topics with '{prefix}' is {Text(expected)}",
            $"{source} sends a watch {Text(change)} up to {Text(upTo)}");
    }

    private Change? NextOf(string prefix, ChangePosition after)
    {
        var (low, high) = (0, _all.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_all[middle].Position.IsAfter(after)) high = middle;
            else low = middle + 1;
        }

        while (low < _all.Count && !_all[low].Topic.StartsWith(prefix, StringComparison.Ordinal)) low++;
        return low < _all.Count ? _all[low] : null;
    }

    private static bool AreEqual(Change left, Change right) =>
        left.Position == right.Position
        && left.Topic == right.Topic
        && left.Value.HasValue == right.Value.HasValue
        && left.Value.GetValueOrDefault().Span.SequenceEqual(right.Value.GetValueOrDefault().Span);

    private static string Text(Change? change) =>
        change is null ? "none" : $"that of {change.Topic} at {Text(change.Position)}";

    private static string Text(ChangePosition position) =>
        position.Number == int.MaxValue ? $"index {position.Index}" : $"index {position.Index}, change {position.Number}";
}
