using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>An actor, as operators see it.</summary>
/// <param name="Kind">The actor's kind.</param>
/// <param name="Name">The actor's name.</param>
/// <param name="Group">The Raft group that hosts the actor.</param>
/// <param name="Index">The log index of the group up to which the state reflects all commands.</param>
/// <param name="Version">The version of the group.</param>
/// <param name="State">The state as the codec wrote it, by default as JSON; null if the actor does not exist.</param>
/// <param name="Reminders">The reminders that the actor has set.</param>
/// <param name="Commands">
/// The newest commands for the actor, the newest first; at most 20. They are in the memory of the node that answers, and not part
/// of the state.
/// </param>
/// <param name="CommandsSince">
/// The log index since which the node knows all commands; 0 if it knows none. Earlier ones may be missing, because the node has
/// restarted since, or has handled too many others.
/// </param>
public sealed record InspectedActor(
    string Kind,
    string Name,
    string Group,
    LogIndex Index,
    int Version,
    ReadOnlyMemory<byte>? State,
    IReadOnlyList<PendingReminder> Reminders,
    IReadOnlyList<HandledCommand> Commands,
    LogIndex CommandsSince)
{
    /// <summary>
    /// The number of messages in its inbox: those that have failed, and those behind them. An actor that does not exist can have
    /// some. <see cref="ActorInspector.Messages"/> lists them.
    /// </summary>
    public int InboxMessages { get; init; }

    /// <summary>Whether its kind is one of workflows, whose steps <see cref="ActorInspector.Workflows"/> shows.</summary>
    public bool IsWorkflow { get; init; }

    /// <summary>
    /// The state with the names of enums in place of their numbers, for people; null if it has no enums, or is not JSON.
    /// </summary>
    public ReadOnlyMemory<byte>? ReadableState { get; init; }

    /// <summary>
    /// Whether the leader of its group has answered within a second. Only that one knows <see cref="Running"/>,
    /// <see cref="Postponed"/>, and the durations and errors of the commands.
    /// </summary>
    public bool HasLeaderAnswered { get; init; }

    /// <summary>The command that it runs, or its next one if that can't begin; null if there is none.</summary>
    public RunningCommand? Running { get; init; }

    /// <summary>Its messages and reminders that are put off.</summary>
    public IReadOnlyList<PostponedMessage> Postponed { get; init; } = [];

    internal static InspectedActor Of(
        string kind, string name, string group, LogIndex index, ActorDescription description) => new(
        kind,
        name,
        group,
        index,
        description.Version,
        description.HasState ? description.State.Memory : default(ReadOnlyMemory<byte>?),
        [.. description.Reminders.Select(PendingReminder.Of)],
        [.. description.Commands.Select(HandledCommand.Of)],
        new LogIndex(description.CommandsSince))
        {
            InboxMessages = description.InboxMessages,
        };
}

/// <summary>A reminder that has not fired yet.</summary>
/// <param name="Name">The reminder's name.</param>
/// <param name="DueIn">
/// The time left: in log time, unless the reminder has a date. Null if the node does not know, because it has applied no command
/// since its start.
/// </param>
public sealed record PendingReminder(string Name, TimeSpan? DueIn)
{
    /// <summary>The next date; null for a reminder of <see cref="ActorContext.Remind"/>.</summary>
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>The period; null for a reminder that fires once.</summary>
    public TimeSpan? Period { get; init; }

    internal static PendingReminder Of(ReminderInGroup reminder) =>
        new(reminder.Name, reminder.HasDueIn ? TimeSpan.FromMilliseconds(reminder.DueIn) : null)
        {
            DueAt = reminder.HasDueAt ? DateTimeOffset.FromUnixTimeMilliseconds(reminder.DueAt) : null,
            Period = reminder.Period > 0 ? TimeSpan.FromMilliseconds(reminder.Period) : null,
        };
}

/// <summary>A command that an actor has handled.</summary>
/// <param name="Index">Its log index.</param>
/// <param name="Age">How long ago it was accepted, in log time.</param>
/// <param name="Message">The name of the command.</param>
/// <param name="Sender">Who sent it.</param>
/// <param name="Outcome">What the actor answered.</param>
public sealed record HandledCommand(
    LogIndex Index, TimeSpan Age, string Message, CommandSender Sender, CommandOutcome Outcome)
{
    /// <summary>How long its handler took; null unless the present leader has run it as a command of its own.</summary>
    public TimeSpan? Duration { get; init; }

    /// <summary>The start of its exception or its refusal; null if it has none, or the present leader does not know it.</summary>
    public string? Error { get; init; }

    internal HandledCommand With(CommandRun? run) => run is null ? this : this with
    {
        Duration = run.Duration < 0 ? null : TimeSpan.FromTicks(run.Duration),
        Error = run.Error.Length == 0 ? null : run.Error,
    };

    internal static HandledCommand Of(CommandInGroup command) => new(
        new LogIndex(command.Index),
        TimeSpan.FromMilliseconds(command.Age),
        command.Type,
        command.Sender switch
        {
            SenderInGroup.Actor => CommandSender.Actor,
            SenderInGroup.Reminder => CommandSender.Reminder,
            _ => CommandSender.Caller,
        },
        command.Outcome switch
        {
            OutcomeInGroup.Refused => CommandOutcome.Refused,
            OutcomeInGroup.Failed => CommandOutcome.Failed,
            _ => CommandOutcome.Done,
        });
}

/// <summary>Who sent a command to an actor.</summary>
public enum CommandSender
{
    /// <summary>A caller of <see cref="IActorClient"/>.</summary>
    Caller,

    /// <summary>An actor, by <see cref="ActorContext.Tell"/>.</summary>
    Actor,

    /// <summary>A reminder of the actor itself.</summary>
    Reminder,
}

/// <summary>What an actor answered to a command.</summary>
public enum CommandOutcome
{
    /// <summary>The actor handled the command.</summary>
    Done,

    /// <summary>The actor refused the command; its state is unchanged.</summary>
    Refused,

    /// <summary>The handler failed; the state is unchanged.</summary>
    Failed,
}
