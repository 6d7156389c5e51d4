using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>A class of stateless workers, with its methods. Thread-safe.</summary>
internal sealed class WorkerKind
{
    private readonly Dictionary<Type, WorkerMethod> _methods;
    private readonly ObjectFactory _create;

    /// <exception cref="ActorDefinitionException">The class can't be used.</exception>
    public WorkerKind(Type worker)
    {
        (Class, Name) = (worker, StoredName.Of(worker).Local);
        Interfaces = [.. ActorInterface.AllOf(worker).Select(one => one.Type)];
        MaxObjects = worker.GetCustomAttribute<MaxWorkersAttribute>()?.Count;
        _methods = ActorInterface.AllOf(worker).SelectMany(one => one.Methods)
            .ToDictionary(one => one.Message, one => MethodOf(one.Method, one.Message));
        if (_methods.Count == 0)
            throw new ActorDefinitionException($"{Name} handles nothing: implement an interface that derives from IActor.");
        if (MaxObjects < 1) throw new ActorDefinitionException($"{Name} has [MaxWorkers({MaxObjects})]; use 1 or more.");
        if (worker.IsAbstract) throw new ActorDefinitionException($"{Name} is abstract: add a class that derives from it.");
        try
        {
            _create = ActivatorUtilities.CreateFactory(worker, []);
        }
        catch (InvalidOperationException e)
        {
            throw NotCreated(e);
        }
    }

    public Type Class { get; }

    /// <summary>Its name in errors, spans and metrics. Nothing stores it.</summary>
    public string Name { get; }

    public Type[] Interfaces { get; }

    /// <summary>The count of its <see cref="MaxWorkersAttribute"/>; null without one.</summary>
    public int? MaxObjects { get; }

    /// <summary>The types of its messages and results.</summary>
    public IEnumerable<Type> Types => _methods.Values.SelectMany(method => method.Types);

    /// <summary>The exception for a use of a worker's interface that needs something stored.</summary>
    public static ActorDefinitionException NotAnActor(string worker) => new(
        $"{worker} is a stateless worker, which has no messages, idempotency keys, events, states or list of names: await its "
        + "method, or make it an actor.");

    /// <exception cref="ActorDefinitionException">The message is one of the library's, such as a subscription.</exception>
    public WorkerMethod<TResult> MethodOf<TResult>(object message) =>
        _methods.GetValueOrDefault(message.GetType()) as WorkerMethod<TResult> ?? throw NotAnActor(Name);

    /// <summary>Creates a worker. This runs its constructor, which may throw anything.</summary>
    /// <exception cref="ActorDefinitionException">A service is missing.</exception>
    public WorkerInstance Create(IServiceProvider services)
    {
        var scope = services.CreateAsyncScope();
        try
        {
            return new WorkerInstance((StatelessWorker)_create(scope.ServiceProvider, arguments: null), scope);
        }
        catch (Exception e)
        {
            _ = scope.DisposeAsync().AsTask();
            if (e is InvalidOperationException) throw NotCreated(e);
            throw;
        }
    }

    private ActorDefinitionException NotCreated(Exception why) => new($"{Name} can't be created: {why.Message}");

    private WorkerMethod MethodOf(MethodInfo declared, Type message)
    {
        var method = new HandlerMethod(HandlerFinder.ImplementationOf(Class, declared), declared);
        var problem = declared.DeclaringType is { IsGenericType: true } owner
            && owner.GetGenericTypeDefinition() == typeof(IActorSubscriber<>)
                ? "can't get events, since nothing stores a worker's subscription: let an actor subscribe and call it"
            : declared.IsDefined(typeof(OneWayAttribute))
                ? "can't be [OneWay], since nothing stores the call of a worker: remove the attribute, and await the call"
            : method.IsTransaction
                ? "can't be a [Transaction], since a worker has no state: put the attribute on the actor's method that calls it"
            : null;
        return problem is null
            ? WorkerMethod.Of(method, message)
            : throw new ActorDefinitionException($"{Name}.{declared.Name} {problem}.");
    }
}

/// <summary>The object of a worker, with the scope of its services.</summary>
/// <param name="worker">The object.</param>
/// <param name="scope">The scope.</param>
internal sealed class WorkerInstance(StatelessWorker worker, AsyncServiceScope scope)
{
    public StatelessWorker Worker => worker;

    /// <summary>How often its pool has found it idle since its last call.</summary>
    public int IdleLooks { get; set; }

    /// <summary>Disposes of the object, and then of its services. The task does not fail.</summary>
    /// <param name="onFailure">Gets what they throw, and the name of the class.</param>
    public async Task EndAsync(Action<Exception, string> onFailure)
    {
        try
        {
            await using (scope.ConfigureAwait(true))
            {
                if (worker is IAsyncDisposable asynchronous) await asynchronous.DisposeAsync().ConfigureAwait(true);
                else (worker as IDisposable)?.Dispose();
            }
        }
        catch (Exception e)
        {
            // The user's code may throw anything, and nobody waits for it.
            onFailure(e, worker.GetType().Name);
        }
    }
}
