using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>A dictionary.</summary>
/// <typeparam name="TCollection">The type.</typeparam>
/// <typeparam name="TKey">Its keys.</typeparam>
/// <typeparam name="TValue">Its values.</typeparam>
internal sealed class DictionaryShape<TCollection, TKey, TValue>
    : CollectionShape<TCollection, KeyValuePair<TKey, TValue>, Dictionary<TKey, TValue>>
    where TCollection : IEnumerable<KeyValuePair<TKey, TValue>>
    where TKey : notnull
{
    public override JsonTypeInfo? AsPairs(JsonSerializerOptions options)
    {
        if (PlainTypes.IsScalar(typeof(TKey)) || typeof(TKey) == typeof(object)) return null;
        var converter = JsonContracts.Reflection.GetTypeInfo(typeof(TKey), options)!.Converter.GetType();
        return converter.GetMethod(nameof(JsonConverter<>.WriteAsPropertyName))?.DeclaringType is { } own
            && !Fields.IsOfDotNet(own)
                ? null
                : JsonMetadataServices.CreateIEnumerableInfo<TCollection, KeyValuePair<TKey, TValue>>(options, new());
    }

    protected override object Create(IEnumerable<KeyValuePair<TKey, TValue>> items, KeyComparison? keys)
    {
        var (equality, order) = (keys?.Comparer as IEqualityComparer<TKey>, keys?.Comparer as IComparer<TKey>);
        var isSorted = typeof(TCollection).IsInterface || Is(typeof(ReadOnlyDictionary<,>))
            ? keys is { IsSorted: true }
            : Implied is { IsSorted: true };
        IDictionary<TKey, TValue> all =
            Is(typeof(SortedList<,>)) ? new SortedList<TKey, TValue>(order)
            : Is(typeof(ConcurrentDictionary<,>)) ? new ConcurrentDictionary<TKey, TValue>(equality)
            : Is(typeof(OrderedDictionary<,>)) ? new OrderedDictionary<TKey, TValue>(equality)
            : isSorted ? new SortedDictionary<TKey, TValue>(order)
            : new Dictionary<TKey, TValue>(equality);
        foreach (var (key, value) in items) all[key] = value;

        if (Is(typeof(ReadOnlyDictionary<,>))) return new ReadOnlyDictionary<TKey, TValue>(all);
        if (Is(typeof(FrozenDictionary<,>))) return all.ToFrozenDictionary(equality);
        if (!typeof(TCollection).IsAssignableTo(typeof(IImmutableDictionary<TKey, TValue>))) return all;
        return isSorted ? ImmutableSortedDictionary.CreateRange(order, all) : ImmutableDictionary.CreateRange(equality, all);
    }
}
