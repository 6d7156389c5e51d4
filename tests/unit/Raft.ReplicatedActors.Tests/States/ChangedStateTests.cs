using System.Buffers;
using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.States;
using Xunit;
using static Raft.ReplicatedActors.Tests.States.Hold;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>A value that plain JSON would change is kept, or refused with its path and a remedy.</summary>
public sealed partial class ChangedStateTests
{
    private static readonly Storage Json = Storage.Default;

    [Fact]
    public void Half_a_surrogate_pair_is_refused_and_a_replacement_character_is_not()
    {
        var cut = "a😀"[..2];
        Json.Refuses(One(cut), "State.Value has half of a surrogate pair");
        Json.Refuses(One(cut[1]), "State.Value has half");
        Json.Refuses(One(new Dictionary<string, int> { [cut] = 1, ["a\uFFFD"] = 2 }), "State.Value[\"a\uFFFD\"] has half");
        Assert.Equal("😀\uFFFD", Json.Copy(One("😀\uFFFD")).Value);
    }

    [Fact]
    public void A_default_value_is_written_whatever_the_options_say()
    {
        var sparse = Storage.With(options => options.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault);
        var emptied = new Defaults(0) { Name = null, Retries = 0, Tag = null };

        var bytes = sparse.Codec.WriteState(emptied, unknown: null);

        Assert.Equal(
            """{"Limit":0,"Name":null,"Retries":0,"Tag":null,"Note":null,"Count":0}""", Encoding.UTF8.GetString(bytes.Span));
        Assert.Equal(emptied, sparse.Plain.Read<Defaults>(new ReadOnlySequence<byte>(bytes)));
        Assert.Equal(emptied, Json.Copy(emptied));
        Assert.Equal(emptied, new Storage(SparseJson.Default.Options).Copy(emptied));
        Assert.Null(sparse.Copy(new Demanding { Name = null }).Name);
    }

    [Fact]
    public void A_naming_policy_leaves_the_keys_of_a_dictionary_alone()
    {
        var camel = Storage.With(options => options.DictionaryKeyPolicy = JsonNamingPolicy.CamelCase);

        Assert.Equal(["Ann", "ann"], camel.Copy(new Dictionary<string, int> { ["Ann"] = 1, ["ann"] = 2 }).Keys);
    }

    [Fact]
    public void A_constructor_or_a_setter_may_not_change_a_value_at_each_load()
    {
        Json.Refuses(One(new Doubled(1)), "State.Value.Number would have another value", "constructor");
        Json.Refuses(new Prefixed("a"), "State.Name would have another value");
        Json.Refuses(new Audited { Balance = 1 }, "State.Changes would have another value", "setters");
        Json.Refuses(new Trimmed("a") with { Name = " a" }, "State.Name would have another value");
        Assert.Equal("a", Json.Copy(new Trimmed(" a ")).Name);
        Assert.Equal(10, Json.Copy(new Clamped { Level = 11 }).Level);
    }

    [Fact]
    public void A_state_that_its_own_constructor_would_reject_is_not_stored() =>
        Json.Refuses(new Positive(1) with { Number = -1 }, "Positive can be written as JSON, but not read", "must accept");

    [Fact]
    public void A_populated_collection_may_not_grow_by_its_initializer()
    {
        Json.Refuses(new Populated(), "elements in State.Filled would change from 1 to 2");
        Assert.Equal([2], Json.Copy(new Prefilled { Items = { [0] = 2 } }).Items);
    }

    [Fact]
    public void Hidden_members_and_private_ones_are_kept()
    {
        var (hiding, closed, wrapper) = (new Hiding { Id = "a" }, new Closed(), new Wrapper());
        Json.Copy(Both(hiding, Both(closed, wrapper)));
        ((Hidden)hiding).Id = 7;
        closed.Close();
        wrapper.Add();

        Assert.Equal((7, "a"), (((Hidden)Json.Copy(hiding)).Id, Json.Copy(hiding).Id));
        Assert.Equal("sold", Json.Copy(closed).Reason);
        Assert.Equal(2, Json.Copy(wrapper).Add());
        Assert.Equal("b", Json.Copy(new Overriding("a") with { Name = "b" }).Name);
    }

    [Fact]
    public void An_event_may_have_a_member_that_only_receivers_of_another_type_read()
    {
        var closed = new Closed();
        closed.Close();

        Assert.Equal("""{"Reason":"sold"}""", Encoding.UTF8.GetString(Json.Codec.Write(closed).Span));
    }

    [Fact]
    public void An_object_may_change_itself_on_purpose_once_it_is_read()
    {
        var copy = Json.Copy(Both(new Sorting { Items = [2, 1] }, new Clamped()));

        Assert.Equal([1, 2], copy.First.Items);
        Json.Refuses(Both(new Sorting(), new Doubled(1)), "State.Second.Number");
    }

    [Fact]
    public void An_option_drops_nothing_that_a_constructor_needs() => Assert.Equal(
        "EUR", Storage.With(options => options.IgnoreReadOnlyProperties = true).Copy(new SharingTests.Currency("EUR")).Code);

    [Fact]
    public void Types_of_dotnet_that_are_no_data_are_refused_with_the_member()
    {
        Refused(new PriorityQueue<int, int>([(1, 1)]));
        Refused(new StringBuilder("a"));
        Refused(new Lazy<int>(7));
        Refused(new Random(7));
        Refused(Letters());
        Refused(CultureInfo.InvariantCulture);
        Refused(TimeZoneInfo.Utc);
        Refused<Exception>(new InvalidOperationException("a"));
        Refused(typeof(int));
        Refused<Action>(() => { });
        Refused(new int[1, 1]);

        static void Refused<T>(T value) => Json.Refuses(One(value), ".Value", "another type", "[JsonConverter]");
    }

    [Fact]
    public void A_collection_that_could_not_be_read_is_not_stored()
    {
        Json.Refuses(One(new BitArray(1)), "BitArray", "Use another type");
        Json.Refuses(One(new ArraySegment<int>([1])), "ArraySegment", "Use another type");
        Json.Refuses(One(new Dictionary<object, int> { ["a"] = 1 }), "dictionary key");
        Assert.Equal(1, Json.Copy(One(new Dictionary<Trimmed, int> { [new("a")] = 1 })).Value[new("a")]);
        Json.Refuses(One<List<int>>(new Titled { Title = "a" }), "Value. It holds a Titled");
    }

    [Fact]
    public void A_struct_that_was_never_assigned_is_named()
    {
        Json.Refuses(One(new ImmutableArray<int>[1]), "State.Value[0] is a default ImmutableArray", "assign it");
        Json.Refuses(One(default(JsonElement)), "State.Value is a default JsonElement");
    }

    [Fact]
    public void A_computed_property_that_throws_is_left_out()
    {
        Assert.Empty(Json.Copy(new Peeking()).Items);
        Assert.Equal(
            """{"Items":[7],"Top":7}""", Encoding.UTF8.GetString(Json.Codec.Write(new Peeking { Items = new([7]) }).Span));
    }

    [Fact]
    public void A_hash_code_is_never_stored()
    {
        var members = new HashSet<Hashed> { new("ann") };

        Assert.Equal("""[{"Id":"ann"}]""", Encoding.UTF8.GetString(Json.Codec.Write(members).Span));
    }

    [Fact]
    public void A_field_that_a_hook_rebuilds_is_not_stored_too()
    {
        var totalled = new Totalled();
        totalled.Add(5);

        Assert.Equal(10, Json.Copy(Json.Copy(totalled)).Add(5));
    }

    [Fact]
    public void A_class_that_would_fall_back_to_its_base_is_refused() =>
        Json.Refuses(One<Falling>(new Fallen(1)), "It holds a Fallen");

    [Fact]
    public void Options_need_no_resolver() =>
        Assert.Equal(1, new Storage(new JsonSerializerOptions(JsonSerializerDefaults.Web)).Copy(One(1)).Value);

    [Fact]
    public void A_state_that_is_too_deep_to_read_is_not_stored()
    {
        Link? Chain(int length) => length == 0 ? null : new Link(Chain(length - 1));
        var nested = JsonSerializer.Deserialize<JsonElement>(new string('[', 64) + new string(']', 64));

        Json.Copy(Chain(63));
        Json.Refuses(Chain(300), "State.Next.Next.Next is nested more than 64 levels deep", "MaxDepth");
        Json.Refuses(One(nested), "State is nested more than 64");
        Storage.With(options => options.MaxDepth = 200).Copy(Both(Chain(150), nested));
    }

    [Fact]
    public void A_set_behind_a_read_only_interface_keeps_its_comparer()
    {
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "Ann" };

        var copy = Json.Copy(Both<IEnumerable<string>, IReadOnlyCollection<string>>(names, names));

        Assert.Equal((true, true), (copy.First.Contains("ANN"), copy.Second.Contains("ANN")));
    }

    [Fact]
    public void A_sorted_dictionary_may_be_declared_as_a_collection_of_pairs()
    {
        var sorted = new SortedDictionary<string, int> { ["b"] = 1, ["a"] = 2 };

        Assert.Equal([.. sorted], Json.Copy(One<ICollection<KeyValuePair<string, int>>>(sorted)).Value);
    }

    [Fact]
    public void A_lazy_sequence_is_stored_as_its_elements() =>
        Assert.Equal([2, 4], Json.Copy(One(Enumerable.Range(1, 2).Select(number => 2 * number))).Value);

    [Fact]
    public void Ordinary_records_and_classes_are_not_read_back()
    {
        var contracts = JsonContracts.Of(Json.Plain);
        Type[] plain = [typeof(Defaults), typeof(Link), typeof(Prefilled), typeof(Box<(int, List<Guid?>)>), typeof(Assigned)];

        Assert.All(plain, type => Assert.False(contracts.GraphOf(type).MayDiffer, type.Name));
        Assert.False(JsonContracts.Of(new JsonRaftCodec(SparseJson.Default)).GraphOf(typeof(Defaults)).MayDiffer);
    }

    [GeneratedRegex("[a-z]")]
    private static partial Regex Letters();

    internal sealed record Defaults(int Limit = 5)
    {
        public string? Name { get; set; } = "unnamed";

        public int Retries { get; set; } = 3;

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Tag { get; set; } = "new";

        public string? Note { get; set; }

        public int Count { get; set; }
    }

    internal sealed class Demanding
    {
        public required string? Name { get; init; }
    }

    internal sealed record Doubled(int Number)
    {
        public int Number { get; } = 2 * Number;
    }

    internal sealed class Prefixed
    {
        public Prefixed(string name)
        {
            Name = name;
            Name = "#" + Name;
        }

        public string Name { get; }
    }

    internal sealed class Assigned
    {
        public Assigned(string name, int size)
        {
            Name = name;
            Size = size;
        }

        public string Name { get; }

        public int Size { get; set; }
    }

    internal sealed record Trimmed(string Name)
    {
        public string Name { get; init; } = Name.Trim();
    }

    internal sealed record Positive(int Number)
    {
        public int Number { get; init; } = Number > 0 ? Number : throw new ArgumentException("It must be positive.");
    }

    internal sealed class Audited
    {
        public int Changes { get; set; }

        public int Balance { get; set => (field, Changes) = (value, Changes + 1); }
    }

    internal sealed class Clamped
    {
        public int Level { get; set => field = Math.Min(value, 10); }
    }

    internal sealed class Sorting : IJsonOnDeserialized
    {
        public List<int> Items { get; set; } = [];

        public void OnDeserialized() => Items.Sort();
    }

    internal sealed class Populated
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public List<int> Filled { get; } = [1];
    }

    internal sealed class Prefilled
    {
        public List<int> Items { get; } = [1];
    }

    internal class Hidden
    {
        public int Id { get; set; }
    }

    internal sealed class Hiding : Hidden
    {
        public new string? Id { get; set; }
    }

    internal record Overridden(string Name)
    {
        public virtual string Name { get; init; } = Name;
    }

    internal sealed record Overriding(string Name) : Overridden(Name)
    {
        public override string Name { get; init; } = Name;
    }

    internal sealed class Closed
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Reason { get; private set; }

        public void Close() => Reason = "sold";
    }

    internal sealed class Wrapper
    {
        private readonly Lock _lock = new();
        private readonly Hidden _inner = new();

        public int Add()
        {
            lock (_lock) return ++_inner.Id;
        }
    }

    internal sealed class Titled : List<int>
    {
        public string? Title { get; set; }
    }

    internal sealed class Hashed(string id)
    {
        private int? _hash;

        public string Id { get; } = id;

        public override bool Equals(object? obj) => (obj as Hashed)?.Id == Id;

        public override int GetHashCode() => _hash ??= Id.GetHashCode(StringComparison.Ordinal);
    }

    internal sealed class Totalled : IJsonOnDeserialized
    {
        private int _total;

        public List<int> Items { get; set; } = [];

        public int Add(int item)
        {
            Items.Add(item);
            return _total += item;
        }

        public void OnDeserialized() => _total += Items.Sum();
    }

    [JsonPolymorphic(UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType)]
    [JsonDerivedType(typeof(Falling), "falling")]
    internal record Falling;

    internal sealed record Fallen(int Number) : Falling;

    internal sealed class Peeking
    {
        public Stack<int> Items { get; set; } = new();

        public int Top => Items.Peek();
    }

    internal sealed record Link(Link? Next, int Number = 0);

    [JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
    [JsonSerializable(typeof(Defaults))]
    internal sealed partial class SparseJson : JsonSerializerContext;
}
