using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Clients;

/// <summary>Reads the events of a recovery, a page at a time, and fails instead of leaving a hole in them.</summary>
internal static class ReplayPages
{
    /// <param name="read">The events. It is changed.</param>
    /// <param name="ask">Reads a page.</param>
    /// <param name="hasMissedSnapshot">Whether the recovery would now begin with a later snapshot.</param>
    /// <exception cref="IOException">A deletion has overtaken the replay.</exception>
    public static async IAsyncEnumerable<Page> ReadAsync(
        Read read, Func<Read, Task<Page>> ask, Func<Task<bool>> hasMissedSnapshot)
    {
        Task<Page>? NextPage() => read.Max > 0 && read.After < read.To ? ask(read) : null;
        var last = 0L;
        for (var next = NextPage(); next is not null;)
        {
            var page = await next.ConfigureAwait(false);
            var startsLate = last == 0 && page.Rows.FirstOrDefault()?.Number != read.After + 1;
            if (startsLate && await hasMissedSnapshot().ConfigureAwait(false))
                throw new IOException(
                    $"Events of {read.Name} were deleted or rejected, and the snapshot that covers them was not loaded. "
                    + "If it is unreadable, mend that first. The actor has to recover again.");

            // Rejected writes leave gaps too. But a deletion begins with the oldest event, so it has also taken the last one.
            if (last > 0 && page.Rows.FirstOrDefault()?.Number != last + 1
                && await ask(new Read(read) { After = last - 1, To = last }).ConfigureAwait(false) is { Rows.Count: 0 })
                throw Overtaken(read.Name);
            (read.After, read.To, read.Max) = (page.Position, Math.Min(read.To, page.End), read.Max - page.Rows.Count);
            last = page.Rows.LastOrDefault()?.Number ?? last;

            // The group reads the next page while this one is deserialized.
            next = NextPage();
            yield return page;
        }
    }

    public static IOException SnapshotElsewhere(string persistenceId) =>
        new($"Events of {persistenceId} were deleted or rejected, and the snapshot that covers them may be on another node, "
            + "because the default snapshot store is local. Copy that snapshot to this node, or into "
            + $"{PersistenceGroups.SnapshotStore}. Only if the actor needs none, just name that store as its SnapshotPluginId.");

    public static IOException Overtaken(string persistenceId) =>
        new($"Events of {persistenceId} were deleted while they were replayed. The actor has to recover again.");
}
