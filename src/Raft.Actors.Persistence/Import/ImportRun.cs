using Akka.Actor;
using Akka.Event;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Raft.Actors.Persistence.Clients;

namespace Raft.Actors.Persistence.Import;

/// <summary>The steps of one run of an import (docs/design/persistence.md).</summary>
internal sealed class ImportRun : IDisposable
{
    /// <summary>The time between two looks at the source while its service is being stopped.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ActorSystem _system;
    private readonly SourcePlugins _source;
    private readonly ICurrentAllEventsQuery _query;
    private readonly ImportLimits _limits;
    private readonly CancellationToken _token;
    private readonly ILoggingAdapter _log;
    private readonly StoredForms _forms;
    private readonly CopiedActors _actors;
    private readonly EventCopy _events;
    private readonly SnapshotCopy _snapshots;
    private readonly ActorComparison _comparison;
    private readonly ImportProgress _progress;
    private readonly QueryPosition _position = new();
    private long _expected;
    private bool _isLive;

    public ImportRun(
        ExtendedActorSystem system, SourcePlugins source, ICurrentAllEventsQuery query, bool maySerialize, ImportLimits limits,
        CancellationToken token)
    {
        (_system, _source, _query, _limits, _token) = (system, source, query, limits, token);
        (_log, _forms) = (Logging.GetLogger(system, typeof(RaftPersistenceImport)), new StoredForms(system, maySerialize));
        _actors = new CopiedActors(PersistenceGroups.Of(system), source, token);
        (_events, _snapshots) = (new EventCopy(source, _actors, _forms, token), new SnapshotCopy(source, _forms, token));
        _comparison = new ActorComparison(source, _events, _snapshots, token);
        _progress = new ImportProgress(system.Scheduler, _log);
    }

    /// <summary>The number of events that this run has copied.</summary>
    public long Copied => _events.Count;

    private CopiedActor? Behind => _actors.All.FirstOrDefault(actor => !actor.IsCompared);

    public void Dispose() => _progress.Dispose();

    /// <inheritdoc cref="ImportCheck.RunAsync"/>
    public async Task CheckAsync(IEnumerable<string> ids)
    {
        var room = new ImportRoom(_system, PersistenceGroups.Of(_system), _limits);
        var check = new ImportCheck(_source, _forms, _snapshots, room, _progress);
        await check.RunAsync(ids, PagesAfter(Offset.NoOffset()), _actors, _token).ConfigureAwait(false);
        await ImportMark.SetAsync(PersistenceGroups.Of(_system), _token).ConfigureAwait(false);
        _expected = check.Events;
        _log.Info("The import has {Megabytes} MB of {Actors} actors to copy", room.Megabytes, _actors.All.Count());
    }

    /// <summary>Copies while the source's service runs, has it stopped, and goes on copying until it has.</summary>
    /// <returns>What <paramref name="cutover"/> returned.</returns>
    public async Task<IEnumerable<ActorSummary>> CatchUpAsync(Func<CancellationToken, Task<IEnumerable<ActorSummary>>> cutover)
    {
        _isLive = true;
        await RoundAsync().ConfigureAwait(false);

        // A round copies what was written during the previous one. More rounds are of no use once they stop getting shorter.
        long before, copied = long.MaxValue;
        do (before, copied) = (copied, await RoundAsync().ConfigureAwait(false));
        while (copied > SourcePlugins.EventsAtOnce && copied < before);

        _log.Info("The import has caught up after {Events} events, and waits for the former service to stop", Copied);
        using var failed = CancellationTokenSource.CreateLinkedTokenSource(_token);
        var stopping = Task.Run(() => cutover(failed.Token), _token);
        try
        {
            while (await Task.WhenAny(stopping, Task.Delay(Pause, _token)).ConfigureAwait(false) != stopping)
                await RoundAsync().ConfigureAwait(false);
            return await stopping.ConfigureAwait(false);
        }
        catch
        {
            await failed.CancelAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Completes the copy of a source that no longer changes.</summary>
    public async Task FinishAsync(IEnumerable<ActorSummary> summaries)
    {
        await (_isLive ? CopyEventsAsync() : RoundAsync()).ConfigureAwait(false);
        await CompareAsync([.. summaries]).ConfigureAwait(false);
        if ((_isLive || Behind is null) && await CopyEventsAsync().ConfigureAwait(false) > 0)
            throw new InvalidOperationException(
                $"{_source.Name} still gets events. Stop all that writes to it, and run the import again.");
        while (Behind is { } actor)
        {
            if (!_isLive || !_position.TryStepBack()) throw _source.Unlisted(actor.Id);
            await RoundAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Summaries from a wrong statement, or from before the service stopped, can match a copy that is out of date. Snapshots and
    /// deletions mostly follow events, so the actors with the newest events reveal that.
    /// </summary>
    private async Task CompareAsync(ActorSummary[] summaries)
    {
        string[] first = [.. (_isLive ? _actors.Differing(summaries) : []).Union(_actors.Recent(_limits.RecentActors))];
        _log.Info("The import has copied {Events} events, and has {Actors} actors to compare", Copied, first.Length);
        await CompareEachAsync(first, _comparison.UpdateAsync).ConfigureAwait(false);
        if (_actors.Contradicted(summaries) is not { } wrong) return;
        _log.Warning("The summary of {Actor} differs from {Journal}, so the import compares all actors", wrong, _source.Name);
        await CompareEachAsync([.. _actors.All.Select(actor => actor.Id).Except(first)], _comparison.UpdateAsync)
            .ConfigureAwait(false);
    }

    private async Task CompareEachAsync(string[] ids, Func<CopiedActor, Task> compare)
    {
        _progress.Begin("compared", ids.Length, "actors");
        await _actors.ForEachAsync(ids, async actor =>
        {
            await compare(actor).ConfigureAwait(false);
            _progress.Add(1);
        }).ConfigureAwait(false);
        _progress.End();
    }

    /// <returns>The number of events that were copied.</returns>
    private async Task<long> RoundAsync()
    {
        var copied = await CopyEventsAsync().ConfigureAwait(false);
        var changed = _actors.All.Where(actor => !actor.IsCompared).Select(actor => actor.Id);
        await CompareEachAsync([.. changed], _comparison.UpdateFromSurveyAsync).ConfigureAwait(false);
        return copied;
    }

    /// <summary>Copies the events after the last that was listed.</summary>
    /// <returns>The number of events that were copied.</returns>
    private async Task<long> CopyEventsAsync()
    {
        var first = Copied;
        _progress.Begin("copied", _expected - first, first == 0 ? "events" : "further events");
        while (await CopyUntilGapAsync().ConfigureAwait(false) is { } unlisted)
        {
            if (!_isLive || !_position.TryStepBack()) throw _source.Unlisted(unlisted);
        }

        return Copied - first;
    }

    /// <returns>The id of an actor with an event that the query has left out; null at the end of the query.</returns>
    private async Task<string?> CopyUntilGapAsync()
    {
        await foreach (var page in PagesAfter(_position.Offset).ConfigureAwait(false))
        {
            var before = Copied;
            if (await _events.CopyAsync(page).ConfigureAwait(false) is { } unlisted) return unlisted;
            _position.Advance(page[^1].Offset);
            if (Copied > before) _position.ResetStep();
            _progress.Add(Copied - before);
        }

        return null;
    }

    private async IAsyncEnumerable<EventEnvelope[]> PagesAfter(Offset offset)
    {
        _token.ThrowIfCancellationRequested();
        var pages = _query.CurrentAllEvents(offset).Grouped(SourcePlugins.EventsAtOnce)
            .RunAsAsyncEnumerable(_system.Materializer());
        await foreach (var page in pages.WithCancellation(_token).ConfigureAwait(false)) yield return [.. page];
    }
}
