using Raft.Actors.Protocol;

namespace Raft.Actors.Catalog;

/// <summary>
/// What the catalogue accepts of a planner, which may have been replaced since it looked (docs/design/placement.md). Pure.
/// </summary>
internal static class PlacementRules
{
    /// <summary>All notes travel in one message.</summary>
    public const int MaxNoteBytes = 384 * 1024;

    /// <summary>A group remembers so many processes that have yet to delete their journals. Dead ones never do.</summary>
    private const int MaxFormerHosts = 8;

    /// <summary>Applies a command that changes only the table.</summary>
    /// <returns>The next table, or why there is none.</returns>
    public static (PlacementTable? Next, string? Refused) Change(
        PlacementTable table, PlacementCommand command, IEnumerable<CatalogEntry> entries, long index) => command switch
        {
            { Process: { } process } when table.Find(process.Node) is { } known =>
                (With(table, process with { IsDrained = known.IsDrained }), null),
            { Process: not null } when table.Processes.Count >= ClusterConfiguration.MaxPlacedMembers =>
                (null, $"There are {table.Processes.Count} processes, which is the maximum."),
            { Process: { } process } => (With(table, process), null),
            { Drain: { } drain } when table.ChecksDrains() && WhyNoDrain(table, drain) is { } why => (null, why),
            { Drain: { } drain } when table.Find(drain.Node) is { } known =>
                (With(table, known with { IsDrained = drain.IsDrained }), null),
            { Drain: { } drain } =>
                (null, $"There is no process {drain.Node}: there are {string.Join(", ", table.Processes.Select(p => p.Node))}."),
            { Forget: { } node } when entries.Any(entry => !entry.IsDropped && entry.Placement?.Includes(node) == true) =>
                (null, $"{node} still has replicas."),
            { Forget: { } node } => (table with { Processes = [.. table.Processes.Where(p => p.Node != node)] }, null),
            { Note: { } note } => Write(table, note, index),
            _ => (null, "A node has an earlier version, which does not know this command. Update all nodes first."),
        };

    /// <summary>Returns why a group can't get a placement, as a sentence; null if it can.</summary>
    public static string? WhyNot(PlacementTable table, CatalogEntry entry, GroupPlacement next) =>
        entry.IsDropped || next.Version != (entry.Placement?.Version ?? 0)
            ? $"The placement of group {entry.Name} has changed meanwhile."
        : next.Move?.To is not { } to ? null
        : entry.Hosts.Contains(to) ? $"{to} has yet to delete its former journal of group {entry.Name}."
        : WhyNoReplica(table, to);

    /// <summary>Returns why a drain would leave too few processes, as a sentence; null if it would not.</summary>
    public static string? WhyNoDrain(PlacementTable? table, Draining drain) =>
        drain.IsDrained && table?.Find(drain.Node) is { IsDrained: false }
        && WhyTooFewWithout(table, drain.Node, drain.Needed) is { } why
            ? $"{drain.Node} was not drained: {why}. Start another one first."
            : null;

    /// <summary>Returns why the replicas of a process can't all go elsewhere, as a clause; null if they can.</summary>
    public static string? WhyTooFewWithout(PlacementTable? table, string node, int needed)
    {
        var left = table?.Processes.Count(process => process.Stays() && process.Node != node) ?? 0;
        return left < needed ? $"a group needs {needed} processes, and {left} would be left" : null;
    }

    /// <summary>Returns the command that turns the check of drains on; null if it is on, or must wait.</summary>
    /// <param name="table">The table.</param>
    /// <param name="members">
    /// For each member, whether it has the check; null if it is silent. One of release 0.3 would apply a refused drain in the
    /// seconds before its release is known.
    /// </param>
    public static PlacementCommand? TurnOnDrainCheck(PlacementTable table, IEnumerable<bool?> members)
    {
        if (table.ChecksDrains() || members.Any(has => has != true)) return null;
        var version = table.Notes.FirstOrDefault(note => note.Name == PlacementTable.DrainsNote)?.Version ?? 0;
        return new PlacementCommand { Note = new StoredNote(PlacementTable.DrainsNote, version, new byte[1]) };
    }

    /// <summary>Returns why a process must not get a replica, as a sentence; null if it may.</summary>
    public static string? WhyNoReplica(PlacementTable? table, string node) =>
        table?.Find(node)?.Stays() == true ? null : $"{node} takes no replicas now; try again.";

    /// <summary>Returns a group with a placement, which a leader of the group has confirmed.</summary>
    public static CatalogEntry Place(CatalogEntry entry, GroupPlacement placement, long index)
    {
        var current = placement.Move?.To is { } to ? placement.Voters.Append(to) : placement.Voters;
        var former = entry.Hosts.Except(current).Where(host => host != CatalogEntry.FormedMark).TakeLast(MaxFormerHosts);
        return entry with
        {
            Placement = placement with { Version = index },
            Hosts = [CatalogEntry.FormedMark, .. former, .. current],
        };
    }

    private static PlacementTable With(PlacementTable table, ProcessEntry process) => table with
    {
        Processes =
        [
            .. table.Processes.Where(p => p.Node != process.Node).Append(process).OrderBy(p => p.Node, StringComparer.Ordinal),
        ],
    };

    private static (PlacementTable? Next, string? Refused) Write(PlacementTable table, StoredNote note, long index)
    {
        StoredNote[] notes = [.. table.Notes.Where(other => other.Name != note.Name), note with { Version = index }];
        return (table.Notes.FirstOrDefault(other => other.Name == note.Name)?.Version ?? 0) != note.Version
            ? (null, $"The note of {note.Name} has changed meanwhile.")
            : notes.Sum(one => one.Bytes.Length) > MaxNoteBytes
                ? (null, $"The notes of all sets of groups would exceed {MaxNoteBytes} bytes.")
                : (table with { Notes = notes }, null);
    }
}
