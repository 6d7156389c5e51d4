using Raft.Actors.Archives.Layout;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.Signing;

namespace Raft.Actors.Archives.Reading;

/// <summary>Turns the archived entries of one group into the events of its new journal. Pure.</summary>
/// <param name="settings">The settings of the new node.</param>
/// <param name="start">The last entry of the base.</param>
/// <param name="verifier">Keys that check the archived hash chain; null to take it as it is.</param>
internal sealed class RestoredLog(RaftSettings settings, LogPoint start, INodeKeys? verifier)
{
    private LogPoint _archived = start;
    private LogPoint _written = start;

    public EntriesAppended Append(IReadOnlyList<LogEntry> entries)
    {
        if (verifier is not null && entries[0].Link?.Previous != _archived.Hash)
            throw Forged($"the hash chain breaks before entry {entries[0].Index}");
        _archived = entries[^1].Point;
        if (entries[0].Link is not null || entries.Any(NamesMembers)) entries = [.. entries.Select(Plain)];
        if (settings.Keys is not null) entries = ChainLink.Chain(entries, _written.Hash);
        _written = entries[^1].Point;
        return new EntriesAppended(entries) { Committed = _written.Index };
    }

    /// <summary>The log has reached a point that was restored before, and goes on as that of the restored service.</summary>
    /// <inheritdoc cref="RequireEnd" path="/exception"/>
    public RestoreContinued Continue(GroupEnd end, LogPoint next)
    {
        RequireEnd(end);

        // That service has chained its entries to the ones that its restore wrote, as this one does.
        _archived = _written = _written with { Index = next.Index, Term = next.Term };
        return new RestoreContinued(next.Index, next.Term);
    }

    /// <summary>Returns the events that complete the journal.</summary>
    /// <inheritdoc cref="RequireEnd" path="/exception"/>
    public RaftEvent[] End(GroupEnd end, ClusterRecovery cluster, RestoreOrigin? origin = null)
    {
        RequireEnd(end);
        var head = new Head(Claim.Appended, cluster.Cluster, settings.Group, settings.NodeId, _written.Term, _written);
        return
        [
            new EntriesAppended([]) { Committed = _written.Index, Head = settings.Keys?.Sign(head) },
            new RestoreCompleted(cluster.IndexFloor, cluster.TermFloor) { Origin = origin },
        ];
    }

    /// <exception cref="InvalidDataException">The entries are not those of the point, or not signed by the leader.</exception>
    private void RequireEnd(GroupEnd end)
    {
        var receipt = RaftCodec.FromProto(end.Receipt);
        var problem = verifier is null ? null
            : receipt?.Head is { Claim: Claim.Committed } said && (said.Last, said.Group) == (_archived, settings.Group)
                ? LogAuthenticator.ProblemOf(receipt, verifier)
            : $"no leader has signed entry {_archived.Index}";
        if (problem is not null) throw Forged(problem);
        var last = RaftCodec.ToProto(_archived);
        if ((last.Index, last.Term, last.Time) != (end.Last.Index, end.Last.Term, end.Last.Time))
            throw new InvalidDataException(
                $"The archived log of group {settings.Group} does not end in the entry {end.Last.Index} that the point names. "
                + "Choose an earlier point with --at.");
    }

    private static bool NamesMembers(LogEntry entry) => entry.Kind is EntryKind.Configuration or EntryKind.Readmission;

    /// <summary>The new cluster has its own members and its own hash chain.</summary>
    private static LogEntry Plain(LogEntry entry) =>
        NamesMembers(entry) ? entry with { Kind = EntryKind.NoOp, Command = default, Link = null } : entry with { Link = null };

    private InvalidDataException Forged(string problem) =>
        new($"The archive of group {settings.Group} fails verification: {problem}. See docs/signed-log.md.");
}
