using System.Collections.Concurrent;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Text.Json;

namespace Raft.ReplicatedActors.States;

/// <summary>How a set or a dictionary compares its keys.</summary>
/// <remarks>
/// If that is not what the declared type implies, it is stored as a mark: a number of tabs after the opening bracket. White space
/// is the only addition that every reader of JSON ignores, including nodes of release 0.2, which get messages from newer ones.
/// </remarks>
/// <param name="IsSorted">Whether it sorts them; otherwise it hashes them.</param>
/// <param name="Comparer">The comparer; null for the default one.</param>
internal readonly record struct KeyComparison(bool IsSorted, object? Comparer)
{
    /// <summary>The byte of marks. Compact JSON has it nowhere else, because strings escape it.</summary>
    public const byte Tab = (byte)'\t';

    /// <summary>The positions are stored: add only at the end.</summary>
    private static readonly object?[] Stored =
    [
        null,
        StringComparer.Ordinal,
        StringComparer.OrdinalIgnoreCase,
        StringComparer.InvariantCulture,
        StringComparer.InvariantCultureIgnoreCase,
        StringComparer.CurrentCulture,
        StringComparer.CurrentCultureIgnoreCase,
    ];

    private static readonly ConcurrentDictionary<Type, Func<object, KeyComparison?>> Readers = new();

    /// <summary>The number of tabs; 0 for a comparer that can't be stored.</summary>
    public int Mark => Array.IndexOf(Stored, Comparer) is var index and >= 0 ? (2 * index) + (IsSorted ? 2 : 1) : 0;

    /// <summary>Returns null if the collection has no keys.</summary>
    public static KeyComparison? Of(object collection) => Readers.GetOrAdd(collection.GetType(), ReaderOf)(collection);

    /// <summary>Returns the mark of the collection at whose opening bracket the reader is; null if there is none.</summary>
    public static KeyComparison? Read(Utf8JsonReader reader)
    {
        if (reader.TokenType is not (JsonTokenType.StartArray or JsonTokenType.StartObject)) return null;
        var bracket = reader.TokenStartIndex;
        var tabs = reader.Read() ? reader.TokenStartIndex - bracket - 1 : 0;
        return tabs > 0 && tabs <= 2 * Stored.Length ? new(tabs % 2 == 0, Stored[(tabs - 1) / 2]) : null;
    }

    private static Func<object, KeyComparison?> ReaderOf(Type collection)
    {
        for (var type = collection; type is not null; type = type.BaseType)
        {
            if (!type.IsGenericType || !Fields.IsOfDotNet(type)) continue;
            var definition = type.GetGenericTypeDefinition();
            if (definition == typeof(ReadOnlyDictionary<,>) || definition == typeof(ReadOnlySet<>))
            {
                var inner = type.GetProperty(definition == typeof(ReadOnlySet<>) ? "Set" : "Dictionary", Fields.Own)!;
                return wrapper => Of(inner.GetValue(wrapper)!);
            }

            const BindingFlags Public = Fields.Own & ~BindingFlags.NonPublic;
            if ((type.GetProperty("Comparer", Public) ?? type.GetProperty("KeyComparer", Public)) is { } comparer)
                return ReaderOf(comparer);
        }

        return _ => null;
    }

    private static Func<object, KeyComparison?> ReaderOf(PropertyInfo property)
    {
        var isSorted = property.PropertyType.GetGenericTypeDefinition() == typeof(IComparer<>);
        var standard = (isSorted ? typeof(Comparer<>) : typeof(EqualityComparer<>))
            .MakeGenericType(property.PropertyType.GetGenericArguments()).GetProperty("Default")!.GetValue(null);
        return collection =>
        {
            var comparer = property.GetValue(collection);
            var isDefault = comparer == standard || (!isSorted && ReferenceEquals(comparer, StringComparer.Ordinal));
            return new KeyComparison(isSorted, isDefault ? null : comparer);
        };
    }
}
