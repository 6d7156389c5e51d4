using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>A page of actors of one kind.</summary>
internal sealed record ActorPageAnswer(
    IReadOnlyList<ListedActorAnswer> Actors,
    [property: Description("The `after` of the next page; null on the last page.")] string? Next,
    [property: Description("With `partial`: the groups that this page lacks; absent if there are none.")]
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? SilentGroups = null)
{
    public static ActorPageAnswer Of(ActorPage page) => new(
        [.. page.Actors.Select(actor => new ListedActorAnswer(actor.Name, actor.Group, actor.Bytes))], page.Next,
        page.SilentGroups is [] ? null : page.SilentGroups);
}

/// <summary>An actor in a page.</summary>
internal sealed record ListedActorAnswer(
    string Name,
    [property: Description("The Raft group that hosts the actor.")] string Group,
    [property: Description("Size of the state in bytes.")] long Bytes);

/// <summary>An actor with its state.</summary>
internal sealed record ReplicatedActorAnswer(
    string Kind,
    string Name,
    [property: Description("The Raft group that hosts the actor.")] string Group,
    [property: Description("The log index of the group that the state reflects.")] long Index,
    [property: Description("The version of the group.")] int Version,
    [property: Description("Whether the actor has a state. One without can still have commands.")] bool Exists,
    [property: Description("Size of the state in bytes.")] long Bytes,
    [property: Description("The state; null if it is not JSON.")] JsonElement? State,
    [property: Description("The state in base64 if it is not JSON; otherwise null.")] byte[]? StateBytes,
    IReadOnlyList<ReminderAnswer> Reminders,
    [property: Description("The newest commands, the newest first; at most 20.")] IReadOnlyList<HandledCommandAnswer> Commands,
    [property: Description(
        "The log index since which the responding node remembers all commands of the group; 0 if it remembers none.")]
    long CommandsSince)
{
    [Description("The number of its failed messages, and of those behind them.")]
    public int InboxMessages { get; init; }

    [Description("True if its kind is one of workflows, whose steps `getWorkflow` shows; otherwise absent.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsWorkflow { get; init; }

    [Description("The state with the names of enums in place of their numbers; absent if it has no enums.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonElement? ReadableState { get; init; }

    [Description("Whether its leader has answered, which alone knows what runs or is put off, and durations and errors.")]
    public bool LeaderAnswered { get; init; }

    [Description("The command that it runs, or its next one if that can't begin; absent if there is none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RunningCommandAnswer? Running { get; init; }

    [Description("Its messages and reminders that are put off; absent if there are none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PostponedAnswer>? Postponed { get; init; }

    public static ReplicatedActorAnswer Of(InspectedActor actor)
    {
        var json = actor.State is { } state ? Parse(state) : null;
        return new ReplicatedActorAnswer(
            actor.Kind,
            actor.Name,
            actor.Group,
            actor.Index.Value,
            actor.Version,
            Exists: actor.State is not null,
            actor.State?.Length ?? 0,
            json,
            json is null ? actor.State?.ToArray() : null,
            [.. actor.Reminders.Select(ReminderAnswer.Of)],
            [.. actor.Commands.Select(HandledCommandAnswer.Of)],
            actor.CommandsSince.Value)
        {
            InboxMessages = actor.InboxMessages,
            IsWorkflow = actor.IsWorkflow,
            ReadableState = actor.ReadableState is { } readable ? Parse(readable) : null,
            LeaderAnswered = actor.HasLeaderAnswered,
            Running = actor.Running is { } running ? RunningCommandAnswer.Of(running) : null,
            Postponed = actor.Postponed is [] ? null : [.. actor.Postponed.Select(PostponedAnswer.Of)],
        };
    }

    /// <summary>Returns null if a state is not JSON.</summary>
    public static JsonElement? Parse(ReadOnlyMemory<byte> state, JsonDocumentOptions options = default)
    {
        try
        {
            return JsonElement.Parse(state.Span, options);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>A reminder that has not come yet.</summary>
internal sealed record ReminderAnswer(
    string Name,
    [property: Description("The time left, in log time unless it has a date; null if the node does not know it yet.")]
    double? DueInSeconds,
    [property: Description("The next date; null for a reminder in log time.")] DateTimeOffset? DueAt = null,
    [property: Description("The period; null for a reminder that comes once.")] double? PeriodSeconds = null)
{
    public static ReminderAnswer Of(PendingReminder reminder) =>
        new(reminder.Name, reminder.DueIn?.TotalSeconds, reminder.DueAt, reminder.Period?.TotalSeconds);
}

/// <summary>A command that an actor has handled.</summary>
internal sealed record HandledCommandAnswer(
    [property: Description("The log index of the command.")] long Index,
    [property: Description("How long ago the leader accepted it, in log time.")] double AgeSeconds,
    [property: Description("The name of the command.")] string Message,
    [property: Description("`caller`, `actor` for a message of an actor, or `reminder`.")] string Sender,
    [property: Description("`done`, `refused` or `failed`.")] string Outcome,
    [property: Description("How long its handler took; null unless the present leader has run it.")] double? DurationMs = null,
    [property: Description("The start of its exception or refusal, if the present leader knows it.")] string? Error = null)
{
    public static HandledCommandAnswer Of(HandledCommand command) => new(
        command.Index.Value,
        command.Age.TotalSeconds,
        command.Message,
        command.Sender.ToString().ToLowerInvariant(),
        command.Outcome.ToString().ToLowerInvariant(),
        command.Duration?.TotalMilliseconds,
        command.Error);
}
