using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors;

/// <summary>
/// Something that the handler of a command wants to happen: see <see cref="ActorContext.Actions"/>. Two actions with equal values
/// are equal.
/// </summary>
public abstract record ActorAction
{
    private protected ActorAction()
    {
    }
}

/// <summary>A command to another actor, from <see cref="ActorContext.Tell"/>.</summary>
/// <param name="Actor">The class of the other actor, or the interface by which it was called.</param>
/// <param name="Name">The name of the other actor.</param>
/// <param name="Message">The command.</param>
/// <param name="IfRefused">The command that comes back if the other actor refuses or fails; null for none.</param>
public sealed record TellActor(Type Actor, string Name, ICommand Message, ICommand? IfRefused = null) : ActorAction;

/// <summary>A reminder, from <see cref="ActorContext.Remind"/>.</summary>
/// <param name="Reminder">The reminder's name.</param>
/// <param name="Delay">How long to wait.</param>
/// <param name="Message">The command that the actor gets.</param>
public sealed record SetReminder(string Reminder, TimeSpan Delay, ICommand Message) : ActorAction;

/// <summary>A reminder with a date, from <see cref="ActorContext.RemindAt"/>.</summary>
/// <param name="Reminder">The reminder's name.</param>
/// <param name="Date">When it is due.</param>
/// <param name="Message">The command that the actor gets.</param>
public sealed record SetReminderAt(string Reminder, DateTimeOffset Date, ICommand Message) : ActorAction
{
    /// <summary>What the library stores in place of the date, for a reminder that is due for a new leader.</summary>
    internal long? Undated { get; init; }
}

/// <summary>A periodic reminder, from <see cref="ActorContext.RemindEvery"/>.</summary>
/// <param name="Reminder">The reminder's name.</param>
/// <param name="Period">The time between its dates.</param>
/// <param name="Message">The command that the actor gets.</param>
public sealed record SetReminderEvery(string Reminder, TimeSpan Period, ICommand Message) : ActorAction;

/// <summary>A timer, from <see cref="ActorContext.StartTimer(string, TimeSpan, ICommand)"/>.</summary>
/// <param name="Timer">The timer's name.</param>
/// <param name="Period">The pause before each tick.</param>
/// <param name="Message">The command that the actor gets.</param>
public sealed record StartTimer(string Timer, TimeSpan Period, ICommand Message) : ActorAction
{
    /// <summary>The pause before the first tick; null for the period.</summary>
    public TimeSpan? DueTime { get; init; }
}

/// <summary>The message of a timer that calls a method of its actor.</summary>
/// <param name="Method">The method.</param>
internal sealed record TimerMethod(System.Reflection.MethodInfo Method) : ICommand;

/// <summary>The end of a timer, from <see cref="ActorContext.StopTimer"/>.</summary>
/// <param name="Timer">The timer's name.</param>
public sealed record StopTimer(string Timer) : ActorAction;

/// <summary>The end of a reminder, from <see cref="ActorContext.CancelReminder"/>.</summary>
/// <param name="Reminder">The reminder's name.</param>
public sealed record CancelReminder(string Reminder) : ActorAction;

/// <summary>An effect outside the actors, from <see cref="ActorContext.Emit"/>.</summary>
/// <typeparam name="TEffect">The type of the effect.</typeparam>
/// <param name="Effect">The effect.</param>
public sealed record EmitEffect<TEffect>(TEffect Effect) : ActorAction, IEmitEffect
    where TEffect : notnull
{
    Type IEmitEffect.Type => typeof(TEffect);

    object IEmitEffect.Effect => Effect;

    ActorAction IEmitEffect.With(object effect) => new EmitEffect<TEffect>((TEffect)effect);

    ReadOnlyMemory<byte> IEmitEffect.Write(IRaftCodec codec) => codec.Write(Effect);
}

/// <summary>The end of the actor, from <see cref="ActorContext.Delete"/>.</summary>
public sealed record DeleteActor : ActorAction;

/// <summary>An event for subscribers, from <see cref="ActorContext.Publish"/>.</summary>
/// <param name="Event">The event.</param>
public sealed record PublishEvent(object Event) : ActorAction;

/// <summary>Changes who subscribes to the actor. Only the library's own handler does that.</summary>
/// <param name="Change">The command that asks for it.</param>
internal sealed record ChangeSubscribers(ICommand Change) : ActorAction;

/// <summary>Notes that the actor subscribes to another one, or no longer does.</summary>
/// <param name="Actor">The publisher's interface.</param>
/// <param name="Name">The publisher's name.</param>
/// <param name="Event">The full name of the events' type.</param>
/// <param name="IsOn">False if the subscription has ended.</param>
/// <param name="Id">The id of the subscription, which tells it from earlier ones between actors with the same names.</param>
internal sealed record ChangePublishers(Type Actor, string Name, string Event, bool IsOn, long Id = 0) : ActorAction;

/// <summary>A message of a topic, which is already written.</summary>
/// <param name="Effect">The <c>ActorEffect</c>; null if the message is sent later.</param>
/// <param name="Shape">The id of a shape that the group must record for it; 0 for none.</param>
internal sealed record PassEvent(object? Effect, ulong Shape = 0) : ActorAction;

/// <summary>An effect of any type.</summary>
internal interface IEmitEffect
{
    Type Type { get; }

    /// <summary>The names of the effect's type in the log.</summary>
    StoredName StoredName => StoredName.Of(Type);

    object Effect { get; }

    ActorAction With(object effect);

    ReadOnlyMemory<byte> Write(IRaftCodec codec);
}
