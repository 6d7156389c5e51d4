using System.Reflection;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>A class of actors: its name in the log, and its handlers.</summary>
internal sealed class ActorKind
{
    private readonly ActorFactory? _factory;
    private IReadOnlyDictionary<Type, MessageHandler> _byType;
    private HandlerNames _byName;
    private DerivedEvents? _derived;
    private volatile string? _misplaced;
    private bool _hasHadLargeState;
    private bool _isInClient;
    private ActorKind(Type actor)
    {
        var own = RunsInAttribute.Of(actor);
        _factory = actor.IsInterface ? null : new ActorFactory(own);
        (_byType, IsWorkflow) = (HandlerFinder.Find(own), own != actor);
        _byName = new HandlerNames(_byType.Values);
        (Actor, Name, Since) = (actor, StoredNameAttribute.Of(actor), SinceAttribute.Of(actor));
        TopicEvents = _byType.Keys.FirstOrDefault(type => type.IsAssignableTo(typeof(IPublishCall)))?.GenericTypeArguments[0];
        if (TopicEvents is not null) _derived = new DerivedEvents(actor, _byType.Values, []);
        if (_byType.Keys.Select(EventWrapper.EventOf).Append(TopicEvents).OfType<Type>().Select(Nullable.GetUnderlyingType)
            .FirstOrDefault(type => type is not null) is { } plain)
            throw new ActorDefinitionException(
                $"{actor.Name} would get no events of {plain.Name}?, because an event is never null: remove the question mark.");
    }

    /// <summary>The class; in a client, it may be an interface.</summary>
    public Type Actor { get; }

    /// <summary>Whether that is a workflow, whose handlers and state are the library's.</summary>
    public bool IsWorkflow { get; }

    /// <summary>The type of its events if it is a topic; otherwise null.</summary>
    public Type? TopicEvents { get; }

    /// <summary>For a topic: the kinds that subscribe by having its name, each from a version of the program on.</summary>
    public IReadOnlyList<(ActorKind Kind, int Since)> ImplicitSubscribers { get; set; } = [];

    /// <summary>Whether the source generator has found the class, and the program has not added it itself.</summary>
    public bool IsDiscovered { get; set; }

    /// <summary>The name in the keys of its actors. <see cref="KindNames"/> sets it, before there is a catalog.</summary>
    public string Name { get; set; }

    /// <summary>The name with which the class was added; null if it has the default.</summary>
    public string? GivenName { get; set; }

    /// <summary>Whether the program has chosen its name, which then does not change with the class.</summary>
    public bool HasStoredName => GivenName is not null || StoredName.IsGiven(Actor);

    public StoredName StoredName => StoredName.Of(Actor);

    /// <summary>The version of the program that introduced it.</summary>
    public int Since { get; }

    /// <summary>The types of what the log and the snapshots have of such actors.</summary>
    public IEnumerable<Type> StoredTypes => _byType.Values.Where(handler => !DerivedEvents.IsAlwaysDerived(handler))
        .SelectMany(handler => handler.Types).Append(Factory.StateType);

    public ActorFactory Factory => _factory ?? throw new InvalidOperationException($"A client can't create a {Name}.");

    /// <summary>Whether its queries go to the leader, because an activation may start timers there.</summary>
    public bool IsQueriedOnLeader => _factory?.Hooks.HasActivation != false;

    public IEnumerable<MessageHandler> Handlers => _byType.Values;

    /// <summary>Whether it can subscribe to other actors.</summary>
    public bool IsSubscriber => Array.Exists(
        Actor.GetInterfaces(), one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(IActorSubscriber<>));

    /// <summary>Whether it has the handler that begins and ends subscriptions.</summary>
    public bool TakesSubscribers => _byType.ContainsKey(typeof(ChangeSubscription));

    /// <summary>Returns the affinity key of a name; null if each actor has a place of its own.</summary>
    public Func<string, string>? AffinityKey { get; set; }

    public RetryPolicy Retry { get; set; } = new();

    /// <summary>The names of the projections that follow it.</summary>
    public List<string> Projections { get; } = [];

    /// <summary>Why this process must not use the kind: it has seen an actor that its affinity key would not find.</summary>
    public string? Misplaced
    {
        get => _misplaced;
        set => _misplaced = value;
    }

    /// <exception cref="ActorDefinitionException">The class can't be used.</exception>
    public static ActorKind Of(Type actor)
    {
        var kind = new ActorKind(actor);

        // A state that can't be created must be noticed now, not when the first command is in the log.
        if (!kind.Factory.NeedsServices) kind.Factory.Try(services: null);
        return kind;
    }

    /// <summary>The kind in a process that only sends messages, and may lack what the actor's constructor needs.</summary>
    /// <exception cref="ActorDefinitionException">The class can't be used.</exception>
    public static ActorKind ForClient(Type actor, string name) => new(actor) { Name = name, _isInClient = true };

    /// <summary>Returns a message to an actor of this kind, as it is in the log.</summary>
    /// <param name="codec">Writes the message.</param>
    /// <param name="name">The actor's name.</param>
    /// <param name="message">The message.</param>
    /// <param name="isQualified">Whether it gets its full name, so that a build with other handlers can tell what it is.</param>
    /// <exception cref="ActorDefinitionException">The actor does not handle such messages.</exception>
    public Call CallOf(IRaftCodec codec, string name, object message, bool isQualified = false)
    {
        var handler = HandlerOf(message.GetType());
        return message is IPublishCall publish
            ? Publishing(codec, name, handler, publish, isQualified)
            : CallOf(codec, name, handler, message, isQualified);
    }

    private Call CallOf(IRaftCodec codec, string name, MessageHandler handler, object message, bool isQualified) => new()
    {
        Kind = Name,
        Name = name,
        Type = handler.Name,
        FullType = isQualified ? handler.FullType : "",
        Message = UnsafeByteOperations.UnsafeWrap(handler.Encode(codec, message)),
    };

    /// <summary>An event that its topic could never take fails here: as a message, it would hold up those behind it.</summary>
    private Call Publishing(IRaftCodec codec, string name, MessageHandler handler, IPublishCall publish, bool isQualified)
    {
        var value = publish.Event ?? throw new ActorDefinitionException($"An event of {Name} can't be null.");
        object message = publish;
        var isDerived = !StateCodec.Of(codec).KeepsClass(TopicEvents!, value.GetType());
        if (isDerived)
        {
            handler = _derived!.ForPublishing(handler, value.GetType(), _isInClient) ?? throw new ActorDefinitionException(
                $"{Name} can't take a {value.GetType().Name}: declare that class in the assembly of {TopicEvents!.Name}, or in "
                + "one with an actor or its interface, under a name of its own.");
            message = Activator.CreateInstance(handler.Message, value)!;
        }

        var call = CallOf(codec, name, handler, message, isQualified || isDerived);
        EventLimits.RequireSize(value.GetType().Name, call.Message.Length);
        return call;
    }

    /// <summary>Adds the handler by which other actors subscribe, before there is a catalog.</summary>
    /// <param name="assemblies">Those of all actors, which know the classes of events.</param>
    public void TakeSubscribers(Assembly[] assemblies)
    {
        if (IsWorkflow) return;
        if (!TakesSubscribers) _byType = HandlerFinder.Find(Actor, takesSubscribers: true);
        _byName = new HandlerNames(_byType.Values);
        _derived = new DerivedEvents(Actor, _byType.Values, assemblies);
    }

    public bool Handles(Type message) => _byType.ContainsKey(message);

    public bool IsFirstLargeState() => !Interlocked.Exchange(ref _hasHadLargeState, true);

    /// <summary>Whether the class says that an event is gone on purpose.</summary>
    /// <param name="full">The full name of the event.</param>
    public bool HasGivenUp(string full) => FormerMemberAttribute.Of(Actor).Contains(StoredName.LocalOf(full));

    /// <summary>Returns sentences about an event that its actors have subscribed to; null if it is given up.</summary>
    /// <inheritdoc cref="HasGivenUp" path="/param"/>
    public string? WhyItLacksEvent(string full) => HasGivenUp(full)
        ? null
        : $"Actors of {Name} subscribe to the event {StoredName.LocalOf(full)}, which they don't handle in this build. If its "
            + $"class was renamed, give that [StoredName(\"{StoredName.LocalOf(full)}\")]; if it is given up, put "
            + $"[FormerMember(\"{StoredName.LocalOf(full)}\")] on {Actor.Name}.";

    /// <summary>Returns a message as filters see it.</summary>
    public ActorMessage Describe(string name, object message) =>
        new(Actor, name, message) { Method = HandlerOf(message.GetType()).Declared };

    /// <summary>Returns the handler's own exception for a failure of a call; null if the failure has none.</summary>
    public Exception? ExceptionOf(ActorFailedException failure, Type message) =>
        _byType.TryGetValue(message, out var handler) ? HandlerExceptions.Rebuild(failure, handler) : null;

    /// <summary>Returns the affinity key of an actor; null if the kind has none.</summary>
    /// <exception cref="ActorRefusedException">The program's function has failed for this name.</exception>
    public string? AffinityKeyOf(string name)
    {
        if (AffinityKey is null) return null;
        string? key;
        try
        {
            key = AffinityKey(name);
        }
        catch (Exception e) when (e is not (ActorRefusedException or OutOfMemoryException))
        {
            throw NoKey(name, $"it threw {e.GetType().Name} ({e.Message.ReplaceLineEndings(" ").TrimEnd('.')})");
        }

        return key is { Length: > 0 } ? key : throw NoKey(name, key is null ? "it returned null" : "it returned an empty string");
    }

    private ActorRefusedException NoKey(string name, string why) =>
        new($"PlaceBy<{Actor.Name}> has no key for the name '{name}': {why}.");

    /// <exception cref="ActorDefinitionException">The actor does not handle such messages.</exception>
    private MessageHandler HandlerOf(Type message) => _byType.TryGetValue(message, out var handler)
        ? handler
        : throw new ActorDefinitionException($"{Name} does not handle {message.Name}: add a method Handle({message.Name}).");

    /// <summary>Returns the handler of a message in the log; null if this program has none.</summary>
    public MessageHandler? Find(string message, string full = "") =>
        _byName.Find(message, full) ?? _derived?.Find(full.Length > 0 ? full : message);
}
