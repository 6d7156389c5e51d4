using System.Globalization;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// The ids of the events of <c>/api/changes</c>: <c>12</c> is after all changes of entry 12, and <c>12.3</c> after its third.
/// </summary>
internal static class ChangeIds
{
    public static string Of(ChangePosition position) => IsInsideEntry(position)
        ? string.Create(CultureInfo.InvariantCulture, $"{position.Index.Value}.{position.Number}")
        : position.Index.Value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns the last entry of which no change follows a position.</summary>
    public static long WholeEntries(ChangePosition position) => position.Index.Value - (IsInsideEntry(position) ? 1 : 0);

    /// <returns>Null if the text is not an id.</returns>
    public static ChangePosition? Parse(string text) => text.Split('.') switch
    {
        [var entry] when Number(entry) is { } index => new ChangePosition(new LogIndex(index)),
        [var entry, var change] when Number(entry) is > 0 and { } index && Number(change) is > 0 and < int.MaxValue and { } number
            => new ChangePosition(new LogIndex(index), (int)number),
        _ => null,
    };

    private static bool IsInsideEntry(ChangePosition position) => position != new ChangePosition(position.Index);

    private static long? Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
