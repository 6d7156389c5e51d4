using Google.Protobuf;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// The actors that subscribe to an actor. The publisher keeps each as a reminder that an event fires instead of a date, so
/// subscriptions are committed, backed up and moved with it. Events travel as its messages.
/// </summary>
internal static class Subscribers
{
    /// <summary>Returns the step that begins or ends the subscription of the actor that awaits a job.</summary>
    /// <exception cref="ActorFailedException">This build, or a member of the group, can't keep it.</exception>
    public static ActorStep StepOf(HandlerJob job, ChangeSubscription change)
    {
        var (catalog, key) = (job.Scheduler.Catalog, job.Call.Chain[^1]);
        var kind = catalog.Find(ActorKey.Parse(key).Kind);
        var full = $"{nameof(IActorSubscriber<>.OnEventAsync)}<{change.Event}>";
        var handler = kind?.Find(full, full);

        // The class of the events may have moved since the subscription began.
        var present = job.Before?.Reminders?.Select(one => one.Dated).FirstOrDefault(one =>
            one?.Subscriber == key && handler is not null && kind!.Find(one.Type, one.FullType) == handler);
        var name = present?.Name ?? $"{change.Event} for {key}";
        if (!change.IsOn) return new ActorStep { CancelReminder = name };
        if (!job.RecordsShapes) throw Outcomes.Unreadable(ActorContext.NotYet("A subscription").Message).ToException();
        if (handler is null)
            throw Outcomes.Unreadable($"In this build, {key} does not subscribe to {change.Event}.").ToException();
        var message = new Call { Type = handler.Name, FullType = full, ShapeId = catalog.Shapes.Of(kind!, handler).Id };
        var step = DatedReminders.Set(name, DateTimeOffset.MaxValue, period: default, message);
        step.RemindAt.Subscriber = key;
        return step;
    }

    /// <summary>
    /// Returns the messages that bring an event to its subscribers. It needs no handler of theirs: a build that lacks one must
    /// not lose the event, which then waits in the subscriber's inbox. This runs the program's codec.
    /// </summary>
    public static List<ActorEffect>? MessagesOf(HandlerJob job, object value)
    {
        List<ActorEffect>? messages = null;
        Dictionary<Type, ByteString>? written = null;
        foreach (var reminder in job.Before?.Reminders ?? [])
        {
            if (reminder.Dated is not { Subscriber.Length: > 0 } subscription) continue;
            if (WrapperOf(value.GetType(), subscription.FullType) is not { } wrapper) continue;
            var (catalog, (kind, name)) = (job.Scheduler.Catalog, ActorKey.Parse(subscription.Subscriber));
            if (!(written ??= []).TryGetValue(wrapper.Message, out var bytes))
                written[wrapper.Message] = bytes = UnsafeByteOperations.UnsafeWrap(wrapper.Write(catalog.Codec, value));
            var call = new Call
            {
                Kind = kind,
                Name = name,
                Type = subscription.Type,
                FullType = StoredName.Of(wrapper.Message).Full,
                Message = bytes,
                ShapeId = catalog.Shapes.Of(ShapeRole.Message, kind, wrapper.Message).Id,
                Version = job.Version,
            };
            (messages ??= []).Add(new ActorEffect { Call = call });
        }

        return messages;
    }

    /// <summary>A class may have moved since the subscription began, so its local name counts if no full one fits.</summary>
    private static EventWrapper? WrapperOf(Type value, string message)
    {
        var all = EventWrapper.AllOf(value);
        return Array.Find(all, one => StoredName.Of(one.Message).Full == message)
            ?? Array.Find(all, one => StoredName.Of(one.Message).Local == StoredName.LocalOf(message) && one.HasNoNamesake);
    }
}
