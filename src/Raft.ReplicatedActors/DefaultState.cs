using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Raft.ReplicatedActors;

/// <summary>Creates states with the constructor whose parameters are all optional; without one, as zero or empty.</summary>
/// <typeparam name="TState">The type of the states.</typeparam>
internal static class DefaultState<TState>
{
    private static readonly ConstructorInfo? Constructor = typeof(TState).GetConstructors()
        .Where(constructor => constructor.GetParameters().All(parameter => parameter.IsOptional))
        .MinBy(constructor => constructor.GetParameters().Length);

    private static readonly object?[] Defaults =
        Constructor is null ? [] : [.. Constructor.GetParameters().Select(_ => Type.Missing)];

    private static readonly ConcurrentDictionary<Type, bool> Nullable = new();

    /// <summary>Whether an actor derives from <c>ReplicatedActor&lt;TState?&gt;</c>, with a class as its state.</summary>
    public static bool MayBeNullIn(Type actor) => !typeof(TState).IsValueType && Nullable.GetOrAdd(actor, DeclaresNullable);

    /// <exception cref="ActorDefinitionException">There is no such constructor.</exception>
    public static TState Create() =>
        Constructor is not null ? (TState)Constructor.Invoke(BindingFlags.OptionalParamBinding, null, Defaults, culture: null)
        : typeof(TState).IsValueType ? default!
        : typeof(TState) == typeof(string) ? (TState)(object)""
        : typeof(TState).IsSZArray ? (TState)(object)Array.CreateInstanceFromArrayType(typeof(TState), length: 0)
        : throw new ActorDefinitionException(
            $"{typeof(TState).Name} needs a public constructor without parameters, or with defaults for all of them; or override "
            + "NewState in the actor.");

    /// <summary>The compiler notes a flag for a class's base, and then one for each of its type arguments.</summary>
    private static bool DeclaresNullable(Type actor) => actor.BaseType is { } parent && (DeclaresNullable(parent)
        || (parent.GenericTypeArguments.FirstOrDefault() == typeof(TState)
            && actor.GetCustomAttribute<NullableAttribute>(inherit: false)?.NullableFlags is [_, 2, ..]));
}
