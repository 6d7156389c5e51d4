using Akka;
using Akka.Actor;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Query;

/// <summary>
/// The queries of the journal of <c>WithRaftPersistence</c>. They see every write that was acknowledged before they began. The
/// events of one group come in the order of their writes; those of several groups are merged by their timestamps, or as they
/// arrive if a live query waits for them. Offsets are exclusive.
/// </summary>
public sealed class RaftReadJournal :
    IPersistenceIdsQuery, ICurrentPersistenceIdsQuery, IEventsByPersistenceIdQuery, ICurrentEventsByPersistenceIdQuery,
    IEventsByTagQuery, ICurrentEventsByTagQuery, IAllEventsQuery, ICurrentAllEventsQuery
{
    /// <summary>The id to pass to <c>ReadJournalFor</c>.</summary>
    public const string Identifier = "akka.persistence.query.journal.raft";

    private readonly ExtendedActorSystem _system;
    private readonly PersistenceGroups _groups;
    private readonly EventAdapters _adapters;

    internal RaftReadJournal(ExtendedActorSystem system)
    {
        (_system, _groups) = (system, PersistenceGroups.Of(system));
        _adapters = Akka.Persistence.Persistence.Instance.Apply(system).AdaptersFor(PersistenceGroups.Journal);
    }

    /// <summary>Returns the persistence ids that have written events, and then new ones.</summary>
    public Source<string, NotUsed> PersistenceIds() => Ids(isLive: true);

    /// <summary>Returns the persistence ids that have written events.</summary>
    public Source<string, NotUsed> CurrentPersistenceIds() => Ids(isLive: false);

    /// <summary>Returns the events of an actor between two sequence numbers, inclusive, and waits for new ones.</summary>
    public Source<EventEnvelope, NotUsed> EventsByPersistenceId(string persistenceId, long fromSequenceNr, long toSequenceNr) =>
        ById(persistenceId, fromSequenceNr, toSequenceNr, isLive: true);

    /// <summary>Returns the events of an actor between two sequence numbers, inclusive.</summary>
    public Source<EventEnvelope, NotUsed> CurrentEventsByPersistenceId(
        string persistenceId, long fromSequenceNr, long toSequenceNr) =>
        ById(persistenceId, fromSequenceNr, toSequenceNr, isLive: false);

    /// <summary>Returns the events with a tag after an offset, and waits for new ones.</summary>
    public Source<EventEnvelope, NotUsed> EventsByTag(string tag, Offset offset) => After(offset, Selection.ByTag, tag, true);

    /// <summary>Returns the events with a tag after an offset.</summary>
    public Source<EventEnvelope, NotUsed> CurrentEventsByTag(string tag, Offset offset) =>
        After(offset, Selection.ByTag, tag, isLive: false);

    /// <summary>Returns all events after an offset, and waits for new ones.</summary>
    public Source<EventEnvelope, NotUsed> AllEvents(Offset offset) => After(offset, Selection.AllEvents, "", isLive: true);

    /// <summary>Returns all events after an offset.</summary>
    public Source<EventEnvelope, NotUsed> CurrentAllEvents(Offset offset) => After(offset, Selection.AllEvents, "", false);

    private static Read ReadOf(Selection selection, string name, long after, bool isLive) =>
        new() { Selection = selection, Name = name, After = after, To = long.MaxValue, Max = long.MaxValue, Waits = isLive };

    private Source<string, NotUsed> Ids(bool isLive) => OfAllGroups(group =>
        GroupPages.Rows(_groups, group, ReadOf(Selection.PersistenceIds, "", 0, isLive), isLive).Select(row => row.Owner));

    private Source<EventEnvelope, NotUsed> ById(string persistenceId, long from, long to, bool isLive)
    {
        var read = ReadOf(Selection.ByPersistenceId, persistenceId, Math.Max(1, from) - 1, isLive);
        read.To = to;
        return Events(PersistenceGroups.NumberOf(persistenceId, _groups.Count), read, isLive)
            .SelectMany(found => Envelopes(found, Offset.Sequence(found.Row.Number)));
    }

    /// <summary>A live query merges by time only what exists at its start: later it would wait for a quiet group.</summary>
    private Source<EventEnvelope, NotUsed> After(Offset? offset, Selection selection, string name, bool isLive)
    {
        Payloads.RequireUnicode(name, "The tag");
        var start = PositionsOf(offset);
        var last = (offset as FromEnd)?.Count ?? 0;
        bool[] phases = isLive && _groups.Count > 1 ? [false, true] : [isLive];
        return GroupPages.Base(_groups, isLive).ConcatMany(above =>
        {
            long[] positions = [.. start.Select(given => PositionOf(given, above))];
            Source<Found, NotUsed> Of(int group, bool waits) =>
                Events(group, new Read(ReadOf(selection, name, positions[group], waits)) { Last = last }, isLive);

            return Source.From(phases).ConcatMany(waits =>
                (waits ? OfAllGroups(group => Of(group, waits)) : ByTime(0, _groups.Count, group => Of(group, waits)))
                .SelectMany(found =>
                {
                    positions[found.Group] = found.Row.Id;
                    return Envelopes(found, RaftOffset.Of([.. positions.Select(position => above + position)]));
                }));
        });
    }

    /// <summary>Keeps the order of each group, whatever the clocks of the writers say.</summary>
    private static Source<Found, NotUsed> ByTime(int first, int count, Func<int, Source<Found, NotUsed>> of) => count == 1
        ? of(first)
        : ByTime(first, count / 2, of).MergeSorted(
            ByTime(first + (count / 2), count - (count / 2), of), (a, b) => a.Stored.Timestamp.CompareTo(b.Stored.Timestamp));

    /// <summary>The former journal has given other numbers to the same events, so its offset would skip or repeat some.</summary>
    private static long PositionOf(long offset, long above) => offset == 0 || above == 0 ? offset
        : offset >= above ? offset - above
        : throw new ArgumentException(
            $"The offset {offset} is from before the import. Replace it by that of the envelope of the last event that its "
            + $"consumer has handled; or if the Raft journal has issued it, add {above}.");

    private long[] PositionsOf(Offset? offset) => offset switch
    {
        null or NoOffset or Sequence { Value: 0 } => new long[_groups.Count],
        FromEnd when _groups.Count == 1 => [0],
        Sequence sequence when _groups.Count == 1 => [sequence.Value],
        RaftOffset several when several.Positions.Length == _groups.Count => several.Positions,
        _ => throw new ArgumentException(
            $"The offset {offset} does not fit a Raft journal with Groups = {_groups.Count}. Use the offset of an envelope.",
            nameof(offset)),
    };

    private Source<T, NotUsed> OfAllGroups<T>(Func<int, Source<T, NotUsed>> of) =>
        _groups.Count == 1 ? of(0) : Source.From(Enumerable.Range(0, _groups.Count)).MergeMany(_groups.Count, of);

    private Source<Found, NotUsed> Events(int number, Read read, bool isLive) => GroupPages.Rows(_groups, number, read, isLive)
        .SelectAsync(1, async row =>
        {
            var (group, stored) = (await _groups.GetAsync(number).ConfigureAwait(false), Event.Parser.ParseFrom(row.Body));
            return new Found(number, row, stored, await group.LoadAsync(_system, stored.Payload, default).ConfigureAwait(false));
        });

    private IEnumerable<EventEnvelope> Envelopes(Found found, Offset offset) => found is not (_, var row, var stored, { } payload)
        ? []
        : _adapters.Get(payload.GetType()).FromJournal(payload, stored.Manifest).Events
            .Select(adapted => new EventEnvelope(offset, row.Owner, row.Number, adapted, stored.Timestamp, [.. stored.Tags]));

    private sealed record Found(int Group, Row Row, Event Stored, object? Payload);
}

/// <summary>Akka.Persistence.Query creates it by its name in the configuration.</summary>
internal sealed class RaftReadJournalProvider(ExtendedActorSystem system) : IReadJournalProvider
{
    public IReadJournal GetReadJournal() => new RaftReadJournal(system);
}
