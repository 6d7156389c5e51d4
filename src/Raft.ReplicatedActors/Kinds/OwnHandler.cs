using System.Collections.Concurrent;
using System.Reflection;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Search;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// A handler that the program has not declared: a timer's method, the activation of an actor that was only queried, an import,
/// or the filters' look at a watch, a listing or a search.
/// </summary>
internal sealed class OwnHandler : MessageHandler
{
    private static readonly ConcurrentDictionary<(Type Actor, MethodInfo Method), OwnHandler> Known = new();

    /// <summary>Null unless it takes commands. Any other one runs only the filters, without an object of the actor.</summary>
    private readonly Func<ReplicatedActor, Tick, ActorContext?, ValueTask<NoResult>>? _run;

    private OwnHandler(HandlerMethod method, bool isCommand, string? name = null)
        : base(name ?? method.Declared!.Name, isCommand ? typeof(Tick) : typeof(Read), since: 0, method) =>
        _run = isCommand ? method.Compile<ReplicatedActor, Tick, NoResult>() : null;

    public static OwnHandler Watching { get; } = Reading(typeof(IActorClient), nameof(IActorClient.WatchAsync));

    public static OwnHandler Listing { get; } = Reading(typeof(IActorClient), nameof(IActorClient.ListAsync));

    /// <summary>Its message is the search.</summary>
    public static OwnHandler Searching { get; } = Reading(typeof(ActorSearch), nameof(ActorSearch.States));

    /// <summary>Its message is an <see cref="ImportedState"/>, which its job stores.</summary>
    public static OwnHandler Importing { get; } = new(new HandlerMethod(Nothing, Nothing), isCommand: true, "(import)");

    public override IEnumerable<Type> Types => [];

    private static MethodInfo Nothing => typeof(ReplicatedActor).GetMethod(nameof(ReplicatedActor.Activate), States.Fields.Own)!;

    /// <summary>Returns the handler that calls a method of an actor; null for one that only activates it.</summary>
    public static OwnHandler Calling(ActorKind kind, MethodInfo? method) => Known.GetOrAdd(
        (kind.Actor, method ?? Nothing),
        static (key, hooks) => new(
            new(key.Method, key.Method)
            {
                FollowsWait = hooks.MayWaitInActivation,
                RunsTransaction = TimerMethods.IsTransaction(key.Actor, key.Method),
            },
            isCommand: true),
        kind.Factory.Hooks);

    public override ReadOnlyMemory<byte> Encode(IRaftCodec codec, object message) => default;

    public override object Decode(IRaftCodec codec, ReadOnlyMemory<byte> message) =>
        IsCommand ? new Tick() : this == Searching ? StateSearch.Of(SearchStates.Parser.ParseFrom(message.Span)) : new Read();

    public override ReadOnlyMemory<byte> Handle(
        IRaftCodec codec, ReplicatedActor actor, ReadOnlyMemory<byte> message, ActorContext? context) =>
        HandleAsync(codec, actor, message, context).AsTask().GetAwaiter().GetResult();

    public override async ValueTask<ReadOnlyMemory<byte>> HandleAsync(
        IRaftCodec codec, ReplicatedActor actor, ReadOnlyMemory<byte> message, ActorContext? context)
    {
        await _run!(actor, new Tick(), context).ConfigureAwait(true);
        return default;
    }

    /// <summary>Returns a message of this handler as filters see it.</summary>
    public ActorMessage Describe(Type actor, string name) => new(actor, name, new Read()) { Method = Declared };

    private static OwnHandler Reading(Type owner, string name) => owner.GetMethod(name) is { } method
        ? new OwnHandler(new HandlerMethod(method, method) { FollowsWait = true }, isCommand: false)
        : throw new MissingMethodException(name);

    private sealed record Tick : ICommand;

    private sealed record Read : IQuery<bool>;
}
