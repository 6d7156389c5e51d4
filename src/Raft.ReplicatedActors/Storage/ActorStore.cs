using System.Buffers;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage.Rows;

namespace Raft.ReplicatedActors.Storage;

/// <summary>The replicated state of a group of actors, and its snapshots. It has the actors only as bytes.</summary>
internal sealed class ActorStore
{
    /// <summary>About what an actor takes besides its state, for the quota.</summary>
    private const int ActorOverhead = 128;

    /// <summary>A date further ahead came from a wrong clock. To keep it would stop the group's time until then.</summary>
    private const long MaxTicksAhead = TimeSpan.TicksPerHour;

    private readonly ActorCatalog _catalog;

    /// <param name="catalog">The program's actors.</param>
    /// <param name="recent">Keeps the newest commands for operators.</param>
    public ActorStore(ActorCatalog catalog, RecentCommands recent)
    {
        (_catalog, Recent, Affinity) = (catalog, recent, new AffinityCheck(catalog, group: null));
        Shapes = new GroupShapes(catalog.Shapes);
        Actors = new StoredActors(Tables, Shapes);
        Inboxes = new Inboxes(Tables, Actors.Due);
        (Rows, Feeds) = (new CollectionRows(Tables, Shapes), new ChangeFeeds(Tables, Actors));
        (Records, Releases) = (new StoredRecords(Tables), new RecordApplier(this));
        Events = new EventLogs(Tables, key => Actors.Find(key) is not null)
        {
            OnCounted = Shapes.OnEvent,
            Shapes = () => Shapes.History,
        };
    }

    public StateTables Tables { get; } = new();

    public GroupShapes Shapes { get; }

    public StoredActors Actors { get; }

    public Attempts Attempts { get; } = new();

    public EventLogs Events { get; }

    public Inboxes Inboxes { get; }

    public CollectionRows Rows { get; }

    public ChangeFeeds Feeds { get; }

    public StoredRecords Records { get; }

    public RecordApplier Releases { get; }

    public ProjectionPositions Projections { get; } = new();

    /// <summary>The size of all states, events, inboxes, indexes, feeds, records and reminders with a date.</summary>
    public long Bytes => Actors.Kinds.Values.Sum(kind => kind.Bytes + (ActorOverhead * kind.Actors))
        + Events.Bytes + Inboxes.Bytes + Actors.Due.Bytes + Actors.Indexes.Bytes + Feeds.Bytes + Records.Bytes;

    public ReceivedMessages Received { get; } = new();

    public AnsweredCalls Calls { get; } = new();

    public SlotOwnership Slots { get; } = new();

    /// <summary>The date of the newest decision that has one, in ticks.</summary>
    public long Date { get; private set; }

    /// <summary>The parts of the decision whose last entry comes next.</summary>
    public List<DecisionPart> Parts { get; } = [];

    public RecentCommands Recent { get; }

    public AffinityCheck Affinity { get; set; }

    /// <summary>Learns over how many groups the log spreads the names.</summary>
    public Action<int> OnGroups { get; set; } = _ => { };

    public int Groups { get; private set; }

    /// <summary>The version of the group; 0 before its first command.</summary>
    public int Version { get; private set; }

    /// <summary>One of <see cref="Formats"/>; 0 as long as a member may run release 0.3.</summary>
    public int Format { get; private set; }

    /// <summary>Which slots the group has.</summary>
    public GroupSlots OwnSlots => new(Slots.Describe(Version)) { Format = Format };

    /// <summary>Whether the log has decisions from here on; otherwise it has calls, whose handlers every node runs.</summary>
    public bool LogsDecisions { get; set; }

    /// <summary>Whether the group was upgraded after it had commands, which is a part of what replicas compare.</summary>
    public bool IsUpgraded { get; set; }

    /// <summary>
    /// The first key from which on replicas may differ since before the version upgrade; null if there is none.
    /// </summary>
    public string? ResyncFrom { get; set; }

    /// <summary>The log time of the newest command since this object exists.</summary>
    public TimeSpan Time { get; set; }

    /// <exception cref="InvalidOperationException">
    /// This program is older than the group, and would reach another state.
    /// </exception>
    public void Begin(int groups, int version)
    {
        (Groups, Version) = (groups, version);
        OnGroups(groups);
        if (version > _catalog.Version)
            throw new InvalidOperationException(
                $"the actors have version {version}, and this program has version {_catalog.Version}; start the newer program");
    }

    /// <exception cref="InvalidOperationException">This release can't apply the entries that follow.</exception>
    public void RaiseFormat(int format) => Format = format <= Formats.Latest
        ? Math.Max(Format, format)
        : throw new InvalidOperationException("a newer release has written the data of these actors; start that release");

    /// <summary>Returns the date that follows another one when a clock shows a reading; both in ticks.</summary>
    public static long Advance(long date, long reading) => reading < date && date - reading <= MaxTicksAhead ? date : reading;

    /// <summary>Returns the reading of a clock, or the date of the newest decision if the clock is behind that.</summary>
    public DateTimeOffset DateAt(DateTimeOffset reading) => new(Advance(Date, reading.UtcTicks), TimeSpan.Zero);

    public void OnDecidedAt(long date) => Date = Advance(Date, date);

    /// <summary>Returns the answer to a command that has come before, or comes too late; null for any other.</summary>
    public Outcome? AnswerToRepetition(Call call) => Received.Has(call) ? Outcomes.Done(default) : Calls.AnswerTo(call);

    /// <summary>The group has an actor that it did not have before.</summary>
    public void OnCreated(string kind, string name)
    {
        if (Groups == _catalog.Groups) Affinity.OnStored(kind, name, Slots.Owners);
    }

    public IStateCapture Capture() => new JoinedCapture(
        CaptureHead(), Actors.Capture(), Events.Capture(), Inboxes.Capture(), Rows.Capture(), Feeds.Capture(), Records.Capture());

    public IStateCapture CaptureHead() => JoinedCapture.Of(Header());

    public void Summarize(Totals totals)
    {
        Shapes.Summarize(totals);
        Actors.Summarize(totals);
        Events.Summarize(totals);
        Inboxes.Summarize(totals);
        Records.Summarize(totals);
    }

    public void Resume(Totals totals)
    {
        Shapes.Resume(totals);
        Actors.Resume(totals);
        Events.Resume(totals);
        Inboxes.Resume(totals);
        Records.Resume(totals);
    }

    /// <inheritdoc cref="ICapturingStateMachine.RestoreNext"/>
    /// <exception cref="FormatException">The bytes are no snapshot of actors.</exception>
    public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
    {
        if (isFirst)
        {
            Tables.Clear();
            Resume(Totals.None);
            Recent.Clear();
            Restore(new SnapshotHeader());
            (Groups, Version) = (0, 0);
        }

        if (Version == 0 && SnapshotRecords.TryRead(SnapshotHeader.Parser, ref snapshot, out var header))
        {
            Restore(header);
            var version = header.Slots?.Slots.Version ?? (LogsDecisions ? header.VersionAfterUpgrade : header.Version);
            Begin(header.Groups, Format > 0 ? header.VersionInFormat : version);
        }

        while (Version > 0 && SnapshotRecords.TryRead(StoredActor.Parser, ref snapshot, out var actor)) Restore(actor);
        if (isLast && !snapshot.IsEmpty)
            throw new FormatException($"The snapshot of the actors ends within one: {snapshot.Length} bytes are left.");
    }

    /// <summary>Adds an actor, or another record about one, from a snapshot or a handoff.</summary>
    public void Restore(StoredActor actor)
    {
        if (actor.Events is { } events) Events.Restore(actor.Key, events);
        else if (actor.Inbox is { } inbox) Inboxes.Restore(actor.Key, inbox);
        else if (actor.Row is { } row) Rows.Restore(row);
        else if (actor.Change > 0) Feeds.Set(actor.Key, actor.Change);
        else if (actor.Record is not null) Records.Restore(actor);
        else RestoreActor(actor);
    }

    private void RestoreActor(StoredActor actor)
    {
        var (kind, name) = ActorKey.Parse(actor.Key);
        Actors.Set(kind, actor.Key, ActorRecord.Of(actor));
        OnCreated(kind, name);
    }

    private SnapshotHeader? Header()
    {
        if (Version == 0) return null;
        var header = new SnapshotHeader { Groups = Groups, Version = Version, Date = Date };
        if (LogsDecisions) (header.Version, header.VersionAfterUpgrade) = (int.MaxValue, Version);
        (header.IsUpgraded, header.ResyncFrom) = (IsUpgraded, ResyncFrom is null ? null : new ResyncRange { First = ResyncFrom });
        if (Format > 0) (header.Format, header.VersionInFormat, header.VersionAfterUpgrade) = (Format, Version, int.MaxValue);
        if (Slots.ToStored(Format > 0 ? int.MaxValue : Version) is { } slots)
            (header.Slots, header.VersionAfterUpgrade) = (slots, int.MaxValue);
        header.Received.Add(Received.State());
        header.Parts.Add(Parts);
        header.Shapes.Add(Shapes.Stored);
        header.Attempts.Add(Attempts.All);
        Calls.WriteTo(header);
        Events.WriteTo(header);
        Rows.WriteTo(header);
        Actors.Indexes.WriteTo(header);
        Feeds.WriteTo(header);
        header.Projections.Add(Projections.All);
        return header;
    }

    private void Restore(SnapshotHeader header)
    {
        (LogsDecisions, Format) = (header.VersionAfterUpgrade > 0, 0);
        RaiseFormat(header.Format);
        (IsUpgraded, ResyncFrom) = (header.IsUpgraded, header.ResyncFrom?.First);
        Slots.Restore(header.Slots);
        Received.Restore(header.Received);
        Parts.Clear();
        Parts.AddRange(header.Parts);
        Shapes.Restore(header.Shapes);
        Calls.Restore(header);
        Attempts.Restore(header.Attempts);
        Date = header.Date;
        Events.Restore(header);
        Rows.Restore(header);
        Actors.Indexes.Restore(header);
        Feeds.Restore(header);
        Projections.Restore(header.Projections);
    }
}
