using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>Creates the objects of a class of actors, each with a scope of its own for the services in its constructor.</summary>
internal sealed class ActorFactory
{
    private readonly Type _actor;
    private readonly ConstructorInvoker? _plain;
    private readonly ObjectFactory? _injecting;
    private Type[]? _ownServices;
    private FieldInfo[]? _holders;

    /// <exception cref="ActorDefinitionException">The class has no suitable constructor.</exception>
    public ActorFactory(Type actor)
    {
        (_actor, Hooks) = (actor, new ActorHooks(actor));
        var constructors = actor.IsAbstract ? [] : actor.GetConstructors();
        var isMarked = constructors.Any(one => one.IsDefined(typeof(ActivatorUtilitiesConstructorAttribute)));
        if (!isMarked && constructors.FirstOrDefault(one => one.GetParameters().Length == 0) is { } plain)
            _plain = ConstructorInvoker.Create(plain);
        else if (isMarked || constructors.Length == 1) _injecting = ActivatorUtilities.CreateFactory(actor, []);
        else
            throw new ActorDefinitionException(
                $"{actor.Name} can't be created: it must not be abstract, and needs one public constructor, or one that is "
                + "marked with [ActivatorUtilitiesConstructor].");
    }

    public ActorHooks Hooks { get; }

    public bool NeedsServices => _injecting is not null;

    public Type StateType => Declaring.BaseType!.GetGenericArguments()[0];

    /// <summary>The class that names the type of the state.</summary>
    public Type Declaring
    {
        get
        {
            var type = _actor;
            while (type.BaseType!.BaseType != typeof(ReplicatedActor)) type = type.BaseType;
            return type;
        }
    }

    /// <summary>The fields that are marked with <see cref="NotStoredAttribute"/>.</summary>
    public FieldInfo[] NotStored => field ??= [.. ActorFields.Marked(_actor)];

    /// <summary>Those of them whose types suggest that they refer to a part of the state.</summary>
    public FieldInfo[] LikelyAliases => field ??= Array.FindAll(NotStored, Aliases.AreLikely);

    public StateAliases Aliases => field ??= new(StateType);

    /// <summary>Whether a service in the constructor belongs to one object, and so may hold what a command has begun.</summary>
    public bool HasOwnServices(IServiceProvider? services) => OwnServices(services).Length > 0;

    /// <summary>
    /// Whether a field or a scoped service of an object refers to its state. A singleton does not count: other threads use it, so
    /// what it was given must not change any more.
    /// </summary>
    public bool RefersToState(ReplicatedActor actor, IServiceProvider? services) => Aliases.Exist(Holders(services), actor);

    /// <summary>Whether an object has a field or scoped service in which a handler can leave something for the next.</summary>
    public bool CanRemember(IServiceProvider? services) => NotStored.Length > 0 || Holders(services).Length > 0;

    /// <summary>Returns a hash of what an object remembers there; null if that can't be read.</summary>
    public int? HashMemory(ReplicatedActor actor, IServiceProvider? services) => UserCode.OrDefault<int?>(() => NotStored
        .Union(Holders(services))
        .Aggregate(0, (hash, field) => HashCode.Combine(hash, Fingerprint.OfCache(field.GetValue(actor), IsOwn))));

    /// <summary>Creates an actor. This runs its constructor, which may throw anything.</summary>
    public ActorInstance Create(IServiceProvider? services)
    {
        if (_plain is not null) return new ActorInstance((ReplicatedActor)_plain.Invoke(), scope: null);
        var scope = services?.CreateAsyncScope()
            ?? throw new ActorDefinitionException($"The constructor of {_actor.Name} needs services, and there are none here.");
        try
        {
            return new ActorInstance((ReplicatedActor)_injecting!(scope.ServiceProvider, arguments: null), scope);
        }
        catch
        {
            _ = scope.DisposeAsync().AsTask();
            throw;
        }
    }

    /// <summary>Creates an actor and its state, so that what is missing is noticed at the start.</summary>
    /// <exception cref="ActorDefinitionException">A service is missing, or the state can't be created.</exception>
    public void Try(IServiceProvider? services)
    {
        ActorInstance? instance = null;
        try
        {
            instance = Create(services);
            instance.Actor.RequireState();
            _ = OwnServices(services);
        }
        catch (InvalidOperationException e) when (instance is null)
        {
            throw new ActorDefinitionException($"{_actor.Name} can't be created: {e.Message}");
        }
        finally
        {
            _ = instance?.EndAsync(static (_, _) => { });
        }
    }

    private IEnumerable<ParameterInfo> Parameters => _actor.GetConstructors().SelectMany(one => one.GetParameters());

    private bool IsOwn(Type type) => !type.IsAssignableTo(typeof(ReplicatedActor)) && Fields.AreOfOneProgram(type, _actor);

    private FieldInfo[] Holders(IServiceProvider? services) =>
        _holders ??= [.. ActorFields.Holders(_actor, Singletons(services))];

    private Type[] Singletons(IServiceProvider? services) =>
        [.. Parameters.Select(one => one.ParameterType).Where(type => !OwnServices(services).Contains(type))];

    private Type[] OwnServices(IServiceProvider? services) => _ownServices ??= _injecting is null ? [] : Compare(services!);

    /// <summary>The container does not tell the lifetime of a service, but a singleton is the same in two scopes.</summary>
    private Type[] Compare(IServiceProvider services)
    {
        var (one, other) = (services.CreateAsyncScope(), services.CreateAsyncScope());
        try
        {
            return
            [
                .. from parameter in Parameters
                   where Resolve(one.ServiceProvider, parameter) != Resolve(other.ServiceProvider, parameter)
                   select parameter.ParameterType,
            ];
        }
        finally
        {
            _ = Task.WhenAll(one.DisposeAsync().AsTask(), other.DisposeAsync().AsTask());
        }
    }

    private static object? Resolve(IServiceProvider services, ParameterInfo parameter) =>
        parameter.GetCustomAttribute<FromKeyedServicesAttribute>() is { } keyed
            ? services.GetKeyedService(parameter.ParameterType, keyed.Key)
            : services.GetService(parameter.ParameterType);
}

/// <summary>The object of an actor, with the scope of its services.</summary>
/// <param name="actor">The object.</param>
/// <param name="scope">The scope; null if its constructor has no parameters.</param>
internal sealed class ActorInstance(ReplicatedActor actor, AsyncServiceScope? scope)
{
    public ReplicatedActor Actor { get; } = ActorFields.Watch(actor);

    /// <summary>The state that was read last for a query, and its bytes; null unless that state is immutable.</summary>
    public (ReadOnlyMemory<byte> Bytes, object State)? Loaded { get; set; }

    /// <summary>The members of that state; null until a query that may use a mapper gets it.</summary>
    public MemberSnapshot? Members { get; set; }

    /// <summary>About the memory of its state and of the elements that its last handler has read.</summary>
    public long Bytes { get; set; }

    /// <summary>Whether a handler has succeeded with it, so that its activation counts.</summary>
    public bool IsActivated { get; set; }

    /// <summary>Whether its activation has run to the end, even if the handler after it has thrown.</summary>
    public bool HasRunActivation { get; set; }

    /// <summary>For queries: the state from which its fields may have been filled; null if they don't depend on it.</summary>
    public ReadOnlyMemory<byte>? FilledFrom { get; set; }

    /// <summary>For queries of a mutable state: the hash of what its activation has left in its fields.</summary>
    public int? Memory { get; set; }

    /// <summary>The hash of its state as long as its commands have not created the actor; otherwise null.</summary>
    public ulong? NewState { get; set; }

    /// <summary>Whether it replaces an object whose command has failed, and continues its fields.</summary>
    public bool IsSuccessor { get; set; }

    /// <summary>The values of those fields, until its activation is over; otherwise null.</summary>
    public IReadOnlyList<(FieldInfo Field, object? Value)>? Inherited { get; set; }

    /// <summary>Whether it answers queries, and its activation would have started a timer.</summary>
    public bool WantsTimers { get; set; }

    /// <summary>Whether it has passed its activation, and has a hook for its end.</summary>
    public bool NeedsDeactivation { get; set; }

    /// <summary>The key of its actor, once a command has used it and the next object must wait for its end.</summary>
    public string? Key { get; set; }

    /// <summary>Whether <see cref="EndAsync"/> has anything to do.</summary>
    public bool IsDisposable => NeedsDeactivation || scope is not null || Actor is IDisposable or IAsyncDisposable;

    public void TakeInherited()
    {
        foreach (var (field, value) in Inherited ?? []) field.SetValue(Actor, value);
        Inherited = null;
    }

    /// <summary>Disposes of the object, and then of its services. The task does not fail.</summary>
    /// <param name="onFailure">Gets what they throw, and the name of the class.</param>
    public async Task EndAsync(Action<Exception, string> onFailure)
    {
        try
        {
            try
            {
                if (NeedsDeactivation) await Actor.DeactivateAsync().ConfigureAwait(true);
            }
            finally
            {
                await DisposeAsync().ConfigureAwait(true);
            }
        }
        catch (Exception e)
        {
            // The user's code may throw anything, and nobody waits for it.
            onFailure(e, Actor.GetType().Name);
        }
    }

    private async Task DisposeAsync()
    {
        try
        {
            if (Actor is IAsyncDisposable asynchronous) await asynchronous.DisposeAsync().ConfigureAwait(true);
            else (Actor as IDisposable)?.Dispose();
        }
        finally
        {
            if (scope is { } own) await own.DisposeAsync().ConfigureAwait(true);
        }
    }
}
