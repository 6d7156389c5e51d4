using Google.Protobuf;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Reminders;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Activations.Subscriptions;

/// <summary>
/// The actors that subscribe to an actor. The publisher keeps each as a reminder that an event fires instead of a date, so
/// subscriptions are committed, backed up and moved with it. Events travel as its messages.
/// </summary>
internal static class Subscribers
{
    /// <summary>Returns the step that begins or ends the subscription of a job's sender; null if it changes nothing.</summary>
    /// <exception cref="ActorFailedException">This build, or a member of the group, can't keep it.</exception>
    public static ActorStep? StepOf(HandlerJob job, ChangeSubscription change)
    {
        var (catalog, key) = (job.Catalog, ActorKey.Of(job.Sender!.Kind, job.Sender.Name));
        if (change is { IsOn: false, Event: "" }) return SubscriptionEnds.StepOf(job, key, change.Id);
        var kind = catalog.Find(job.Sender.Kind);
        var full = MessageNameOf(change);
        var handler = kind?.Find(full, full);
        var own = (job.Before?.Reminders ?? []).Select(one => one.Dated).Where(one => one?.Subscriber == key);

        // The class of the events may have moved since the subscription began.
        var present = own.FirstOrDefault(one => handler is not null && kind!.Find(one!.Type, one.FullType) == handler);
        var name = present?.Name ?? $"{change.Event} for {key}";
        if (!change.IsOn) return new ActorStep { CancelReminder = name };
        RequireRelease(job);
        if (handler is null) throw NoHandler(key, change);
        var message = new Call { Type = handler.Name, FullType = full, ShapeId = catalog.Shapes.Of(kind!, handler).Id };
        var step = DatedReminders.Set(name, DateTimeOffset.MaxValue, period: default, message);
        (step.RemindAt.Subscriber, step.RemindAt.Subscription) = (key, change.Id);
        step.RemindAt.HasEvents = present is { HasEvents: true } && present.Subscription == change.Id;
        return step;
    }

    /// <summary>Returns the full name of the message that brings the events of a subscription.</summary>
    public static string MessageNameOf(ChangeSubscription change) =>
        $"{nameof(IActorSubscriber<>.OnEventAsync)}<{change.Event}>";

    public static Exception NoHandler(string subscriber, ChangeSubscription change) =>
        Outcomes.Unreadable($"In this build, {subscriber} does not subscribe to {change.Event}.").ToException();

    public static bool Has(HandlerJob job, long id) =>
        (job.Before?.Reminders ?? []).Any(one => one.Dated is { Subscriber.Length: > 0 } dated && dated.Subscription == id);

    /// <exception cref="ActorFailedException">A member of the group can't keep a subscription.</exception>
    public static void RequireRelease(HandlerJob job)
    {
        if (!job.RecordsShapes) throw Outcomes.Unreadable(ActorContext.NotYet("A subscription").Message).ToException();
    }

    /// <summary>
    /// Lets only the first event of a subscription create its subscriber. A failover may have interrupted the handler that
    /// subscribed, so that event can find no actor yet; a later one that finds none follows a deletion.
    /// </summary>
    /// <param name="message">An event for a subscriber.</param>
    /// <param name="change">The publisher's change, which notes the first event.</param>
    public static ActorEffect MarkUnlessFirst(SubscribedEvent message, ActorChange change)
    {
        var (subscription, effect) = message;
        effect.Call.IfExists = subscription.HasEvents || change.Steps.Any(step => step.RemindAt?.Name == subscription.Name);
        if (!effect.Call.IfExists) change.Steps.Add(new ActorStep { RemindAt = new(subscription) { HasEvents = true } });
        return effect;
    }

    /// <summary>
    /// Returns the messages that bring an event to its subscribers. It needs no handler of theirs: a build that lacks one must
    /// not lose the event, which then waits in the subscriber's inbox. This runs the program's codec.
    /// </summary>
    public static List<SubscribedEvent>? MessagesOf(HandlerJob job, object value)
    {
        List<SubscribedEvent>? messages = null;
        Dictionary<(string Kind, string Type, EventWrapper Wrapper), Call>? written = null;
        foreach (var reminder in job.Before?.Reminders ?? [])
        {
            if (reminder.Dated is not { Subscriber.Length: > 0 } subscription) continue;
            var (kind, name) = ActorKey.Parse(subscription.Subscriber);
            if (WrapperOf(job, kind, subscription.Type, subscription.FullType, value.GetType()) is not { } wrapper) continue;
            if (!(written ??= []).TryGetValue((kind, subscription.Type, wrapper), out var call))
                written[(kind, subscription.Type, wrapper)] = call = CallOf(job, kind, subscription.Type, wrapper, value);
            (messages ??= []).Add(new SubscribedEvent(subscription, new ActorEffect { Call = new Call(call) { Name = name } }));
        }

        return messages;
    }

    /// <summary>Returns what writes an event for a subscription; null if that is to other events.</summary>
    /// <param name="job">The publisher's job.</param>
    /// <param name="kind">The subscriber's kind.</param>
    /// <param name="type">The name of its handler.</param>
    /// <param name="full">The full name of that handler's message.</param>
    /// <param name="value">The class of the event.</param>
    /// <exception cref="ActorFailedException">The program does not say whether it is.</exception>
    public static EventWrapper? WrapperOf(HandlerJob job, string kind, string type, string full, Type value)
    {
        // A class may have moved since the subscription began, so its local name counts if no full one fits.
        var (all, own) = (EventWrapper.AllOf(value), full.Replace(StoredName.Global, "", StringComparison.Ordinal));
        var wrapper = Array.Find(all, one => StoredName.Of(one.Message).Full == own)
            ?? Array.Find(all, one => StoredName.Of(one.Message).Local == StoredName.LocalOf(full) && one.HasNoNamesake);
        if (wrapper is null) RequireUnrelated(job, kind, type, full, value);
        return wrapper;
    }

    /// <summary>Returns the message with an event for actors of a kind, without a name. This runs the program's codec.</summary>
    public static Call CallOf(HandlerJob job, string kind, string type, EventWrapper wrapper, object value)
    {
        var (catalog, keeping) = (job.Catalog, wrapper.For(job.Catalog.Codec, value.GetType()));
        return new Call
        {
            Kind = kind,
            Type = type,
            FullType = StoredName.Of(keeping.Message).Full,
            Message = UnsafeByteOperations.UnsafeWrap(keeping.Write(catalog.Codec, value)),
            ShapeId = catalog.Shapes.Of(ShapeRole.Message, kind, keeping.Message).Id,
            Version = job.Version,
        };
    }

    /// <summary>
    /// If the class of a subscription is gone, and its subscriber handles the published one, that may be its new name. The event
    /// can then be neither sent nor left out.
    /// </summary>
    private static void RequireUnrelated(HandlerJob job, string subscriber, string type, string full, Type value)
    {
        var own = job.Catalog.Find(subscriber);
        if (own?.Find(type, full) is not null) return;
        var kind = (own is null ? job.Scheduler.Shapes.HeldKinds.Keys : [own])
            .FirstOrDefault(one => EventWrapper.AllOf(value).Any(wrapper => one.Handles(wrapper.Message)));
        if (kind is not null && EventWrapper.EventIn(full) is { } former
            && !ProgramTypes.WithLocalName(StoredName.LocalOf(former), value.Assembly, job.Kind.Actor.Assembly).Any()
            && kind.WhyItLacksEvent(former) is { } why)
            throw Outcomes.Unreadable($"{job.Call.Kind} can't publish {value.Name}; its state is unchanged. {why}").ToException();
    }
}

/// <summary>An event for one subscriber.</summary>
/// <param name="Subscription">The subscription, as it was before the publisher's handler.</param>
/// <param name="Effect">The message.</param>
internal sealed record SubscribedEvent(DatedReminder Subscription, ActorEffect Effect);
