using Akka.Actor;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Catalog;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>
/// Finds out before a node starts whether its journals are an older copy (docs/design/archive.md). A sole voter has every
/// committed entry on its own disk, so an archive that has more from the same incarnation proves it. Any other member may be
/// behind.
/// </summary>
/// <param name="system">The ActorSystem, whose groups have not started.</param>
/// <param name="self">The node.</param>
/// <param name="journalOf">Returns the name of the node's journal in a group.</param>
/// <param name="isMissing">Returns whether the program names a group of which the folder knows nothing.</param>
internal sealed class StaleDisk(ActorSystem system, NodeId self, Func<string, string> journalOf, Func<string, bool> isMissing)
{
    private readonly Dictionary<string, StoredReplica> _replicas = [];

    /// <summary>Returns the readable histories with their newest headers.</summary>
    public static async Task<List<(int History, SegmentHeader Header)>> ReadEndsAsync(Bucket bucket, CancellationToken stop)
    {
        List<(int, SegmentHeader)> ends = [];
        foreach (var history in await StoredHistory.ListAsync(bucket, stop).ConfigureAwait(false))
        {
            if (history.WhyUnreadable is null)
                ends.Add((history.Number, (await history.ReadEndAsync(stop).ConfigureAwait(false)).Header));
        }

        return ends;
    }

    /// <summary>Compares the journals with the history that they have written last.</summary>
    /// <param name="ends">The histories.</param>
    /// <param name="recovery">The cluster of a recovery in the settings, which gives writes up on purpose.</param>
    /// <returns>That history and a group of which it has more; null if there is none.</returns>
    /// <exception cref="IOException">A journal can't be read.</exception>
    public async Task<(int History, string Group)?> FindAsync(
        List<(int History, SegmentHeader Header)> ends, ClusterId? recovery)
    {
        List<(int History, string Group)> ahead = [];
        foreach (var (history, header) in ends)
        {
            var groups = header.Groups.Where(IsSole).ToList();
            var areAhead = await Task.WhenAll(groups.Select(MayBeAheadAsync)).ConfigureAwait(false);
            foreach (var group in groups.Where((_, i) => areAhead[i]))
            {
                if (isMissing(group.Id) || (await FindOwnAsync(group).ConfigureAwait(false))?.HighestIndex < group.Last.Index)
                    ahead.Add((history, group.Id));
            }
        }

        if (ahead.Count == 0) return null;
        foreach (var (history, header) in ends.OrderByDescending(end => end.Header.Generations.LastOrDefault()?.To))
        {
            foreach (var group in header.Groups.Where(IsSole))
            {
                if (await FindOwnAsync(group).ConfigureAwait(false) is not { } own) continue;
                var isRecovering = recovery is not null && own.Cluster != recovery;
                return !isRecovering && ahead.FindAll(one => one.History == history) is [var first, ..] ? first : null;
            }
        }

        return null;
    }

    private bool IsSole(ArchivedGroup group) => group.Voters is [var voter] && voter.Node == self.Value;

    /// <summary>A usual start ends here, and does not read its journals twice.</summary>
    private async Task<bool> MayBeAheadAsync(ArchivedGroup group) =>
        await JournalEnds.ReadAsync(system, journalOf(group.Id)).ConfigureAwait(false) < group.Last.Index;

    /// <returns>Null unless the journal is whole, and the one that was archived. A restore or a recovery makes another.</returns>
    private async Task<StoredReplica?> FindOwnAsync(ArchivedGroup group)
    {
        if (!_replicas.TryGetValue(group.Id, out var own))
        {
            own = await StoredReplicas.ReadAsync(system, journalOf(group.Id), isCatalog: false).ConfigureAwait(false);
            _replicas[group.Id] = own;
        }

        return own.HasState && own.Cluster?.Value == group.Cluster && own.Journal == group.Voters[0].Journal ? own : null;
    }
}
