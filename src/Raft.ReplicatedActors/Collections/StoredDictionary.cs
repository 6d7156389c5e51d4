using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Ordering;

namespace Raft.ReplicatedActors.Collections;

/// <summary>
/// A dictionary in an actor's state whose entries are stored one by one, as the elements of a <see cref="StoredList{T}"/> are. It
/// is ordered by its keys, and reads what a <see cref="Dictionary{TKey, TValue}"/> has stored.
/// </summary>
/// <typeparam name="TKey">A string, compared ordinally; a number, a Guid, a date or a time.</typeparam>
/// <typeparam name="TValue">The type of the values. A change within a value is stored too.</typeparam>
[JsonConverter(typeof(StoredCollectionConverter))]
public sealed class StoredDictionary<TKey, TValue> : IReadOnlyDictionary<TKey, TValue>, IStoredCollection
    where TKey : IParsable<TKey>
{
    private static readonly OrderedType? KeyType = OrderedType.Of(typeof(TKey));

    private readonly Elements<TValue> _elements = new(KeyType?.Order ?? throw new ActorDefinitionException(
        $"{typeof(TKey).Name} can't be the key of a StoredDictionary: use a string, a number, a Guid, a date or a time."));

    /// <summary>Creates an empty dictionary.</summary>
    public StoredDictionary()
    {
    }

    /// <summary>Creates a dictionary with some entries.</summary>
    public StoredDictionary(IEnumerable<KeyValuePair<TKey, TValue>> entries)
    {
        foreach (var (key, value) in entries) Add(key, value);
    }

    /// <inheritdoc/>
    public int Count => _elements.Count;

    /// <inheritdoc/>
    public IEnumerable<TKey> Keys => Walk("").Select(one => Parse(one.Element.Name));

    /// <inheritdoc/>
    public IEnumerable<TValue> Values => this.Select(entry => entry.Value);

    IEnumerable<(object? Key, object? Value)> IStoredCollection.Loaded =>
        _elements.Loaded.Select(one => ((object?)Parse(one.Element.Name), (object?)one.Element.Value));

    /// <inheritdoc cref="Dictionary{TKey, TValue}.this"/>
    public TValue this[TKey key]
    {
        get => TryGetValue(key, out var value) ? value : throw new KeyNotFoundException($"There is no key '{key}'.");
        set
        {
            if (Load(key) is { } former) _elements.Set(SortKeyOf(key), Element<TValue>.Of(value, former.Name, former));
            else Insert(key, Element<TValue>.Of(value, NameOf(key)));
        }
    }

    /// <summary>Adds an entry.</summary>
    /// <exception cref="ArgumentException">The dictionary has the key.</exception>
    public void Add(TKey key, TValue value)
    {
        if (!TryAdd(key, value)) throw new ArgumentException($"The key '{key}' was added before.", nameof(key));
    }

    /// <summary>Adds an entry, unless the dictionary has its key.</summary>
    public bool TryAdd(TKey key, TValue value)
    {
        if (ContainsKey(key)) return false;
        Insert(key, Element<TValue>.Of(value, NameOf(key)));
        return true;
    }

    /// <inheritdoc/>
    public bool ContainsKey(TKey key) => _elements.Find(SortKeyOf(key)) is not null;

    /// <inheritdoc/>
    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        var element = Load(key);
        value = element is null ? default : element.Value;
        return element is not null;
    }

    /// <summary>Removes an entry, and returns whether there was one. An enumeration can go on afterwards.</summary>
    public bool Remove(TKey key)
    {
        if (!ContainsKey(key)) return false;
        _elements.Set(SortKeyOf(key), element: null);
        _elements.Count--;
        return true;
    }

    /// <inheritdoc cref="Remove(TKey)"/>
    public bool Remove(TKey key, [MaybeNullWhen(false)] out TValue value) => TryGetValue(key, out value) && Remove(key);

    /// <inheritdoc cref="StoredList{T}.Clear"/>
    public void Clear() => _elements.Clear();

    /// <summary>Returns the entries from a key on, which need not exist. They are read as they are enumerated.</summary>
    public IEnumerable<KeyValuePair<TKey, TValue>> From(TKey first) => Entries(Walk(SortKeyOf(first)));

    /// <summary>Returns the entries from the highest key down. Unlike LINQ's method, it reads them as they are needed.</summary>
    public IEnumerable<KeyValuePair<TKey, TValue>> Reverse() => _elements.AsCopy(Entries(WalkBack(end: null)));

    /// <summary>Returns the entries from a key down, which need not exist. They are read as they are enumerated.</summary>
    public IEnumerable<KeyValuePair<TKey, TValue>> Reverse(TKey highest) =>
        _elements.AsCopy(Entries(WalkBack(SortKeyOf(highest) + '\0')));

    /// <summary>Returns the last entries. Unlike the method of LINQ, it does not pass over the others.</summary>
    public IEnumerable<KeyValuePair<TKey, TValue>> TakeLast(int count) => Reverse().Take(count).Reverse();

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() => Entries(Walk("")).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    object? IStoredCollection.ElementAt(object key) => this[(TKey)key];

    void IStoredCollection.Read(ref Utf8JsonReader json, JsonSerializerOptions options)
    {
        if (_elements.TryReadHandle(ref json, JsonTokenType.StartObject)) return;
        RequireOrdinal(json);
        while (json.Read() && json.TokenType != JsonTokenType.EndObject)
        {
            var name = json.GetString()!;
            var key = Parse(name);
            if (!json.Read() || ContainsKey(key)) throw new JsonException($"The key '{name}' occurs twice.");
            Insert(key, Element<TValue>.Read(ref json, options, name));
        }
    }

    void IStoredCollection.Write(Utf8JsonWriter json, JsonSerializerOptions options)
    {
        if (_elements.TryWriteHandle(json)) return;
        json.WriteStartObject();
        foreach (var (key, element) in Walk(""))
        {
            json.WritePropertyName(element.Name);
            _elements.Load(key, element).Write(json, options);
        }

        json.WriteEndObject();
    }

    /// <summary>An ordinary dictionary stores its comparer as tabs after its bracket, and up to four are ordinal.</summary>
    private static void RequireOrdinal(Utf8JsonReader json)
    {
        var mark = "{\t\t\t\t\t"u8;
        var first = json;
        if (!first.Read() || first.TokenStartIndex - json.TokenStartIndex < mark.Length) return;
        using var stored = JsonDocument.ParseValue(ref json);
        if (first.TokenType != JsonTokenType.EndObject && JsonMarshal.GetRawUtf8Value(stored.RootElement).StartsWith(mark))
            throw new ActorDefinitionException(
                "A dictionary was stored with a comparer, and a StoredDictionary would not find its keys in other spellings. "
                + "Give the state a new [StateVersion], and a migration that gives the keys one spelling.");
    }

    /// <summary>As in an ordinary dictionary, the kind of a date does not count.</summary>
    private static string SortKeyOf(TKey key) => key switch
    {
        string text => SortKeys.OfAnyLength(text),
        DateTime date => KeyType!.Key(DateTime.SpecifyKind(date, DateTimeKind.Utc)),
        _ => KeyType!.Key(key ?? throw new ArgumentNullException(nameof(key))),
    };

    /// <summary>Spells a key as an ordinary dictionary does, which finds the unknown members of a value by that name.</summary>
    private static string NameOf(TKey key)
    {
        if (key is DateTime { Kind: DateTimeKind.Local } local && local.ToUniversalTime().ToLocalTime() != local)
            throw new ActorDefinitionException($"The local time {local:s} does not exist, so it can't be a key: use UTC.");
        var isPlain = key is string or int or long or Guid
            || (key is double or float && !double.IsFinite(Convert.ToDouble(key, CultureInfo.InvariantCulture)));
        return isPlain
            ? OrderedType.TextOf(key)!
            : JsonSerializer.SerializeToElement(new Dictionary<TKey, int> { [key] = 0 }).EnumerateObject().First().Name;
    }

    private static TKey Parse(string name) =>
        typeof(TKey) == typeof(DateTime) ? (TKey)(object)ParseDate(name) : TKey.Parse(name, CultureInfo.InvariantCulture);

    /// <summary>
    /// A local date keeps its time of day, or a node in another time zone would not find the keys that it lists.
    /// </summary>
    private static DateTime ParseDate(string name)
    {
        if (name is not [.., '+' or '-', _, _, ':', _, _])
            return DateTime.Parse(name, CultureInfo.InvariantCulture, DateTimeStyles.RoundtripKind);

        // Only a converted date knows which of the two equal hours at the end of summer time it is in.
        var date = DateTimeOffset.Parse(name, CultureInfo.InvariantCulture);
        return date.LocalDateTime == date.DateTime ? date.LocalDateTime : DateTime.SpecifyKind(date.DateTime, DateTimeKind.Local);
    }

    private Element<TValue>? Load(TKey key) =>
        SortKeyOf(key) is var sorted && _elements.Find(sorted) is { } element ? _elements.Load(sorted, element) : null;

    private void Insert(TKey key, Element<TValue> element)
    {
        _elements.Set(SortKeyOf(key), element);
        (_elements.Count, _elements.Version) = (checked(Count + 1), _elements.Version + 1);
    }

    private IEnumerable<KeyValuePair<TKey, TValue>> Entries(IEnumerable<(string Key, Element<TValue> Element)> walk) =>
        walk.Select(one => KeyValuePair.Create(Parse(one.Element.Name), _elements.Load(one.Key, one.Element).Value));

    private IEnumerable<(string Key, Element<TValue> Element)> Walk(string first) =>
        Walk(key => _elements.KeyFrom(key is null ? first : key + '\0'));

    private IEnumerable<(string Key, Element<TValue> Element)> WalkBack(string? end) =>
        Walk(key => _elements.KeyBefore(key ?? end));

    private IEnumerable<(string Key, Element<TValue> Element)> Walk(Func<string?, string?> next)
    {
        var version = _elements.Version;
        for (var key = next(null); key is not null; key = next(key))
        {
            yield return (key, _elements.Find(key)!);
            _elements.RequireVersion(version);
        }
    }
}
