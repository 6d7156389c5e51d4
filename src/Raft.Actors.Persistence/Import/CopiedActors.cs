using System.Collections.Concurrent;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Import;

/// <summary>What the Raft journal has of each actor that an import has met. Only one task works on an actor at a time.</summary>
internal sealed class CopiedActors(PersistenceGroups groups, SourcePlugins source, CancellationToken token)
{
    private const int AtOnce = 16;

    private readonly ConcurrentDictionary<string, CopiedActor> _actors = new(StringComparer.Ordinal);

    public IEnumerable<CopiedActor> All => _actors.Values;

    public CopiedActor this[string id] => _actors[id];

    /// <summary>Returns the ids of all actors, known or summarized, but those whose copies match all their summaries.</summary>
    public IEnumerable<string> Differing(IEnumerable<ActorSummary> summaries)
    {
        var ids = summaries.ToLookup(
            summary => _actors.GetValueOrDefault(summary.PersistenceId)?.Matches(summary) == true,
            summary => summary.PersistenceId);
        return _actors.Keys.Except(ids[true]).Union(ids[false]);
    }

    /// <summary>Returns the ids of the actors whose events the query has listed last.</summary>
    public IEnumerable<string> Recent(int count) =>
        All.OrderByDescending(actor => actor.LastListed).Take(count).Select(actor => actor.Id);

    /// <summary>Returns the id of an actor that has a wrong summary, once all that differed are compared; or null.</summary>
    public string? Contradicted(IEnumerable<ActorSummary> summaries) => summaries
        .FirstOrDefault(summary => summary.HighestSequenceNr is not null && !this[summary.PersistenceId].Matches(summary))
        ?.PersistenceId;

    /// <summary>Works on several actors at a time. The ids must differ.</summary>
    /// <exception cref="InvalidOperationException">One has events in the Raft journal that no import has copied.</exception>
    public Task ForEachAsync(IEnumerable<string> ids, Func<CopiedActor, Task> work) => Parallel.ForEachAsync(
        ids,
        new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = token },
        async (id, _) =>
        {
            if (!_actors.TryGetValue(id, out var actor)) actor = _actors[id] = await FindAsync(id).ConfigureAwait(false);
            await work(actor).ConfigureAwait(false);
        });

    /// <summary>An earlier run has left the same writer's event as the last, unless the source has deleted that since.</summary>
    private async Task<CopiedActor> FindAsync(string id)
    {
        var group = await groups.GetAsync(id).ConfigureAwait(false);
        var read = new Read { Selection = Selection.ByPersistenceId, Name = id };
        var highest = (await group.AskAsync(new Request { Read = read }, token).ConfigureAwait(false)).End;
        if (highest == 0) return new CopiedActor(id, group);
        (read.After, read.To) = (highest - 1, highest);
        var rows = (await group.AskAsync(new Request { Read = read }, token).ConfigureAwait(false)).Rows;
        var copy = rows is [var row] ? Event.Parser.ParseFrom(row.Body) : null;
        var original = await source.ReplayAsync(id, highest, highest, max: 1).ConfigureAwait(false);
        var isCopy = original.Events is [var last]
            ? copy?.Writer == (last.WriterGuid ?? "")
            : original.Highest >= highest && copy is null or { IsImported: true };
        return isCopy ? new CopiedActor(id, group) { Highest = highest, Lowest = 1 } : throw source.Foreign(id, "events");
    }
}

/// <summary>What the Raft journal has of one actor.</summary>
internal sealed class CopiedActor(string id, GroupClient group)
{
    public string Id => id;

    public GroupClient Group => group;

    /// <summary>Its highest sequence number.</summary>
    public long Highest { get; set; }

    /// <summary>What the check has read of it; null once it has been compared.</summary>
    public ActorSurvey? Survey { get; set; }

    /// <summary>The position of its last event among all that the query has listed.</summary>
    public long LastListed { get; set; }

    /// <summary>It has no event before this one.</summary>
    public long Lowest { get; set; } = long.MaxValue;

    /// <summary>Whether it equalled the source when it was last compared, and has got no events since.</summary>
    public bool IsCompared { get; set; }

    /// <summary>The sequence number up to which the source had deleted its events then.</summary>
    public long DeletedTo { get; set; }

    /// <summary>Up to this sequence number, both journals were found to have the same number of events.</summary>
    public long Counted { get; set; }

    /// <summary>A hash of its snapshot, or 0 for none; null until this run has compared that.</summary>
    public ulong? Snapshot { get; set; }

    /// <summary>The timestamp of that snapshot, in ticks.</summary>
    public long SnapshotTicks { get; set; }

    /// <summary>Whether a comparison would change nothing.</summary>
    public bool Matches(ActorSummary source) => IsCompared
        && (Highest, DeletedTo, SnapshotTicks) == (source.HighestSequenceNr, source.DeletedTo, source.SnapshotTimestamp.Ticks);
}
