using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Import;

/// <summary>
/// Copies what no query lists of an actor: its deletions, its highest sequence number and its snapshot. It also checks that no
/// event is missing. The source may change meanwhile, and a repetition reads only what is new. Thread-safe.
/// </summary>
internal sealed class ActorComparison(SourcePlugins source, EventCopy events, SnapshotCopy snapshots, CancellationToken token)
{
    /// <summary>Compares an actor with its survey if the copy has just that, and else with the source.</summary>
    public async Task UpdateFromSurveyAsync(CopiedActor actor)
    {
        if (actor.Survey is not { IsWhole: true } survey || survey.Last != actor.Highest
            || await CountCopiesAsync(actor, after: 0).ConfigureAwait(false) != survey.Count)
        {
            await UpdateAsync(actor).ConfigureAwait(false);
            return;
        }

        await snapshots.UpdateAsync(actor, isKnownAbsent: !survey.HasSnapshot).ConfigureAwait(false);
        (actor.DeletedTo, actor.Counted, actor.IsCompared, actor.Survey) = (survey.DeletedTo, survey.Last, true, null);
    }

    /// <summary>The actor is not compared afterwards if the source has events that are not copied yet.</summary>
    public async Task UpdateAsync(CopiedActor actor)
    {
        var (deletedTo, highest) = await source.RangeAsync(actor.Id).ConfigureAwait(false);
        if (highest < actor.Highest) throw source.Foreign(actor.Id, "events");
        var isBehind = highest > actor.Highest
            && (await source.ReplayAsync(actor.Id, actor.Highest + 1, highest, max: 1).ConfigureAwait(false)).Events.Count > 0;
        if (highest > actor.Highest && !isBehind) await events.SkipAsync(actor, highest).ConfigureAwait(false);
        if (actor.Lowest <= deletedTo)
        {
            var deletion = new DeleteEvents { PersistenceId = actor.Id, To = deletedTo };
            await actor.Group.DeleteAsync(new Operation { DeleteEvents = deletion }, token).ConfigureAwait(false);
            actor.Lowest = deletedTo + 1;
        }

        await snapshots.UpdateAsync(actor).ConfigureAwait(false);
        (actor.DeletedTo, actor.Survey) = (deletedTo, null);
        actor.IsCompared = await CompareCountsAsync(actor, deletedTo).ConfigureAwait(false) && !isBehind;
    }

    /// <summary>Reads both journals again, so it also covers what earlier runs have copied.</summary>
    /// <returns>False if the source has deleted events meanwhile.</returns>
    private async Task<bool> CompareCountsAsync(CopiedActor actor, long deletedTo)
    {
        var (id, after, stored) = (actor.Id, Math.Max(actor.Counted, deletedTo), 0L);
        if (after >= actor.Highest) return true;
        var copies = await CountCopiesAsync(actor, after).ConfigureAwait(false);
        await foreach (var page in source.PagesAsync(id, after, actor.Highest).ConfigureAwait(false)) stored += page.Events.Count;
        if (stored == copies) actor.Counted = actor.Highest;
        else if ((await source.RangeAsync(id).ConfigureAwait(false)).DeletedTo == deletedTo)
            throw new InvalidOperationException(
                $"{id} has {stored} events{(after > 0 ? $" after number {after}" : "")} in {source.Name}, but {copies} in the "
                + "Raft journal. Keep the former journal.");
        return stored == copies;
    }

    private async Task<long> CountCopiesAsync(CopiedActor actor, long after)
    {
        var copies = 0L;
        var read = new Read { Selection = Selection.ByPersistenceId, Name = actor.Id, After = after, To = actor.Highest };
        for (read.Max = long.MaxValue; read.After < read.To;)
        {
            var page = await actor.Group.AskAsync(new Request { Read = read }, token).ConfigureAwait(false);
            (read.After, read.To, copies) = (page.Position, Math.Min(read.To, page.End), copies + page.Rows.Count);
        }

        return copies;
    }
}
