using System.Collections.Immutable;
using System.Numerics;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>Nests the ways in which programs hold a value.</summary>
internal static class RandomTypes
{
    private static readonly Type[] Ordinary =
    [
        typeof(List<>), typeof(ImmutableArray<>), typeof(Stack<>), typeof(Positional<>), typeof(Pair<>), typeof(Settable<>),
        typeof(PublicField<>), typeof(PrivateField<>), typeof(ReadOnlyView<>), typeof(Factory<>), typeof(ByRecord<>),
    ];

    private static readonly Type[] Treacherous =
        [typeof(AsObject<>), typeof(AsBase<>), typeof(Counting<>), typeof(Descending<>), typeof(Grouped<>), typeof(Deferred<>)];

    /// <param name="random">The source of chance.</param>
    /// <param name="isHostile">Whether one of the ways is one that JSON can't keep.</param>
    public static Type Next(Random random, bool isHostile)
    {
        Type[] leaves = [.. RoundTripTests.Scalars, typeof(Place)];
        var (type, depth) = (leaves[random.Next(leaves.Length)], random.Next(1, 4));
        var trap = isHostile ? random.Next(depth) : -1;
        for (var level = 0; level < depth; level++)
            type = random.GetItems(level == trap ? Treacherous : Ordinary, 1)[0].MakeGenericType(type);
        return type;
    }

    internal sealed class Place(byte x, byte y)
    {
        public Vector3 At { get; private set; } = new(x, y, 1);
    }

    internal sealed record Positional<T>(T Value);

    internal readonly record struct Pair<T>(T First, T Second);

    internal sealed class Settable<T>(T first)
    {
        public T Value { get; private set; } = first;
    }

    internal sealed class PublicField<T>(T value)
    {
#pragma warning disable CA1051 // Programs have such fields.
        public T Value = value;
#pragma warning restore CA1051
    }

    internal sealed class PrivateField<T>(T first)
    {
        private T _value = first;

        public void Set(T value) => _value = value;

        public T Get() => _value;
    }

    internal sealed class ReadOnlyView<T>(T first)
    {
        private readonly List<T> _items = [first];

        public IReadOnlyCollection<T> Items => _items.AsReadOnly();
    }

    internal sealed class Factory<T>
    {
        public Factory(T first, bool isSet) => Value = isSet ? first : default;

        private Factory()
        {
        }

        public T? Value { get; private init; }
    }

    internal sealed class ByRecord<T>(T first, int key)
    {
        public Dictionary<Positional<int>, T> All { get; } = new() { [new(key)] = first };
    }

    internal sealed class AsObject<T>(T first)
    {
        public object? Value { get; private set; } = first;
    }

    internal record Base;

    internal sealed record Derived<T>(T Value) : Base;

    internal sealed class AsBase<T>(T first)
    {
        public Base Value { get; private set; } = new Derived<T>(first);
    }

    internal sealed class Counting<T>(T value, byte reads)
    {
        public T Value { get; } = value;

        public byte Reads { get; } = (byte)(reads + 1);
    }

    internal sealed class Descending<T>(T first)
    {
        public SortedDictionary<int, T> Value { get; private set; } =
            new(Comparer<int>.Create((a, b) => b - a)) { [1] = first, [2] = default! };
    }

    internal sealed class Grouped<T>(T first)
    {
        public ILookup<int, T> Value { get; private set; } = new[] { first }.ToLookup(_ => 1);
    }

    internal sealed class Deferred<T>(T first)
    {
        private readonly Func<T> _get = () => first;

        public T Get() => _get();
    }
}
