using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors;

/// <summary>
/// What a handler knows of its message, and how an actor acts on others. What it sends leaves after the command is committed,
/// and not if the handler throws. The context of a query only reads.
/// </summary>
/// <remarks>
/// A message is serialized at the call, so later changes to it are not sent. Several tasks of a handler may send at the same
/// time. Once the handler has ended, a method that would make something happen throws <see cref="InvalidOperationException"/>.
/// </remarks>
/// <param name="name">The actor's name.</param>
/// <param name="command">The command's place in the log; null for a unit test of an actor.</param>
/// <param name="version">The version of the group.</param>
public sealed class ActorContext(string name, CommandContext? command = null, int version = 1)
{
    private readonly RecordedActions _actions = [];
    private readonly IActorClient? _actors;
    private readonly DateTimeOffset? _utcNow;
    private readonly CancellationToken _cancellationToken;
    private readonly bool _exists;
    private CommandContext? _command = command;

    /// <summary>The actor's name.</summary>
    public string Name => name;

    /// <summary>
    /// Whether a command has changed the actor before this message, and it has not been deleted since. A unit test can set it.
    /// </summary>
    public bool Exists
    {
        get => Scope?.Exists ?? (IsReplayed ? throw NotYet(nameof(Exists)) : _exists);
        init => _exists = value;
    }

    /// <summary>The kind and the name of the actor that has sent or awaits the message; null for any other sender.</summary>
    public ActorAddress? Sender
    {
        get => field ?? Scope?.Sender;
        init;
    }

    /// <summary>
    /// The version of the group. Behaviour that differs from version to version depends on it, so that all nodes change at the
    /// same command: <see cref="IActorClient.RaiseVersionAsync"/>.
    /// </summary>
    public int Version => version;

    /// <inheritdoc cref="CommandContext.Time"/>
    public TimeSpan Time => Command.Time;

    /// <summary>
    /// The date at which the handler started, by the service's <see cref="TimeProvider"/> or else the clock of its process; once
    /// it has awaited a command, that of its first run. It never goes back from one command to the next, except in such a retry,
    /// or if a clock was wrong by more than an hour. A unit test can set it.
    /// </summary>
    public DateTimeOffset UtcNow
    {
        get => _utcNow ?? Scope?.UtcNow ?? (IsReplayed ? throw NotYet(nameof(UtcNow)) : DateTimeOffset.UnixEpoch + Time);
        init => _utcNow = value;
    }

    /// <summary>
    /// Is cancelled when the handler exceeds its time limit, or its node stops leading. Nothing that the handler does to the
    /// actor after that has an effect. A unit test can set it.
    /// </summary>
    public CancellationToken CancellationToken
    {
        get => Scope?.CancellationToken ?? _cancellationToken;
        init => _cancellationToken = value;
    }

    /// <summary>Sends the calls of <see cref="Get"/>. A unit test sets it to a fake.</summary>
    /// <exception cref="ActorDefinitionException">The handler is not asynchronous, or a unit test has not set it.</exception>
    public IActorClient Actors
    {
        get => _actors ?? Scope?.Actors ?? throw (IsReplayed
            ? NotYet("A call of another actor")
            : new ActorDefinitionException("This context has no other actors: set its Actors to a fake IActorClient."));
        init => _actors = value;
    }

    /// <summary>Random numbers that repeat as <see cref="NewGuid"/> does. Never use them for secrets.</summary>
    public Random Random => Draw().Random;

    /// <summary>
    /// Returns a new id (RFC 9562, version 8), which is not secret: the caller can compute it. It repeats in a simulation,
    /// and when a handler that awaits runs again for the same command.
    /// </summary>
    public Guid NewGuid()
    {
        var source = Draw();
        lock (source) return source.NewGuid();
    }

    /// <summary>
    /// Gets a value from outside the actors, such as a price or an exchange rate. The value is stored with the next command
    /// that the handler awaits, and from then on each run of the handler gets it without calling the function.
    /// </summary>
    /// <remarks>The function can't use the state, call actors or send anything. If it throws, nothing is stored.</remarks>
    /// <typeparam name="T">The type of the value, which is serialized like a result.</typeparam>
    /// <param name="name">Names the value in each run. A run can use a name again only after an exception.</param>
    /// <param name="function">Gets the value.</param>
    public Task<T> Once<T>(string name, Func<Task<T>> function)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(function);
        return Scope?.OnceAsync(name, function) ?? function();
    }

    /// <inheritdoc cref="Once{T}(string, Func{Task{T}})"/>
    public Task<T> Once<T>(string name, Func<T> function)
    {
        ArgumentNullException.ThrowIfNull(function);
        if (typeof(T) is { Namespace: "System.Threading.Tasks", Name: "ValueTask" or "ValueTask`1" })
            throw new ActorDefinitionException("The function of Context.Once returns a ValueTask: write async () => await ….");
        return Once(name, () => Task.FromResult(function()));
    }

    /// <summary>Does something outside the actors that later runs skip, as for a value.</summary>
    /// <param name="name">Names the work in each run. A run can use a name again only after an exception.</param>
    /// <param name="function">Does it.</param>
    public Task Once(string name, Func<Task> function)
    {
        ArgumentNullException.ThrowIfNull(function);
        return Once(name, async () =>
        {
            await function().ConfigureAwait(true);
            return true;
        });
    }

    /// <summary>
    /// Returns another actor, whose answers an asynchronous handler can await. A command takes effect there once, even if this
    /// handler runs again on a new leader, and it stays in effect if this handler throws afterwards, except in a
    /// <see cref="TransactionAttribute">transaction</see>. A command to an actor that is waiting for this one is refused.
    /// </summary>
    /// <typeparam name="TActor">The class of the other actor.</typeparam>
    /// <param name="name">The name of the other actor.</param>
    /// <exception cref="ActorRefusedException">The name is empty or too long.</exception>
    public ActorHandle<TActor> Get<TActor>(string name)
        where TActor : ReplicatedActor =>
        ActorName.ProblemOf(name) is { } problem ? throw new ActorRefusedException(problem) : new(Actors, name);

    /// <summary>
    /// What the handler wants to happen, in order. Unit tests compare it with what they expect, for example <c>new
    /// TellActor(typeof(Account), "bob", new Deposit(5))</c>. In a unit test, a message that was changed after the call
    /// appears as it was at the call, if JSON can copy it.
    /// </summary>
    public IReadOnlyList<ActorAction> Actions => _actions;

    /// <summary>
    /// Sends a command to another actor, where it takes effect once, after the earlier ones from this actor. There is no
    /// transaction over two actors: this actor's new state is visible before the other one has the command.
    /// </summary>
    /// <typeparam name="TActor">The class of the other actor.</typeparam>
    /// <param name="to">The name of the other actor.</param>
    /// <param name="message">The command.</param>
    /// <param name="ifRefused">
    /// A command that comes back to this actor if the other one refuses the message, or an operator or its
    /// <see cref="RetryPolicy"/> ends it; for example to give back what was taken. Without it, a refused message is kept.
    /// </param>
    /// <exception cref="ActorRefusedException">The name is empty or too long, or too many messages are undelivered.</exception>
    /// <exception cref="ActorDefinitionException">The message is too large for the log, and could not come back.</exception>
    public void Tell<TActor>(string to, ICommand message, ICommand? ifRefused = null)
        where TActor : ReplicatedActor
    {
        if (ActorName.ProblemOf(to) is { } problem) throw new ActorRefusedException(problem);
        Add(new TellActor(typeof(TActor), to, message, ifRefused));
    }

    /// <summary>
    /// Sends a command to this actor after some time, even if all nodes were restarted meanwhile. A reminder with the same name
    /// replaces the previous one.
    /// </summary>
    /// <param name="reminder">The reminder's name.</param>
    /// <param name="delay">
    /// How long to wait, in log time: while the group has no leader, time stands still. If it is negative, the command fails.
    /// </param>
    /// <param name="message">The command.</param>
    public void Remind(string reminder, TimeSpan delay, ICommand message) =>
        Add(new SetReminder(reminder, delay, message));

    /// <summary>
    /// Sends a command to this actor at a date, once. If the group has no leader then, or the date has passed, it comes as soon
    /// as possible. It replaces a reminder of any kind with the same name.
    /// </summary>
    /// <param name="reminder">The reminder's name.</param>
    /// <param name="date">When it is due, by the leader's clock.</param>
    /// <param name="message">The command.</param>
    public void RemindAt(string reminder, DateTimeOffset date, ICommand message)
    {
        ArgumentException.ThrowIfNullOrEmpty(reminder);
        Add(new SetReminderAt(reminder, date, message));
    }

    /// <summary>
    /// Sends a command to this actor after each period, until the reminder is cancelled or replaced; also if its handler fails.
    /// After an outage it comes once for all the dates that have passed, and then keeps its rhythm.
    /// </summary>
    /// <param name="reminder">The reminder's name.</param>
    /// <param name="period">The time from <see cref="UtcNow"/> to the first date, and between all others: at least 1 s.</param>
    /// <param name="message">The command.</param>
    public void RemindEvery(string reminder, TimeSpan period, ICommand message)
    {
        ArgumentException.ThrowIfNullOrEmpty(reminder);
        if (period < TimeSpan.FromSeconds(1))
            throw new ActorDefinitionException($"The reminder {reminder} needs a period of at least 1 second; or use a timer.");
        Add(new SetReminderEvery(reminder, period, message));
    }

    /// <summary>
    /// Sends a command to this actor again and again, also after a handler has failed: until the leader changes, or the actor is
    /// evicted or deleted. The timer is not stored, and a tick that changes nothing writes nothing to the log. Ticks keep the
    /// actor from being idle. A timer with the same name is replaced; an actor can have 100.
    /// </summary>
    /// <param name="timer">The timer's name.</param>
    /// <param name="period">The pause before each tick, from 1 millisecond to 10 minutes.</param>
    /// <param name="message">The command.</param>
    public void StartTimer(string timer, TimeSpan period, ICommand message) => Start(new StartTimer(timer, period, message));

    /// <summary>Starts a timer whose first tick comes after another pause than the others.</summary>
    /// <param name="timer">The timer's name.</param>
    /// <param name="dueTime">The pause before the first tick, from zero to 10 minutes.</param>
    /// <param name="period">The pause before each further tick, from 1 millisecond to 10 minutes; infinite for none.</param>
    /// <param name="message">The command.</param>
    public void StartTimer(string timer, TimeSpan dueTime, TimeSpan period, ICommand message) =>
        Start(new StartTimer(timer, period, message) { DueTime = dueTime });

    /// <summary>Starts a timer that runs a method of this actor as a command. The method may be private.</summary>
    /// <param name="timer">The timer's name.</param>
    /// <param name="dueTime">The pause before the first tick, from zero to 10 minutes.</param>
    /// <param name="period">The pause before each further tick, from 1 millisecond to 10 minutes; infinite for none.</param>
    /// <param name="tick">The method, or a lambda that uses the actor's members and no local variable.</param>
    /// <exception cref="ActorDefinitionException">It is neither.</exception>
    public void StartTimer(string timer, TimeSpan dueTime, TimeSpan period, Func<Task> tick) =>
        StartTimer(timer, dueTime, period, MethodOf(timer, tick));

    /// <inheritdoc cref="StartTimer(string, TimeSpan, TimeSpan, Func{Task})"/>
    public void StartTimer(string timer, TimeSpan dueTime, TimeSpan period, Func<CancellationToken, Task> tick) =>
        StartTimer(timer, dueTime, period, MethodOf(timer, tick));

    /// <summary>Stops a timer: no further tick is handled. It is not an error if there is none.</summary>
    /// <param name="timer">The timer's name.</param>
    public void StopTimer(string timer) => Add(new StopTimer(timer ?? throw new ArgumentNullException(nameof(timer))));

    /// <summary>Removes a reminder. It is not an error if there is none.</summary>
    /// <param name="reminder">The reminder's name.</param>
    public void CancelReminder(string reminder) => Add(new CancelReminder(reminder));

    /// <summary>
    /// Makes the leader do something outside the actors, such as sending an e-mail: what the service passed to
    /// <c>Deliver&lt;TEffect&gt;</c> in <c>WithReplicatedActors</c>.
    /// </summary>
    /// <typeparam name="TEffect">The type of the effect.</typeparam>
    /// <param name="effect">The effect.</param>
    public void Emit<TEffect>(TEffect effect)
        where TEffect : notnull => Add(new EmitEffect<TEffect>(effect));

    /// <summary>
    /// Publishes an event to those who watch this actor. It is committed together with the state, or not at all. The actor keeps
    /// its newest events, also after <see cref="Delete"/>, so that subscribers can resume.
    /// </summary>
    /// <param name="value">The event, of at most 128 KiB. Subscribers choose it by its class or a base type.</param>
    public void Publish(object value) => Add(new PublishEvent(value ?? throw new ArgumentNullException(nameof(value))));

    /// <inheritdoc cref="IActorClient.GetBroadcast" path="/*[not(self::exception)]"/>
    /// <exception cref="ActorRefusedException">The name is not such a text.</exception>
    public BroadcastSender<TMessage> GetBroadcast<TMessage>(string name)
        where TMessage : notnull => new(this, name);

    /// <summary>
    /// Removes the actor with its state and its reminders after this command. The next command finds a new actor. This one
    /// fails if it goes on to change the state, or to start a reminder, a timer or a subscription.
    /// </summary>
    public void Delete() => Add(new DeleteActor());

    internal RecordedActions Recorded => _actions;

    /// <summary>The handler that is running; null in a unit test, and before the version upgrade.</summary>
    internal IHandlerScope? Scope { get; init; }

    /// <summary>Whether every node runs the handler, as before the version upgrade.</summary>
    internal bool IsReplayed { get; init; }

    private CommandContext Command => _command
        ?? LazyInitializer.EnsureInitialized(ref _command, () => Scope?.NewCommandContext() ?? new(new LogIndex(1)));

    /// <summary>The exception for what works only when the leader alone runs the handlers.</summary>
    internal static ActorDefinitionException NotYet(string what) =>
        new($"{what} is available only when all members of the group run this release of Raft.ReplicatedActors.");

    /// <summary>The exception for what a deletion would drop.</summary>
    internal static ActorDefinitionException ChangedAfterDeletion(string what) => new(
        $"{what} after Context.Delete(), which would be lost: to start the actor over, assign a new state and don't delete it.");

    /// <summary>Returns the actions for the decision. Any later one is refused.</summary>
    internal IReadOnlyList<RecordedAction> Close() => _actions.Close();

    /// <summary>
    /// Before the version upgrade, messages are written when the handler has returned, as nodes of release 0.2 do it.
    /// </summary>
    /// <exception cref="ActorDefinitionException">The context is that of a query.</exception>
    /// <exception cref="InvalidOperationException">The handler has ended.</exception>
    internal void Add(ActorAction action, bool isOneWayCall = false)
    {
        OnceScope.Refuse(Scope, "sends or starts something");
        if (Scope is { IsQuery: true, IsActivating: true })
        {
            Scope.WantsTimers |= action is StartTimer;
            return;
        }

        if (Scope is { IsQuery: true })
            throw new ActorDefinitionException("The context of a query only reads: use a command to make something happen.");
        if (_actions.IsClosed || Scope is { IsEnded: true }) throw Ended();
        if (Scope is { IsDeleting: true } && action
            is SetReminder or SetReminderAt or SetReminderEvery or ReplicatedActors.StartTimer or ChangePublishers { IsOn: true })
            throw ChangedAfterDeletion($"{Scope.ActorClass.Name}.{Scope.Signature} starts a reminder, timer or subscription");
        if (action is DeleteActor) Scope?.OnDeleting();
        var recorded = Scope?.Record(action) ?? (IsReplayed ? new RecordedAction(action) : new UnitTestAction(action));
        recorded.IsOneWayCall = isOneWayCall;
        if (Scope is { IsEnded: true } || !_actions.TryAdd(recorded)) throw Ended();
    }

    private CommandContext Draw() => OnceScope.Of(Scope)?.Source ?? Command;

    /// <summary>A timer outlives the object that has started it, so it can call only what each object has.</summary>
    private TimerMethod MethodOf(string timer, Delegate tick) =>
        tick is { Target: ReplicatedActor actor, HasSingleTarget: true } && Scope?.ActorClass.IsInstanceOfType(actor) != false
            ? new TimerMethod(tick.Method)
            : throw new ActorDefinitionException(
                $"The timer {timer} needs a method of its actor, or a lambda that uses the actor's members and no local "
                + "variable: keep such values in the state. If another lambda of the handler uses one, pass a method.");

    private void Start(StartTimer timer)
    {
        ArgumentNullException.ThrowIfNull(timer.Timer, nameof(timer));
        if (timer.Period.TotalMilliseconds is < 1 or > 600_000
            && !(timer.Period == Timeout.InfiniteTimeSpan && timer.DueTime is not null))
            throw new ActorDefinitionException(
                $"The timer {timer.Timer} needs a period of 1 ms to 10 minutes; or use a reminder.");
        if (timer.DueTime?.TotalMilliseconds is < 0 or > 600_000)
            throw new ActorDefinitionException(
                $"The timer {timer.Timer} needs a due time of up to 10 minutes; or use a reminder.");
        Add(timer);
    }

    private InvalidOperationException Ended()
    {
        var why = $"The handler of the actor '{name}' has ended, so its context can't make anything happen: "
            + "await the task in it.";
        Scope?.ReportLate(why);
        return new InvalidOperationException(why);
    }
}

/// <summary>What a running handler gives to its context. Thread-safe.</summary>
internal interface IHandlerScope
{
    /// <summary>The calls of an asynchronous handler; null for another one.</summary>
    IActorClient? Calls { get; }

    bool IsQuery { get; }

    bool IsInTransaction { get; }

    /// <summary>Whether <c>OnActivateAsync</c> is running.</summary>
    bool IsActivating { get; }

    Type ActorClass { get; }

    /// <summary>The handler as the program has it, for errors.</summary>
    string Signature { get; }

    /// <inheritdoc cref="ActorContext.Exists"/>
    bool Exists { get; }

    /// <summary>Whether the handler has called <see cref="ActorContext.Delete"/>.</summary>
    bool IsDeleting { get; }

    /// <summary>Whether the activation for a query would have started a timer.</summary>
    bool WantsTimers { get; set; }

    /// <summary>Whether it has begun an <see cref="OnceScope"/>.</summary>
    bool UsesOnce { get; set; }

    /// <summary>Logs work outside the handlers of the group.</summary>
    Action<Exception> OnLateWork { get; }

    ActorAddress? Sender { get; }

    /// <summary>The handler's context, which is created at its first use.</summary>
    ActorContext Context { get; }

    /// <summary>Whether the handler has returned, has failed, or is abandoned.</summary>
    bool IsEnded { get; }

    DateTimeOffset UtcNow { get; }

    CancellationToken CancellationToken { get; }

    /// <exception cref="ActorDefinitionException">The handler is not asynchronous.</exception>
    IActorClient Actors { get; }

    /// <summary>The state must not change from here on.</summary>
    void OnDeleting();

    /// <summary>Logs, once, that work which the handler has left running was refused or has failed.</summary>
    void ReportLate(string why);

    /// <summary>Whether a client is one of this handler's actors, so that its calls are the handler's.</summary>
    bool Owns(IActorClient client);

    /// <summary>A call that counts as the handler's is made through a client that it owns.</summary>
    /// <param name="client">The client.</param>
    /// <param name="isMessage">Whether it is a one-way call.</param>
    /// <exception cref="ActorDefinitionException">It would be committed with the handler, and the client is injected.</exception>
    void OnCallThrough(IActorClient client, bool isMessage);

    /// <summary>The handler is about to do what a transaction can't isolate.</summary>
    /// <param name="what">That, for the error.</param>
    /// <param name="instead">What to do instead.</param>
    /// <exception cref="ActorDefinitionException">It runs in one.</exception>
    void RequireNoTransaction(string what, string instead);

    /// <inheritdoc cref="ActorContext.Once{T}(string, Func{Task{T}})"/>
    Task<T> OnceAsync<T>(string name, Func<Task<T>> function);

    /// <summary>Returns the log time, and sources of ids and random numbers that no other handler has.</summary>
    CommandContext NewCommandContext();

    /// <summary>Returns the id of a subscription that this actor has noted; 0 if there is none.</summary>
    long IdOf(ChangePublishers subscription);

    /// <summary>Whether another actor subscribes to this one under an id.</summary>
    bool HasSubscriber(long id);

    /// <summary>Serializes the messages of an action. This may throw anything.</summary>
    RecordedAction Record(ActorAction action);
}
