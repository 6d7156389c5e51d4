using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>A type of collection that may have a comparer, or that System.Text.Json does not read properly.</summary>
/// <param name="definition">Its generic type.</param>
internal abstract class CollectionShape(Type definition)
{
    private static readonly Type[] Hashed =
    [
        typeof(HashSet<>), typeof(ISet<>), typeof(ImmutableHashSet<>), typeof(IImmutableSet<>), typeof(Dictionary<,>),
        typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>), typeof(ConcurrentDictionary<,>), typeof(OrderedDictionary<,>),
        typeof(ImmutableDictionary<,>), typeof(IImmutableDictionary<,>),
    ];

    private static readonly Type[] Sorted =
    [
        typeof(SortedSet<>), typeof(ImmutableSortedSet<>), typeof(SortedDictionary<,>), typeof(SortedList<,>),
        typeof(ImmutableSortedDictionary<,>),
    ];

    private static readonly Type[] HashedReadOnly =
    [
        typeof(IReadOnlySet<>), typeof(ReadOnlySet<>), typeof(FrozenSet<>), typeof(ReadOnlyDictionary<,>),
        typeof(FrozenDictionary<,>),
    ];

    private static readonly Type[] Sequences =
        [typeof(ReadOnlyCollection<>), typeof(ImmutableStack<>), typeof(IImmutableStack<>)];

    /// <summary>LINQ's <c>Contains</c> asks a set behind these, so its comparer counts.</summary>
    private static readonly Type[] Views = [typeof(IEnumerable<string>), typeof(IReadOnlyCollection<string>)];

    private static readonly Type[] All = [.. Hashed, .. Sorted, .. HashedReadOnly, .. Sequences, typeof(ICollection<>)];

    /// <summary>How such a collection compares if it is stored without a mark; null if it is a sequence.</summary>
    public KeyComparison? Implied { get; } = Hashed.Contains(definition) || HashedReadOnly.Contains(definition)
        ? new KeyComparison(IsSorted: false, Comparer: null)
        : Sorted.Contains(definition) ? new KeyComparison(IsSorted: true, Comparer: null) : null;

    /// <summary>Whether it only enumerates, so that a list can stand in for most collections.</summary>
    public bool IsView { get; } = !All.Contains(definition);

    /// <summary>Whether it needs the converter even without a mark.</summary>
    public bool NeedsConverter { get; } = HashedReadOnly.Contains(definition) || Sequences.Contains(definition);

    /// <summary>Returns null for all other types.</summary>
    public static CollectionShape? Of(Type type)
    {
        if (!type.IsGenericType || !(All.Contains(type.GetGenericTypeDefinition()) || Views.Contains(type))) return null;
        var arguments = type.GetGenericArguments();
        var shape = arguments.Length == 1 ? typeof(SetShape<,>) : typeof(DictionaryShape<,,>);
        return (CollectionShape)Activator.CreateInstance(shape.MakeGenericType([type, .. arguments]))!;
    }

    /// <summary>Whether a collection is read as a list, whatever its comparer: as a view, or as pairs of a dictionary.</summary>
    public bool Ignores(KeyComparison keys, object value) => (IsView && (keys.Comparer is null || keys.Mark == 0))
        || (value is IDictionary && definition.GetGenericArguments().Length == 1);

    /// <summary>Returns a contract that writes a dictionary as a list of pairs; null if its keys can be names in JSON.</summary>
    public virtual JsonTypeInfo? AsPairs(JsonSerializerOptions options) => null;

    /// <summary>A contract that only reads.</summary>
    public abstract JsonTypeInfo Contract(JsonSerializerOptions options);

    /// <summary>A converter that only reads, for a property with <see cref="JsonNumberHandlingAttribute"/>.</summary>
    public abstract JsonConverter Converter(JsonNumberHandling numbers);

    public abstract object Empty();

    /// <summary>Gives a collection that was read without a mark the comparer of another, unless that would merge keys.</summary>
    public abstract object? Like(object? initial, object? read);

    /// <summary>Replaces the elements of a collection, if it can be changed.</summary>
    public abstract bool TryRefill(object? target, object? read);

    protected bool Is(Type generic) => definition == generic;
}

/// <inheritdoc/>
/// <typeparam name="TCollection">The type.</typeparam>
/// <typeparam name="TItem">Its elements.</typeparam>
/// <typeparam name="TPlain">The list or dictionary as which it is read first.</typeparam>
internal abstract class CollectionShape<TCollection, TItem, TPlain>()
    : CollectionShape(typeof(TCollection).GetGenericTypeDefinition())
    where TPlain : IEnumerable<TItem>
{
    public override JsonTypeInfo Contract(JsonSerializerOptions options) =>
        JsonMetadataServices.CreateValueInfo<TCollection>(options, new Reader(this, numbers: null));

    public override JsonConverter Converter(JsonNumberHandling numbers) => new Reader(this, numbers);

    public override object Empty() => Create([], Implied);

    public override object? Like(object? initial, object? read)
    {
        if (IsView || initial is null || read is not IEnumerable<TItem> items) return read;
        var keys = KeyComparison.Of(initial);
        if (keys is null || keys == Implied || KeyComparison.Of(read) != Implied) return read;
        var like = Create(items, keys);
        return ((IEnumerable<TItem>)like).Count() == items.Count() ? like : read;
    }

    public override bool TryRefill(object? target, object? read)
    {
        if (target is not ICollection<TItem> { IsReadOnly: false } collection || read is not IEnumerable<TItem> items)
            return false;
        collection.Clear();
        foreach (var item in items) collection.Add(item);
        return true;
    }

    protected abstract object Create(IEnumerable<TItem> items, KeyComparison? keys);

    private sealed class Reader(CollectionShape<TCollection, TItem, TPlain> shape, JsonNumberHandling? numbers)
        : JsonConverter<TCollection>
    {
        private JsonTypeInfo<TPlain>? _plain;
        private JsonTypeInfo<List<TItem>>? _pairs;
        private bool? _hasPairs;

        public override TCollection Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var keys = KeyComparison.Read(reader) ?? shape.Implied;
            IEnumerable<TItem> items = reader.TokenType == JsonTokenType.StartArray && (_hasPairs ??= HasPairs(options))
                ? JsonSerializer.Deserialize(ref reader, _pairs ??= Plain<List<TItem>>(options))!
                : JsonSerializer.Deserialize(ref reader, _plain ??= Plain<TPlain>(options))!;
            return (TCollection)shape.Create(items, keys);
        }

        public override void Write(Utf8JsonWriter writer, TCollection value, JsonSerializerOptions options) =>
            throw new NotSupportedException("These options only read.");

        private bool HasPairs(JsonSerializerOptions options) => shape.AsPairs(options) is not null;

        /// <summary>A contract of its own: that of the options may be this converter.</summary>
        private JsonTypeInfo<T> Plain<T>(JsonSerializerOptions options)
        {
            var json = (JsonTypeInfo<T>)JsonContracts.Reflection.GetTypeInfo(typeof(T), options)!;
            json.NumberHandling = numbers;
            json.MakeReadOnly();
            return json;
        }
    }
}
