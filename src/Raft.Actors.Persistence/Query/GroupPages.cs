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

    private static async Task<Option<(Read, IEnumerable<Row>)>> NextAsync(
        PersistenceGroups groups, int number, Read read, bool isLive)
    {
        if (read.After >= read.To) return Option<(Read, IEnumerable<Row>)>.None;
        Page page;
        try
        {
            var group = await groups.GetAsync(number).ConfigureAwait(false);
            page = await group.AskAsync(new Request { Read = read }, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (isLive && e is RaftUnavailableException or OutcomeUnknownException or OverloadedException)
        {
            // The client has waited, so this does not spin.
            return Option<(Read, IEnumerable<Row>)>.Create((read, []));
        }

        if (read.Selection != Selection.ByPersistenceId && read.After > page.End)
            throw new ArgumentException($"The offset {read.After} is not one of this journal, which ends at {page.End}.");
        var next = new Read(read) { After = page.Position, Last = 0, To = read.Waits ? read.To : Math.Min(read.To, page.End) };
        return Option<(Read, IEnumerable<Row>)>.Create((next, page.Rows));
    }
}
