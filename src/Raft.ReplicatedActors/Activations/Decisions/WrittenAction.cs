using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Subscriptions;
using Raft.ReplicatedActors.Broadcasts;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Activations.Decisions;

/// <summary>An action whose messages are serialized at the call, so that the handler may go on to change them.</summary>
internal sealed class WrittenAction : RecordedAction
{
    /// <summary>Runs the program's codec, which may throw anything.</summary>
    /// <exception cref="ActorDefinitionException">The receiver does not handle the message, or it is too large.</exception>
    /// <exception cref="ActorRefusedException">The receiver's name has no affinity key, or the outbox has no room.</exception>
    public WrittenAction(HandlerJob job, ActorAction action)
        : base(action)
    {
        (var catalog, IsOfActivation) = (job.Catalog, job.IsActivating);
        Call Own(ICommand message) => job.Kind.CallOf(catalog.Codec, job.Call.Name, message, isQualified: true);
        switch (action)
        {
            case SetReminderAt at: Command = Own(at.Message); break;
            case SetReminderEvery every: Command = Own(every.Message); break;
            case StartTimer { Message: TimerMethod tick }:
                TimerHandler = OwnHandler.Calling(job.Kind, tick.Method);
                Command = new Call { Kind = job.Call.Kind, Name = job.Call.Name, Type = TimerHandler.Name };
                break;
            case StartTimer start: Command = Own(start.Message); break;
            case SendBroadcast { MessageType: var type } send:
                Broadcast = MessageType.Of(catalog.Codec, type).Write(BroadcastKey.Of(type, send.Name), send.Message);
                break;
            case PublishEvent { Event: var value }:
                Event = EventType.Of(value.GetType()).Write(catalog.Codec, value, job.Kind.Actor);
                EventLimits.RequireSize(Event.Type, Event.Payload.Length);
                ToSubscribers = Subscribers.MessagesOf(job, value);
                break;
            case ChangeSubscribers { Change: ChangeSubscription change }: Subscription = Subscribers.StepOf(job, change); break;
            case ChangePublishers change: Subscription = Publishers.StepOf(job, change); break;
            case PassEvent pass:
                // The limit of a lane would let one subscriber stop all others.
                (Effect, ShapeId) = ((ActorEffect?)pass.Effect, pass.Shape);
                ((ActorJob)job).Sequencer.Outbox.Require(job.Key, message: null);
                return;
            default: Effect = new ActionEffects(catalog, catalog.Codec, job.Call, job.Version).Of(action); break;
        }

        if (job.RecordsShapes) ShapeId = AddShape(catalog.Shapes);
        if (Command is not null && job.RecordsShapes) AddRequest(job, Command, isLater: true);
        if (Effect is not null) Accept(job, Effect);
        foreach (var message in ToSubscribers ?? []) Accept(job, message.Effect);
    }

    /// <summary>Whether <c>OnActivateAsync</c> has asked for it.</summary>
    public bool IsOfActivation { get; }

    /// <summary>What goes into the outbox: a message to an actor, a reminder with a delay, or an emitted effect.</summary>
    public ActorEffect? Effect { get; }

    /// <summary>The command of a timer, or of a reminder with a date.</summary>
    public Call? Command { get; }

    public BroadcastMessage? Broadcast { get; }

    /// <inheritdoc cref="ActivationTimer.Handler"/>
    public MessageHandler? TimerHandler { get; }

    public PublishedEvent? Event { get; }

    /// <summary>The messages that bring the event to other actors; null for none.</summary>
    public List<SubscribedEvent>? ToSubscribers { get; }

    /// <summary>The beginning or the end of a subscription, in its publisher or its subscriber.</summary>
    public ActorStep? Subscription { get; }

    /// <summary>The id of the shape of its message, event or effect; 0 if it has none.</summary>
    public ulong ShapeId { get; }

    private static void Accept(HandlerJob job, ActorEffect effect)
    {
        if (effect.Call is { } call) AddRequest(job, call, isLater: call.Reminder.Length > 0);

        // The filters of a repeated command may run as a query, and their messages are never sent.
        (job as ActorJob)?.Sequencer.Outbox.Require(job.Key, effect.Call);
    }

    /// <summary>A reminder only links to its origin: one that sets itself again would make a trace without an end.</summary>
    private static void AddRequest(HandlerJob job, Call call, bool isLater)
    {
        call.InRequest().IfRefused?.InRequest();
        if (isLater && job.Span is { } span) call.Link = Spans.ParentOf(span).Value;
    }

    private ulong AddShape(ProgramShapes shapes) => Action switch
    {
        PublishEvent { Event: var value } => Event!.Shape = shapes.Of(ShapeRole.Event, "", value.GetType()).Id,
        IEmitEffect emit => Effect!.Shape = shapes.Of(ShapeRole.Effect, "", emit.Type).Id,
        StartTimer => 0,
        ChangeSubscribers => Subscription?.RemindAt?.Shape ?? 0,
        _ => (Command ?? Effect?.Call) is { } call ? shapes.AddId(call).ShapeId : 0,
    };
}
