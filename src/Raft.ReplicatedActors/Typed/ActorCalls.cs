namespace Raft.ReplicatedActors.Typed;

/// <summary>
/// Lets a handler have a method called later. Each function calls one method that is not read-only, as in
/// <c>cart =&gt; cart.Expire()</c>. The function runs at once, and only the method's name and the arguments are stored.
/// </summary>
public static class ActorCalls
{
    /// <summary>Calls a method of this actor after some time, like <see cref="ActorContext.Remind"/>.</summary>
    /// <typeparam name="TActor">An interface of this actor.</typeparam>
    /// <param name="context">The handler's context.</param>
    /// <param name="reminder">The reminder's name.</param>
    /// <param name="delay">How long to wait.</param>
    /// <param name="call">Calls the method.</param>
    public static void Remind<TActor>(this ActorContext context, string reminder, TimeSpan delay, Action<TActor> call)
        where TActor : IActor => context.Remind(reminder, delay, CommandOf(call));

    /// <summary>Calls a method of this actor at a date, like <see cref="ActorContext.RemindAt"/>.</summary>
    /// <typeparam name="TActor">An interface of this actor.</typeparam>
    /// <param name="context">The handler's context.</param>
    /// <param name="reminder">The reminder's name.</param>
    /// <param name="date">When it is due.</param>
    /// <param name="call">Calls the method.</param>
    public static void RemindAt<TActor>(this ActorContext context, string reminder, DateTimeOffset date, Action<TActor> call)
        where TActor : IActor => context.RemindAt(reminder, date, CommandOf(call));

    /// <summary>Calls a method of this actor after each period, like <see cref="ActorContext.RemindEvery"/>.</summary>
    /// <typeparam name="TActor">An interface of this actor.</typeparam>
    /// <param name="context">The handler's context.</param>
    /// <param name="reminder">The reminder's name.</param>
    /// <param name="period">The time between its dates.</param>
    /// <param name="call">Calls the method.</param>
    public static void RemindEvery<TActor>(this ActorContext context, string reminder, TimeSpan period, Action<TActor> call)
        where TActor : IActor => context.RemindEvery(reminder, period, CommandOf(call));

    /// <summary>
    /// Calls a method of this actor again and again, like <see cref="ActorContext.StartTimer(string, TimeSpan, ICommand)"/>.
    /// </summary>
    /// <typeparam name="TActor">An interface of this actor.</typeparam>
    /// <param name="context">The handler's context.</param>
    /// <param name="timer">The timer's name.</param>
    /// <param name="period">The pause before each tick.</param>
    /// <param name="call">Calls the method.</param>
    public static void StartTimer<TActor>(this ActorContext context, string timer, TimeSpan period, Action<TActor> call)
        where TActor : IActor => context.StartTimer(timer, period, CommandOf(call));

    /// <summary>Calls a method of this actor again and again, and the first time after another pause.</summary>
    /// <typeparam name="TActor">An interface of this actor.</typeparam>
    /// <param name="context">The handler's context.</param>
    /// <param name="timer">The timer's name.</param>
    /// <param name="dueTime">The pause before the first tick.</param>
    /// <param name="period">The pause before each further tick.</param>
    /// <param name="call">Calls the method.</param>
    public static void StartTimer<TActor>(
        this ActorContext context, string timer, TimeSpan dueTime, TimeSpan period, Action<TActor> call)
        where TActor : IActor => context.StartTimer(timer, dueTime, period, CommandOf(call));

    /// <summary>Calls any method of another actor by a durable message, like <see cref="ActorContext.Tell"/>.</summary>
    /// <typeparam name="TActor">The interface of the other actor.</typeparam>
    /// <param name="context">The handler's context.</param>
    /// <param name="to">A reference to the other actor.</param>
    /// <param name="call">Calls the method. Its result is dropped.</param>
    /// <param name="ifRefused">What this actor gets if the other one refuses, from <see cref="CommandOf"/>.</param>
    public static void Tell<TActor>(this ActorContext context, TActor to, Action<TActor> call, ICommand? ifRefused = null)
        where TActor : IActor
    {
        var receiver = ActorReferences.ProxyOf(to);
        receiver.RequireNoKey();
        context.Add(new TellActor(receiver.Interface.Type, receiver.Name, CommandOf(call), ifRefused));
    }

    /// <summary>Returns a call as a command: for <c>ifRefused</c>, a simulation, or a test of a handler's actions.</summary>
    /// <typeparam name="TActor">The interface of the actor.</typeparam>
    /// <param name="call">Calls the method.</param>
    /// <exception cref="ActorDefinitionException">The function calls no method, several, or a read-only one.</exception>
    public static ICommand CommandOf<TActor>(Action<TActor> call)
        where TActor : IActor => MessageOf(call) as ICommand
        ?? throw new ActorDefinitionException("A [ReadOnly] method changes nothing, so it can't be called later.");

    /// <summary>
    /// Subscribes this actor, which implements <see cref="IActorSubscriber{TEvent}"/>, to another one. It gets each such event
    /// that the other one publishes from then on, through any restart, until it unsubscribes or one of the two is deleted.
    /// Subscribing again changes nothing.
    /// </summary>
    /// <remarks>This is an awaited command: it stays in effect if the handler throws afterwards.</remarks>
    /// <typeparam name="TEvent">The class of the events.</typeparam>
    /// <param name="context">The handler's context.</param>
    /// <param name="publisher">A reference to the other actor, which need not exist yet.</param>
    /// <exception cref="ActorDefinitionException">This actor does not implement the interface.</exception>
    public static Task SubscribeAsync<TEvent>(this ActorContext context, IActor publisher)
    {
        var proxy = ActorReferences.ProxyOf(publisher);
        if (context.Scope?.ActorClass is { } own && !own.IsAssignableTo(typeof(IActorSubscriber<TEvent>)))
            throw new ActorDefinitionException(
                $"{own.Name} must implement IActorSubscriber<{typeof(TEvent).Name}> to subscribe.");
        var note = ChangeOf<TEvent>(proxy, isOn: true);
        return context.Scope is { IsQuery: false } scope
            ? SubscribeAsync(context, proxy, note with { Id = scope.IdOf(note) })
            : SendAsync(context, proxy, new ChangeSubscription(note.Event, IsOn: true));
    }

    /// <summary>
    /// Ends a subscription. Events that were published before still arrive. It is not an error if there is none.
    /// </summary>
    /// <inheritdoc cref="SubscribeAsync" path="/*[not(self::summary or self::exception)]"/>
    public static async Task UnsubscribeAsync<TEvent>(this ActorContext context, IActor publisher)
    {
        var proxy = ActorReferences.ProxyOf(publisher);
        var change = ChangeOf<TEvent>(proxy, isOn: false);
        await SendAsync(context, proxy, new ChangeSubscription(change.Event, IsOn: false)).ConfigureAwait(true);
        if (context.Scope is not null) context.Add(change);
    }

    internal static object MessageOf<TActor>(Action<TActor> call) => ActorInterface.Of(typeof(TActor)).Refer().MessageOf(call);

    private static ChangePublishers ChangeOf<TEvent>(ActorProxy publisher, bool isOn) =>
        new(publisher.Interface.Type, publisher.Name, StoredName.Of(typeof(TEvent)).Full, isOn);

    /// <summary>
    /// Only the publisher knows whether a noted subscription still holds: the message that ends it may be on its way. The note
    /// comes first, because a call that fails may have taken effect.
    /// </summary>
    private static async Task SubscribeAsync(ActorContext context, ActorProxy publisher, ChangePublishers note)
    {
        var change = new ChangeSubscription(note.Event, IsOn: true, BitConverter.ToInt64(context.NewGuid().ToByteArray()) | 1)
        {
            Noted = note.Id,
        };
        context.Add(note = note with { Id = note.Id == 0 ? change.Id : note.Id });
        var made = await SendAsync(context, publisher, change).ConfigureAwait(true);
        if (made.Id != note.Id) context.Add(note with { Id = made.Id });
    }

    private static Task<ChangeSubscription> SendAsync(ActorContext context, ActorProxy publisher, ChangeSubscription change) =>
        publisher.With(new CallOptions { Context = context }).AskAsync(change, CancellationToken.None);
}

/// <summary>
/// The command by which an actor subscribes to another one, or either of them ends that. In a program with subscribers, all kinds
/// handle it, and answer with the change that they have made.
/// </summary>
/// <param name="Event">The full name of the events' type; empty to end the subscription with an id.</param>
/// <param name="IsOn">False to end the subscription.</param>
/// <param name="Id">The id of the subscription.</param>
[StoredName(Name)]
internal sealed record ChangeSubscription(string Event, bool IsOn, long Id = 0) : ICommand<ChangeSubscription>
{
    public const string Name = "$Subscribe";

    /// <summary>The id of a subscription that the sender has noted, which continues if the receiver has it too; else 0.</summary>
    public long Noted { get; init; }
}
