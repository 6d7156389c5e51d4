using Akka;
using Akka.Streams.Dsl;
using Akka.Util;
using Raft.Actors.Clients;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Query;

/// <summary>Reads the rows of one group as a stream, a page at a time.</summary>
internal static class GroupPages
{
    /// <summary>
    /// A read that waits goes on to its bound. Any other ends at what existed when it began. Those of a live query outlast a time
    /// without a leader.
    /// </summary>
    public static Source<Row, NotUsed> Rows(PersistenceGroups groups, int group, Read first, bool isLive) =>
        Source.UnfoldAsync<Read, IEnumerable<Row>>(first, read => NextAsync(groups, group, read, isLive))
            .SelectMany(rows => rows);

    /// <summary>Emits the number above which the journal's offsets begin.</summary>
    public static Source<long, NotUsed> Base(PersistenceGroups groups, bool isLive) => groups.Count > 1
        ? Source.Single(0L)
        : Source.UnfoldAsync<bool, IEnumerable<long>>(false, isKnown => NextBaseAsync(groups, isKnown, isLive))
            .SelectMany(found => found);

    private static async Task<Option<(bool, IEnumerable<long>)>> NextBaseAsync(
        PersistenceGroups groups, bool isKnown, bool isLive)
    {
        if (isKnown) return Option<(bool, IEnumerable<long>)>.None;
        var page = await TryAskAsync(groups, 0, ImportMark.Query, isLive).ConfigureAwait(false);
        return Option<(bool, IEnumerable<long>)>.Create(page is null ? (false, []) : (true, [ImportMark.BaseOf(page)]));
    }

    private static async Task<Option<(Read, IEnumerable<Row>)>> NextAsync(
        PersistenceGroups groups, int number, Read read, bool isLive)
    {
        if (read.After >= read.To) return Option<(Read, IEnumerable<Row>)>.None;
        if (await TryAskAsync(groups, number, new Request { Read = read }, isLive).ConfigureAwait(false) is not { } page)
            return Option<(Read, IEnumerable<Row>)>.Create((read, []));
        if (read.Selection != Selection.ByPersistenceId && read.After > page.End)
            throw new ArgumentException($"The offset is not one of this journal, which ends {read.After - page.End} before it.");
        var next = new Read(read) { After = page.Position, Last = 0, To = read.Waits ? read.To : Math.Min(read.To, page.End) };
        return Option<(Read, IEnumerable<Row>)>.Create((next, page.Rows));
    }

    /// <returns>Null if a live query has to ask again. The client has waited, so that does not spin.</returns>
    private static async Task<Page?> TryAskAsync(PersistenceGroups groups, int number, Request request, bool isLive)
    {
        try
        {
            var group = await groups.GetAsync(number).ConfigureAwait(false);
            return await group.AskAsync(request, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (isLive && e is RaftUnavailableException or OutcomeUnknownException or OverloadedException)
        {
            return null;
        }
    }
}
