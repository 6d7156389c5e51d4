using System.Collections.Concurrent;
using Akka.Persistence;
using Akka.Persistence.Query;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Plugins;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Import;

/// <summary>
/// Copies events. An envelope lacks the manifest and the writer, and a replay lacks the tags and the order, so each event is read
/// in both ways. Commands go one at a time: what is copied of an actor is always the beginning of its events.
/// </summary>
internal sealed class EventCopy(SourcePlugins source, CopiedActors actors, StoredForms forms, CancellationToken token)
{
    private long _listed;

    /// <summary>The number of events that were not there yet.</summary>
    public long Count { get; private set; }

    /// <returns>The id of an actor with an event that the query has left out, in which case nothing is copied.</returns>
    public async Task<string?> CopyAsync(EventEnvelope[] page)
    {
        var listed = page.ToLookup(envelope => envelope.PersistenceId);
        var read = new ConcurrentDictionary<(string, long), IPersistentRepresentation>();
        string? unlisted = null;
        await actors.ForEachAsync(listed.Select(own => own.Key), async actor =>
        {
            var (id, numbers) = (actor.Id, listed[actor.Id].Select(envelope => envelope.SequenceNr));
            var last = numbers.Max();
            if (last <= actor.Highest) return;
            var surveyed = actor.Survey?.Complete(listed[id].Where(one => one.SequenceNr > actor.Highest), actor.Highest);
            var replay = surveyed is not null
                ? new Replay(surveyed, last)
                : await source.ReplayAsync(id, actor.Highest + 1, last, page.Length + 1).ConfigureAwait(false);
            if (replay.Events.Select(e => e.SequenceNr).Except(numbers).Any()) unlisted = id;
            if (replay.Highest < last)
                throw new InvalidOperationException($"The query lists event {last} of {id}, which {source.Name} lacks.");
            foreach (var stored in replay.Events)
            {
                if (!read.TryAdd((id, stored.SequenceNr), stored))
                    throw new InvalidOperationException($"{source.Name} has two events {stored.SequenceNr} of {id}.");
            }
        }).ConfigureAwait(false);
        if (unlisted is not null) return unlisted;

        var appends = new List<Append>();
        foreach (var envelope in page)
        {
            actors[envelope.PersistenceId].LastListed = ++_listed;
            if (read.TryRemove((envelope.PersistenceId, envelope.SequenceNr), out var stored))
                appends.Add(forms.AppendOf(envelope.PersistenceId, stored, envelope.Tags, envelope.Timestamp));
        }

        foreach (var own in appends.GroupBy(append => actors[append.PersistenceId].Group))
            await StoreAsync(own.Key, own).ConfigureAwait(false);
        Count += appends.Count;
        return null;
    }

    /// <summary>Takes the sequence numbers of an actor's newest events, which are deleted.</summary>
    public Task SkipAsync(CopiedActor actor, long highest) =>
        StoreAsync(actor.Group, [new Append { PersistenceId = actor.Id, After = actor.Highest, Through = highest }]);

    private async Task StoreAsync(GroupClient group, IEnumerable<Append> appends)
    {
        var (batch, command, bytes) = (new List<Append>(), new Command(), 0);
        foreach (var append in appends)
        {
            var actor = actors[append.PersistenceId];
            if (append.After < actor.Highest)
                throw new InvalidOperationException($"The query lists the events of {actor.Id} out of order.");
            (actor.Highest, actor.IsCompared) = (append.Through, false);
            if (append.Events is [var added]) actor.Lowest = Math.Min(actor.Lowest, added.SequenceNr);
            batch.Add(append);
            command.Operations.Add(await Appends.PrepareAsync(group, append, token).ConfigureAwait(false));

            // A large event may fail alone if its parts have expired, so no later one shares its command.
            bytes += append.Events is [{ Payload.Upload: not null }] ? Limits.Part : command.Operations[^1].CalculateSize();
            if (bytes < Limits.Part) continue;
            await SendAsync(group, batch, command).ConfigureAwait(false);
            (batch, command, bytes) = ([], new Command(), 0);
        }

        if (batch.Count > 0) await SendAsync(group, batch, command).ConfigureAwait(false);
    }

    private async Task SendAsync(GroupClient group, List<Append> batch, Command command)
    {
        var results = await group.ProposeAsync(command, token).ConfigureAwait(false);
        foreach (var (append, result) in batch.Zip(results.Operations))
        {
            if (result.Outcome == Outcome.Conflict)
                throw new InvalidOperationException(
                    $"Something else has written {append.PersistenceId} meanwhile. Stop it, and run the import again.");
            GroupClient.Require(result);
        }
    }
}
