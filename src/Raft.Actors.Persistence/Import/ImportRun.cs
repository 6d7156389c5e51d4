using Akka.Actor;
using Akka.Event;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Raft.Actors.Persistence.Clients;

namespace Raft.Actors.Persistence.Import;

/// <summary>The steps of one run of an import (docs/design/persistence.md).</summary>
internal sealed class ImportRun
{
    private const int EventsPerLogLine = 100_000;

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
    private Offset _offset = Offset.NoOffset();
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
    }

    /// <summary>The number of events that this run has copied.</summary>
    public long Copied => _events.Count;

    private CopiedActor? Behind => _actors.All.FirstOrDefault(actor => !actor.IsCompared);

    /// <summary>Reads all that is not copied yet, and writes nothing. An actor's last tags stand for all of them.</summary>
    /// <exception cref="InvalidOperationException">There is no room, or something can't be copied.</exception>
    public async Task CheckAsync(IEnumerable<string> ids)
    {
        var tags = new Dictionary<string, string[]?>(StringComparer.Ordinal);
        var room = new ImportRoom(_system, PersistenceGroups.Of(_system), _limits);
        void Meet(string id, string[]? last)
        {
            if (tags.TryAdd(id, last)) room.RequireMemoryFor(id);
            else tags[id] = last;
        }

        foreach (var id in ids) Meet(id, last: null);
        await foreach (var page in PagesAfter(Offset.NoOffset()).ConfigureAwait(false))
        {
            foreach (var envelope in page) Meet(envelope.PersistenceId, envelope.Tags);
        }

        await _actors.ForEachAsync(tags.Keys, async actor =>
        {
            await foreach (var stored in _source.ReadAsync(actor.Id, actor.Highest, long.MaxValue).ConfigureAwait(false))
                room.Add(_forms.AppendOf(actor.Id, stored, tags[actor.Id], timestamp: 0));
            room.Add(actor.Id, await _snapshots.MeasureAsync(actor).ConfigureAwait(false));
        }).ConfigureAwait(false);
        await room.RequireAsync(_token).ConfigureAwait(false);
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
        await CopyEventsAsync().ConfigureAwait(false);
        await CompareAsync([.. summaries]).ConfigureAwait(false);
        if (_isLive && await CopyEventsAsync().ConfigureAwait(false) > 0)
            throw new InvalidOperationException(
                $"{_source.Name} still gets events. Stop all that writes to it, and run the import again.");
        if (_isLive && Behind is not null)
        {
            _offset = Offset.NoOffset();
            await RoundAsync().ConfigureAwait(false);
        }

        if (Behind is { } actor) throw _source.Unlisted(actor.Id);
    }

    /// <summary>
    /// Summaries from a wrong statement, or from before the service stopped, can match a copy that is out of date. Snapshots and
    /// deletions mostly follow events, so the actors with the newest events reveal that.
    /// </summary>
    private async Task CompareAsync(ActorSummary[] summaries)
    {
        string[] first = [.. _actors.Differing(summaries).Union(_actors.Recent(_limits.RecentActors))];
        _log.Info("The import has copied {Events} events, and has {Actors} actors to compare", Copied, first.Length);
        await _actors.ForEachAsync(first, _comparison.UpdateAsync).ConfigureAwait(false);
        if (_actors.Contradicted(summaries) is not { } wrong) return;
        _log.Warning("The summary of {Actor} differs from {Journal}, so the import compares all actors", wrong, _source.Name);
        await _actors.ForEachAsync(_actors.All.Select(actor => actor.Id).Except(first), _comparison.UpdateAsync)
            .ConfigureAwait(false);
    }

    /// <returns>The number of events that were copied.</returns>
    private async Task<long> RoundAsync()
    {
        var copied = await CopyEventsAsync().ConfigureAwait(false);
        var changed = _actors.All.Where(actor => !actor.IsCompared).Select(actor => actor.Id);
        await _actors.ForEachAsync(changed, _comparison.UpdateAsync).ConfigureAwait(false);
        return copied;
    }

    /// <summary>
    /// Copies the events after the last that was listed. A query of a running service can pass an event whose transaction is
    /// still open, and lists it when it begins again.
    /// </summary>
    /// <returns>The number of events that were copied.</returns>
    private async Task<long> CopyEventsAsync()
    {
        var (first, atLastGap) = (Copied, -1L);
        while (await CopyUntilGapAsync().ConfigureAwait(false) is { } unlisted)
        {
            if (!_isLive || Copied == atLastGap) throw _source.Unlisted(unlisted);
            (_offset, atLastGap) = (Offset.NoOffset(), Copied);
        }

        return Copied - first;
    }

    /// <returns>The id of an actor with an event that the query has left out; null at the end of the query.</returns>
    private async Task<string?> CopyUntilGapAsync()
    {
        await foreach (var envelopes in PagesAfter(_offset).ConfigureAwait(false))
        {
            var (page, lines) = (envelopes.ToArray(), Copied / EventsPerLogLine);
            if (await _events.CopyAsync(page).ConfigureAwait(false) is { } unlisted) return unlisted;
            _offset = page[^1].Offset;
            if (Copied / EventsPerLogLine > lines) _log.Info("The import has copied {Events} events", Copied);
        }

        return null;
    }

    private async IAsyncEnumerable<IEnumerable<EventEnvelope>> PagesAfter(Offset offset)
    {
        _token.ThrowIfCancellationRequested();
        var pages = _query.CurrentAllEvents(offset).Grouped(SourcePlugins.EventsAtOnce)
            .RunAsAsyncEnumerable(_system.Materializer());
        await foreach (var page in pages.WithCancellation(_token).ConfigureAwait(false)) yield return page;
    }
}
