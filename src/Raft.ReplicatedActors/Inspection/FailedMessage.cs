using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>
/// A message of an actor, or a reminder, that its receiver has accepted and could not handle yet; or a caller's command that is
/// half done.
/// </summary>
/// <param name="Kind">The receiver's kind.</param>
/// <param name="Name">The receiver's name.</param>
/// <param name="Id">Identifies the message, to resend or discard it.</param>
/// <param name="Message">The name of the command.</param>
/// <param name="Content">The command as the codec wrote it, by default as JSON.</param>
/// <param name="Status">What happens to it next.</param>
/// <param name="Error">Why the last attempt failed: the type and the message of an exception, or a sentence.</param>
public sealed record FailedMessage(
    string Kind, string Name, Guid Id, string Message, ReadOnlyMemory<byte> Content, FailedMessageStatus Status, string Error)
{
    /// <summary>The sender as kind/name; null for a reminder, a caller's command, and a message of an earlier release.</summary>
    public string? Sender { get; init; }

    /// <summary>The name of the reminder; null for the message of an actor.</summary>
    public string? Reminder { get; init; }

    /// <summary>How often the handler has failed, since the message was last resent.</summary>
    public int Attempts { get; init; }

    /// <summary>When the first attempt failed.</summary>
    public DateTimeOffset FailedSince { get; init; }

    /// <summary>When it is tried again; null if it is parked or refused, or is tried as soon as possible.</summary>
    public DateTimeOffset? NextAttempt { get; init; }

    /// <summary>The number of later messages of its sender that wait for it.</summary>
    public int Behind { get; init; }

    /// <summary>The first 100 commands that its handler has awaited, each with its receiver and its outcome.</summary>
    public IReadOnlyList<string> Steps { get; init; } = [];

    internal static FailedMessage Of(FailedInGroup failed)
    {
        var (message, call) = (failed.Message, Call.Parser.ParseFrom(failed.Message.Call));
        var (kind, name) = ActorKey.Parse(failed.Key);
        var id = new Guid(message.Id.Span, bigEndian: true);
        var status = (FailedMessageStatus)message.Status;
        return new FailedMessage(kind, name, id, call.Type, call.Message.Memory, status, message.Error)
        {
            Sender = call.Sender.Length > 0 ? call.Sender : null,
            Reminder = Lanes.ReminderOf(message.Lane),
            Attempts = message.Failures,
            FailedSince = DateTimeOffset.FromUnixTimeMilliseconds(message.Since),
            NextAttempt = message.Due > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(message.Due) : null,
            Behind = failed.Behind,
            Steps = message.Steps,
        };
    }
}

#pragma warning disable CA1008 // The values are those of the log, where 0 is a message that has not failed.
/// <summary>What happens next to a failed message.</summary>
public enum FailedMessageStatus
#pragma warning restore CA1008
{
    /// <summary>It is tried again after a pause, by the <see cref="RetryPolicy"/> of its receiver.</summary>
    Retrying = InboxStatus.Retrying,

    /// <summary>It waits for a build that has its handler, and can read it and the receiver's state.</summary>
    Waiting = InboxStatus.Waiting,

    /// <summary>Its last attempt has failed. It stays until an operator resends or discards it.</summary>
    Parked = InboxStatus.Parked,

    /// <summary>
    /// Its handler or a filter has refused it, and it has no <c>ifRefused</c>. It stays until an operator resends or discards it,
    /// and holds up no other message.
    /// </summary>
    Refused = InboxStatus.Refused,
}

/// <summary>Which failed messages to list, resend or discard.</summary>
public sealed record FailedMessageFilter
{
    /// <summary>The kind of the receivers; null for all.</summary>
    public string? Kind { get; init; }

    /// <summary>The name of the receiver, which needs a <see cref="Kind"/>; null for all.</summary>
    public string? Name { get; init; }

    /// <summary>The status; null for all.</summary>
    public FailedMessageStatus? Status { get; init; }
}

/// <summary>A page of a list of failed messages.</summary>
/// <param name="Messages">The messages, ordered by their receivers.</param>
/// <param name="Next">Pass it as <c>after</c> to get the next page; null if this is the last one.</param>
public sealed record FailedMessagePage(IReadOnlyList<FailedMessage> Messages, string? Next)
{
    /// <summary>The groups that this page lacks. Empty without <see cref="ActorInspector.WithPartialLists"/>.</summary>
    public IReadOnlyList<string> SilentGroups { get; init; } = [];
}

/// <summary>The result of resending or discarding many failed messages.</summary>
/// <param name="Count">The number of messages that were resent or discarded.</param>
/// <param name="Next">If the limit was reached, pass it as <c>after</c> to go on; null if no message is left.</param>
public sealed record ResolvedMessages(int Count, string? Next);

/// <summary>The numbers of messages that actors have accepted and could not handle yet.</summary>
/// <param name="Retrying">See <see cref="FailedMessageStatus.Retrying"/>.</param>
/// <param name="Waiting">See <see cref="FailedMessageStatus.Waiting"/>.</param>
/// <param name="Parked">See <see cref="FailedMessageStatus.Parked"/>.</param>
/// <param name="Behind">The messages that wait for one of those, because it is an earlier one of their sender.</param>
public sealed record FailedMessageCounts(long Retrying, long Waiting, long Parked, long Behind)
{
    /// <summary>See <see cref="FailedMessageStatus.Refused"/>.</summary>
    public long Refused { get; init; }

    internal static FailedMessageCounts Of(InboxCounts[] groups) => new(
        groups.Sum(one => one.Retrying),
        groups.Sum(one => one.Waiting),
        groups.Sum(one => one.Parked),
        groups.Sum(one => one.Queued))
    {
        Refused = groups.Sum(one => one.Refused),
    };
}
