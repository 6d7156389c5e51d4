using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage.Rows;

namespace Raft.ReplicatedActors.Storage;

/// <summary>Answers what operators ask of a group.</summary>
/// <param name="store">The group's state.</param>
internal sealed class GroupReports(ActorStore store)
{
    public const int MaxCommands = 20;

    private const int MaxBusiest = 10;

    /// <summary>Returns the kinds of actors, and the actors with the most commands in the last minute.</summary>
    /// <param name="misread">Why this build can't use some of the data.</param>
    /// <param name="indexes">The indexes of this build.</param>
    public GroupOverview Overview(IEnumerable<string> misread, IEnumerable<IndexInGroup> indexes)
    {
        var commands = store.Recent.PerMinute();
        var byKind = commands.ToLookup(actor => ActorKey.Parse(actor.Key).Kind, actor => actor.Value);
        var overview = new GroupOverview { LogsDecisions = store.LogsDecisions, Format = store.Format };
        overview.Inboxes.Add(store.Inboxes.Counts);
        overview.Misread.Add(misread);
        overview.Indexes.Add(indexes);
        overview.Feeds.Add(store.Feeds.All);
        overview.Projections.Add(store.Projections.All);
        overview.Kinds.Add(store.Actors.Kinds.Select(kind => new KindInGroup
        {
            Kind = kind.Key,
            Actors = kind.Value.Actors,
            Bytes = kind.Value.Bytes,
            CommandsPerMinute = byKind[kind.Key].Sum(),
            Paused = store.Actors.Paused.CountOf(kind.Key),
        }));
        overview.Busiest.Add(commands
            .OrderByDescending(actor => actor.Value)
            .ThenBy(actor => actor.Key, StringComparer.Ordinal)
            .Take(MaxBusiest)
            .Select(actor => new BusyInGroup { Key = actor.Key, CommandsPerMinute = actor.Value }));
        return overview;
    }

    /// <summary>Returns the next actors of a kind, ordered by their names.</summary>
    public ActorList List(ListActors list)
    {
        var prefix = ActorKey.Of(list.Kind, list.Prefix);
        var after = ActorKey.Of(list.Kind, list.After);
        var first = string.CompareOrdinal(after, prefix) > 0 ? after : prefix;
        var page = new ActorList { Slots = store.Slots.IsPrepared ? store.OwnSlots : null };
        page.Actors.Add(store.Actors.From(first)
            .TakeWhile(actor => actor.Key.StartsWith(prefix, StringComparison.Ordinal))
            .Where(actor => list.After.Length == 0 || actor.Key != after)
            .Take(list.Limit)
            .Select(actor => new ActorInGroup { Name = ActorKey.Parse(actor.Key).Name, Bytes = actor.Record.StateBytes }));
        return page;
    }

    /// <summary>Returns an actor with its newest commands. If it was deleted, only these remain.</summary>
    /// <param name="describe">The actor.</param>
    /// <param name="date">The date; null if the state machine has no clock.</param>
    public ActorDescription Describe(DescribeActor describe, DateTimeOffset? date)
    {
        var key = ActorKey.Of(describe.Kind, describe.Name);
        var description = new ActorDescription { Version = store.Version, CommandsSince = store.Recent.Since.Value };
        if (store.Actors.Find(key) is { } record)
        {
            description.State = UnsafeByteOperations.UnsafeWrap(RowPreview.Of(record, store.Rows));
            description.Shape = record.Shape;
            description.Reminders.Add((record.Reminders ?? []).Select(reminder => Describe(reminder, date)));
        }

        description.Commands.Add(store.Recent.Of(key).Take(MaxCommands).Select(Describe));
        description.InboxMessages = store.Inboxes.Of(key).Count;
        return description;
    }

    private ReminderInGroup Describe(Reminder reminder, DateTimeOffset? date)
    {
        var described = new ReminderInGroup { Name = reminder.Name };
        if (store.Recent.Now is { } now && reminder.Due is { } due) described.DueIn = (long)(due - now).TotalMilliseconds;
        if (reminder.Dated is not { Subscriber: "", Publisher: "" } dated || Undated.Is(dated.Due)) return described;
        (described.DueAt, described.Period) = (dated.Due, dated.Period);
        if (date is { } today) described.DueIn = dated.Due - today.ToUnixTimeMilliseconds();
        return described;
    }

    private CommandInGroup Describe(RecentCommand command) => new()
    {
        Index = command.Index.Value,
        Age = (long)(store.Recent.Now!.Value - command.Time).TotalMilliseconds,
        Type = command.Type,
        Sender = command.Sender,
        Outcome = command.Outcome switch
        {
            Outcome.OutcomeOneofCase.Refused => OutcomeInGroup.Refused,
            Outcome.OutcomeOneofCase.Failed => OutcomeInGroup.Failed,
            _ => OutcomeInGroup.Done,
        },
    };
}
