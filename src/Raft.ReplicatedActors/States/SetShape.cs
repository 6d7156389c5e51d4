using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;

namespace Raft.ReplicatedActors.States;

/// <summary>A set, or another collection that is stored as an array.</summary>
/// <typeparam name="TCollection">The type.</typeparam>
/// <typeparam name="T">Its elements.</typeparam>
internal sealed class SetShape<TCollection, T> : CollectionShape<TCollection, T, List<T>>
{
    protected override object Create(IEnumerable<T> items, KeyComparison? keys)
    {
        if (Is(typeof(ReadOnlyCollection<>))) return new ReadOnlyCollection<T>([.. items]);
        if (Is(typeof(ImmutableStack<>)) || Is(typeof(IImmutableStack<>))) return ImmutableStack.CreateRange(items.Reverse());
        if (keys is not var (isSorted, comparer)) return items.ToList();

        var (equality, order) = (comparer as IEqualityComparer<T>, comparer as IComparer<T>);
        if (Is(typeof(HashSet<>))) return new HashSet<T>(items, equality);
        if (Is(typeof(SortedSet<>))) return new SortedSet<T>(items, order);
        if (Is(typeof(FrozenSet<>))) return items.ToFrozenSet(equality);
        if (Is(typeof(ImmutableSortedSet<>)) || (Is(typeof(IImmutableSet<>)) && isSorted))
            return items.ToImmutableSortedSet(order);
        if (Is(typeof(ImmutableHashSet<>)) || Is(typeof(IImmutableSet<>))) return items.ToImmutableHashSet(equality);

        ISet<T> set = isSorted ? new SortedSet<T>(items, order) : new HashSet<T>(items, equality);
        return Is(typeof(ReadOnlySet<>)) ? new ReadOnlySet<T>(set) : set;
    }
}
