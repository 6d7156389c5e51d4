using System.ComponentModel;
using System.Text;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>A page of failed messages.</summary>
internal sealed record FailedMessagesAnswer(
    IReadOnlyList<FailedMessageAnswer> Messages,
    [property: Description("The `after` of the next page; null on the last page.")] string? Next,
    [property: Description("With `partial`: the groups that this page lacks; absent if there are none.")]
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? SilentGroups = null)
{
    public static FailedMessagesAnswer Of(FailedMessagePage page) =>
        new([.. page.Messages.Select(FailedMessageAnswer.Of)], page.Next, page.SilentGroups is [] ? null : page.SilentGroups);
}

/// <summary>A failed message. Its content is text even if it is JSON: it may be what no reader can parse.</summary>
internal sealed record FailedMessageAnswer(
    Guid Id,
    [property: Description("The receiver's kind.")] string Kind,
    [property: Description("The receiver's name.")] string Name,
    [property: Description("The name of the command.")] string Message,
    [property: Description("`retrying`, `waiting` for another build, `parked` or `refused`.")] string Status,
    [property: Description("Why the last attempt failed.")] string Error,
    [property: Description("The command as the codec wrote it, by default JSON; null if it is not UTF-8.")] string? Content,
    [property: Description("The command in base64 if it is not UTF-8; otherwise null.")] byte[]? ContentBytes,
    [property: Description("The sender as kind/name; null for a reminder or a caller's command.")] string? Sender,
    [property: Description("The name of the reminder; null for the message of an actor.")] string? Reminder,
    [property: Description("How often the handler has failed since the message was last resent.")] int Attempts,
    [property: Description("When the first attempt failed.")] DateTimeOffset FailedSince,
    [property: Description("Null if it waits for an operator, or is tried at once.")] DateTimeOffset? NextAttempt,
    [property: Description("The number of later messages of its sender that wait for it.")] int Behind)
{
    [Description("The first commands that its handler has awaited, with their outcomes; absent if there are none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Steps { get; init; }

    /// <summary>The statuses by their names in the API.</summary>
    public static IReadOnlyDictionary<string, FailedMessageStatus> Statuses { get; } =
        Enum.GetValues<FailedMessageStatus>().ToDictionary(NameOf, StringComparer.Ordinal);

    public static FailedMessageAnswer Of(FailedMessage failed)
    {
        var isText = Utf8.IsValid(failed.Content.Span);
        return new FailedMessageAnswer(
            failed.Id,
            failed.Kind,
            failed.Name,
            failed.Message,
            NameOf(failed.Status),
            failed.Error,
            isText ? Encoding.UTF8.GetString(failed.Content.Span) : null,
            isText ? null : failed.Content.ToArray(),
            failed.Sender,
            failed.Reminder,
            failed.Attempts,
            failed.FailedSince,
            failed.NextAttempt,
            failed.Behind)
        {
            Steps = failed.Steps is [] ? null : failed.Steps,
        };
    }

    private static string NameOf(FailedMessageStatus status) => status.ToString().ToLowerInvariant();
}

/// <summary>The messages that the actors of a kind have accepted and could not handle yet.</summary>
internal sealed record FailedMessageCountsAnswer(
    long Retrying,
    [property: Description("Those that wait for a build that knows their type and can read the state.")] long Waiting,
    [property: Description("Those that wait for an operator.")] long Parked,
    [property: Description("Those that wait for an earlier one of their sender.")] long Behind,
    [property: Description("Those that were refused, and that no sender got back.")] long Refused = 0)
{
    /// <returns>Null if there are none.</returns>
    public static FailedMessageCountsAnswer? Of(FailedMessageCounts counts) => counts is (0, 0, 0, 0) { Refused: 0 }
        ? null
        : new(counts.Retrying, counts.Waiting, counts.Parked, counts.Behind, counts.Refused);
}

/// <summary>The result of resending or discarding messages.</summary>
internal sealed record ResolvedMessagesAnswer(
    [property: Description("The number of messages that were resent or discarded.")] int Count,
    [property: Description("The `after` of the next request; null if no message is left.")] string? Next);
