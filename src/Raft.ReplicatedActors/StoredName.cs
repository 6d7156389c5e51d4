using System.Collections.Concurrent;
using System.Reflection;
using System.Text.RegularExpressions;

namespace Raft.ReplicatedActors;

/// <summary>The names by which the log knows a type. Journals contain them, so their form never changes.</summary>
/// <param name="Short">The only name that releases up to 0.3 store: <c>Put`1</c>.</param>
/// <param name="Local">The name with its type arguments, which a move does not change: <c>Put&lt;Order&gt;</c>.</param>
/// <param name="Full">The unique name, with namespaces and enclosing classes: <c>Shop.Put&lt;Shop.Order&gt;</c>.</param>
internal sealed record StoredName(string Short, string Local, string Full)
{
    /// <summary>Begins the full name of a type without a namespace, except where that is a type argument.</summary>
    public const string Global = "global::";

    private static readonly ConcurrentDictionary<Type, StoredName> Known = new();
    private static readonly Regex Qualifiers = new("[^<>,]*[.:]");
    private static readonly Regex Arity = new("`[0-9]+$");

    /// <summary>The full name, for a field beside the short one; empty if it says no more.</summary>
    public string Qualified => Full == Short ? "" : Full;

    /// <summary>Thread-safe.</summary>
    public static StoredName Of(Type type) => Known.GetOrAdd(type, static unknown =>
    {
        // Only a [StoredName] claims a bare name, which earlier releases wrote for any class of that name.
        var name = Compose(unknown);
        return name.Full == unknown.Name && !IsGiven(unknown) ? name with { Full = Global + name.Full } : name;
    });

    /// <summary>Returns the local name of a type that is known only by its full name.</summary>
    public static string LocalOf(string full) => Qualifiers.Replace(full, "");

    public static bool IsGiven(Type type) => type.IsDefined(typeof(StoredNameAttribute), inherit: false);

    /// <summary>Returns the shortest name that tells this type from others.</summary>
    /// <param name="all">The names that must be told apart. This one may be among them.</param>
    public string Among(IEnumerable<StoredName> all)
    {
        var others = all.Where(other => other.Full != Full).ToArray();
        return others.All(other => other.Short != Short) ? Short : others.All(other => other.Local != Local) ? Local : Full;
    }

    private static StoredName Compose(Type type)
    {
        if (type.IsArray && Compose(type.GetElementType()!) is var element)
        {
            var rank = $"[{new string(',', type.GetArrayRank() - 1)}]";
            return new(type.Name, element.Local + rank, element.Full + rank);
        }

        var given = type.GetCustomAttribute<StoredNameAttribute>()?.Name;
        var local = Arity.Replace(given ?? type.Name, "");
        var full = given is null ? QualifierOf(type) + local : local;
        if (!type.IsConstructedGenericType) return new(given ?? type.Name, given ?? local, given ?? full);
        var arguments = Array.ConvertAll(type.GenericTypeArguments, Compose);
        return new(
            given ?? type.Name,
            $"{local}<{string.Join(',', arguments.Select(argument => argument.Local))}>",
            $"{full}<{string.Join(',', arguments.Select(argument => argument.Full))}>");
    }

    private static string QualifierOf(Type type) => type.DeclaringType is { } outer
        ? $"{QualifierOf(outer)}{outer.Name}."
        : type.Namespace is { } space ? $"{space}." : "";
}
