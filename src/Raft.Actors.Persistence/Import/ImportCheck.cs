using Akka.Persistence.Query;

namespace Raft.Actors.Persistence.Import;

/// <summary>Reads all that is not copied yet, and writes nothing. It leaves a survey with each actor.</summary>
internal sealed class ImportCheck(
    SourcePlugins source, StoredForms forms, SnapshotCopy snapshots, ImportRoom room, ImportProgress progress)
{
    private readonly Dictionary<string, Listed?> _listed = new(StringComparer.Ordinal);
    private long _events;

    /// <summary>The number of events that are to be copied.</summary>
    public long Events => _events;

    /// <exception cref="InvalidOperationException">There is no room, or something can't be copied.</exception>
    public async Task RunAsync(
        IEnumerable<string> ids, IAsyncEnumerable<EventEnvelope[]> pages, CopiedActors actors, CancellationToken token)
    {
        progress.Begin("listed", total: 0, "events");
        await foreach (var page in pages.ConfigureAwait(false))
        {
            foreach (var last in Enumerable.Reverse(page).DistinctBy(envelope => envelope.PersistenceId))
                Meet(last.PersistenceId, new Listed(last.SequenceNr, last.Tags, ActorSurvey.HashOf(last.Event, last.Timestamp)));
            progress.Add(page.Length);
        }

        // Only now is it known which of them are the logs of nodes.
        foreach (var id in ids.Where(id => !_listed.ContainsKey(id))) Meet(id, last: null);
        progress.Begin("checked", _listed.Count, "actors");
        await actors.ForEachAsync(_listed.Keys, SurveyAsync).ConfigureAwait(false);
        await room.RequireAsync(token).ConfigureAwait(false);
    }

    private void Meet(string id, Listed? last)
    {
        if (_listed.TryAdd(id, last)) room.RequireMemoryFor(id);
        else _listed[id] = last;
    }

    /// <summary>An actor's last envelope stands for all of them: its tags, and whether it has the stored form.</summary>
    private async Task SurveyAsync(CopiedActor actor)
    {
        var (last, survey, isAsListed, highest) = (_listed[actor.Id], new ActorSurvey(), false, 0L);
        await foreach (var page in source.PagesAsync(actor.Id, actor.Highest, long.MaxValue).ConfigureAwait(false))
        {
            foreach (var stored in page.Events)
            {
                room.Add(forms.AppendOf(actor.Id, stored, last?.Tags, timestamp: 0));
                survey.Add(stored);
                if (stored.SequenceNr == last?.SequenceNr && last.Hash is { } hash)
                    isAsListed = hash == ActorSurvey.HashOf(stored.Payload, stored.Timestamp);
            }

            highest = page.Highest;
        }

        await source.RequireSnapshotAsync(actor.Id).ConfigureAwait(false);
        var snapshot = await snapshots.MeasureAsync(actor).ConfigureAwait(false);
        room.Add(actor.Id, snapshot ?? 0);
        survey.IsWhole = actor.Highest == 0 && highest > 0 && survey.Last == highest;
        survey.HasSnapshot = snapshot is not null;
        if (!isAsListed || !survey.IsAscending || !room.TryKeep(survey.Runs * (long)ActorSurvey.BytesPerRun)) survey.ForgetRuns();
        actor.Survey = survey;
        Interlocked.Add(ref _events, survey.Count);
        progress.Add(1);
    }

    /// <summary>The last envelope of an actor.</summary>
    private sealed record Listed(long SequenceNr, string[]? Tags, ulong? Hash);
}
