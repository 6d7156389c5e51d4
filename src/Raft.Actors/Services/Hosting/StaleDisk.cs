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
    public static async Task<List<(int History, SegmentHeader Header)>> ReadEndsAsync(
        List<StoredHistory> all, CancellationToken stop)
    {
        List<(int, SegmentHeader)> ends = [];
        foreach (var history in all.Select(one => one.Readable).OfType<StoredHistory>())
            ends.Add((history.Number, (await history.ReadEndAsync(stop).ConfigureAwait(false)).Header));
        return ends;
    }

    /// <summary>The snapshot of a VM has the key of its time, which hides the later writes.</summary>
    /// <returns>The history that the node has written last, if it had the present key before and another one then.</returns>
    /// <exception cref="IOException">A journal can't be read.</exception>
    public async Task<int?> FindLaterKeyAsync(List<StoredHistory> all)
    {
        var sole = all.Where(one => one.Mark.FirstGroup is { } first && IsSole(first)).OrderBy(one => one.Number).ToList();
        if (sole.SkipWhile(one => one.WhyUnreadable is not null).All(one => one.WhyUnreadable is null)) return null;
        List<StoredHistory> own = [];
        foreach (var history in sole)
        {
            if (await FindOwnAsync(history.Mark.FirstGroup).ConfigureAwait(false) is not null) own.Add(history);
        }

        return own is [.., { WhyUnreadable: not null } last] && own.Exists(one => one.WhyUnreadable is null) ? last.Number : null;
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
            var groups = header.Groups.Where(IsVoter).ToList();
            var areAhead = await Task.WhenAll(groups.Select(MayBeAheadAsync)).ConfigureAwait(false);
            foreach (var group in groups.Where((_, i) => areAhead[i]))
            {
                if (await LacksWritesAsync(group).ConfigureAwait(false)) ahead.Add((history, group.Id));
            }
        }

        if (ahead.Count == 0) return null;
        foreach (var (history, header) in ends.OrderByDescending(end => end.Header.Generations.LastOrDefault()?.To))
        {
            foreach (var group in header.Groups.Where(IsVoter))
            {
                if (await FindOwnAsync(group).ConfigureAwait(false) is not { } own) continue;
                var isRecovering = recovery is not null && own.Cluster != recovery;
                return !isRecovering && ahead.FindAll(one => one.History == history) is [var first, ..] ? first : null;
            }
        }

        return null;
    }

    private bool IsVoter(ArchivedGroup group) => group.Voters.Any(voter => voter.Node == self.Value);

    /// <summary>The group may have grown or shrunk since the copy was made, so either side can show a sole voter.</summary>
    private async Task<bool> LacksWritesAsync(ArchivedGroup group) => isMissing(group.Id)
        ? IsSole(group)
        : await FindOwnAsync(group).ConfigureAwait(false) is { } own && own.HighestIndex < group.Last.Index
            && (own.IsSoleVoter || IsSole(group));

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

        var isArchived = group.Voters.Any(voter => (voter.Node, voter.Journal) == (self.Value, own.Journal));
        return own.HasState && own.Cluster?.Value == group.Cluster && isArchived ? own : null;
    }
}
