using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;

namespace Raft.ReplicatedActors.Typed;

/// <summary>An interface of actors, with what the source generator has made for it. Thread-safe.</summary>
internal sealed class ActorInterface
{
    private static readonly ConcurrentDictionary<Type, ActorInterface> Known = new();

    private readonly ActorProxy _prototype;

    private ActorInterface(Type type)
    {
        var proxy = ProxyOf(type);
        (Type, Name, _prototype) = (type, StoredName.Of(type).Local, (ActorProxy)Activator.CreateInstance(proxy)!);
        KeyType = Array.Find(type.GetInterfaces(), IsKeyed)?.GenericTypeArguments[0];
        var messages = proxy.GetNestedTypes()
            .Select(nested => proxy.IsGenericType ? nested.MakeGenericType(proxy.GenericTypeArguments) : nested)
            .ToDictionary(StoredNameAttribute.Of, StringComparer.Ordinal);
        Methods =
        [
            .. type.GetMethods().Where(method => method is { IsStatic: false, IsVirtual: true }).Select(method =>
                (method, messages[method.GetCustomAttribute<StoredNameAttribute>()?.Name ?? method.Name])),
        ];
    }

    public Type Type { get; }

    public Type? KeyType { get; }

    /// <summary>Its name in stored references.</summary>
    public string Name { get; }

    /// <summary>The methods that it declares itself, each with the type of its message.</summary>
    public IReadOnlyList<(MethodInfo Method, Type Message)> Methods { get; }

    /// <summary>Whether a type is an interface that a program has derived from <see cref="IActor"/>.</summary>
    public static bool Is(Type type) =>
        type.IsInterface && type != typeof(IActor) && type.IsAssignableTo(typeof(IActor)) && !IsKeyed(type);

    /// <exception cref="ActorDefinitionException">It is not such an interface, or has no proxy.</exception>
    public static ActorInterface Of(Type type) => Known.GetOrAdd(type, static unknown => new ActorInterface(unknown));

    /// <summary>Returns those that a class implements, or an interface with its bases, in the order of their names.</summary>
    public static IEnumerable<ActorInterface> AllOf(Type type) =>
        type.GetInterfaces().Append(type).Where(Is).Select(Of).OrderBy(one => one.Name, StringComparer.Ordinal);

    /// <summary>Returns the interface of a stored reference; null if the program has none, or several.</summary>
    /// <param name="name">Its <see cref="Name"/>.</param>
    /// <param name="declared">The interface as which it is read.</param>
    public static ActorInterface? Find(string name, Type declared)
    {
        if (Is(declared) && Of(declared) is var own && own.Name == name) return own;
        return Known.Keys.Union(ListedBeside(declared))
            .Where(type => !type.ContainsGenericParameters && type.IsAssignableTo(declared) && StoredName.Of(type).Local == name)
            .ToArray() is [var only] ? Of(only) : null;
    }

    /// <summary>Returns the names of an interface, and of those in its assembly that derive from it, in order.</summary>
    public static IEnumerable<string> NamesFor(Type declared) => ListedBeside(declared).Append(declared)
        .Where(type => !type.ContainsGenericParameters && type.IsAssignableTo(declared))
        .Select(type => StoredName.Of(type).Local).Distinct().Order(StringComparer.Ordinal);

    /// <summary>Returns a reference that uses the client of the running handler.</summary>
    /// <param name="key">The key, in any spelling of its type.</param>
    /// <exception cref="ArgumentException">It is not a key of this interface.</exception>
    public ActorProxy Refer(string key) => _prototype.To(this, NameOf(key));

    /// <summary>Returns a reference to no actor, whose calls can only be recorded.</summary>
    public ActorProxy Refer() => _prototype.To(this, name: "");

    private static IEnumerable<Type> ListedBeside(Type declared) =>
        declared.Assembly.GetCustomAttributes<ActorProxyAttribute>().Select(one => one.Actor);

    private static bool IsKeyed(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IActor<>);

    private static Type ProxyOf(Type type)
    {
        if (!Is(type)) throw new ActorDefinitionException($"{type.Name} is not an interface that derives from IActor.");
        var definition = type.IsGenericType ? type.GetGenericTypeDefinition() : type;
        var proxy = type.Assembly.GetCustomAttributes<ActorProxyAttribute>().FirstOrDefault(one => one.Actor == definition)?.Proxy
            ?? throw new ActorDefinitionException(
                $"{type.Name} has no generated proxy: declare it in a C# project that references the package "
                + "Raft.ReplicatedActors with its analyzers.");
        return type.IsGenericType ? proxy.MakeGenericType(type.GenericTypeArguments) : proxy;
    }

    /// <summary>All spellings of a number or a Guid must lead to one actor.</summary>
    private string NameOf(string key)
    {
        if (ActorName.ProblemOf(key) is { } problem) throw ActorName.Invalid(problem, nameof(key));
        if (KeyType is null || KeyType == typeof(string)) return key;
        var isCompound = KeyType.IsGenericType;
        var isGuid = KeyType == typeof(Guid) || KeyType == typeof((Guid, string));
        var end = isCompound ? key.IndexOf(CompoundKeys.Separator, StringComparison.Ordinal) : key.Length;
        if (end < 0 || Spell(key.AsSpan(0, end), isGuid) is not { } first)
            throw ActorName.Invalid(
                $"The key of {Type.Name} is {(isGuid ? "a Guid" : "an integer")}{(isCompound ? ", a slash and a text" : "")}, "
                + $"and '{key}' is not.",
                nameof(key));
        var name = first + key[end..];
        return ActorName.ProblemOf(name) is { } grown ? throw ActorName.Invalid(grown, nameof(key)) : name;
    }

    private static string? Spell(ReadOnlySpan<char> key, bool isGuid) =>
        isGuid ? Guid.TryParse(key, out var id) ? id.ToString() : null
        : long.TryParse(key, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number)
            ? number.ToString(CultureInfo.InvariantCulture)
            : null;
}
