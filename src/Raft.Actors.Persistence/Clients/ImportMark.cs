using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Clients;

/// <summary>
/// Says that a journal of one group has imported another, whose offsets are numbers too. Its own offsets then begin above those.
/// The mark is the snapshot of a reserved persistence id, so that the replicas of any release store it alike.
/// </summary>
internal static class ImportMark
{
    /// <summary>Consumers store offsets, so this can't change. No journal that counts its events gets as far.</summary>
    private const long ImportedBase = 1_000_000_000_000_000;

    private const string Owner = "\u0001raft-import";

    public static Request Query =>
        new() { Snapshot = new SnapshotCriteria { PersistenceId = Owner, MaxSequenceNr = 1, MaxTimestamp = 1 } };

    /// <summary>Returns what is added to the id of an event's row to make its offset.</summary>
    /// <param name="answer">The answer to <see cref="Query"/>.</param>
    public static long BaseOf(Page answer) => answer.Rows.Count > 0 ? ImportedBase : 0;

    public static async Task SetAsync(PersistenceGroups groups, CancellationToken token)
    {
        if (groups.Count > 1) return;
        var group = await groups.GetAsync(0).ConfigureAwait(false);
        if (BaseOf(await group.AskAsync(Query, token).ConfigureAwait(false)) > 0) return;
        var mark = new SaveSnapshot { PersistenceId = Owner, Snapshot = new Snapshot { Payload = new Payload() } };
        await group.SaveAsync(mark, token).ConfigureAwait(false);
    }
}
