using System.Collections.Concurrent;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.States;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>What would be lost fails the command that stores it, with the property and the remedy; nothing else does.</summary>
public sealed class LostStateTests
{
    private static readonly JsonRaftCodec Plain = new(JsonSerializerOptions.Default);
    private static readonly StateCodec Codec = StateCodec.Of(Plain);

    [Fact]
    public void A_derived_record_needs_its_attribute()
    {
        Keeps(new Payment());
        Loses<Payment>(new Card("4"), "State.Value. It holds a Card", "[JsonDerivedType(typeof(Card), \"Card\")] on Payment");
        Loses<List<Payment>>([new Payment(), new Card("4")], "State.Value[1]. It holds a Card");
        Keeps<Shape>(new Circle(1));
        Loses<Shape>(new Square(1), "[JsonDerivedType(typeof(Square), \"Square\")] on Shape");
        Loses<Shape>(new Dot(), "Dot", "$.Value", "[JsonDerivedType]");
    }

    [Fact]
    public void A_union_is_refused_because_its_case_would_be_lost() =>
        Loses<Tender>(new Card("4"), "Tender is a union", "[JsonDerivedType]");

    [Fact]
    public void An_object_may_hold_only_JSON()
    {
        Keeps<object?>(null);
        Keeps<object>(JsonSerializer.SerializeToElement(7));
        Loses<object>("text", "State.Value. It holds a String as an object", "JsonElement");
        Loses(new Dictionary<string, object> { ["a"] = 1 }, "It holds a Int32 as an object");
    }

    [Fact]
    public void A_private_field_is_written_only_if_no_constructor_restores_it()
    {
        var basket = new Basket(3);
        Keeps(basket);
        basket.Add("apple");
        Assert.Equal(["apple"], Storage.Default.Copy(basket).Items);
        Loses(new BigInteger(7), "another type than BigInteger, or add a [JsonConverter].");
    }

    [Fact]
    public void A_comparer_of_the_program_needs_a_class_that_sets_it()
    {
        Keeps(new Descending { 1, 2 });
        Loses(new SortedSet<int>([1, 2], new Descending().Comparer), "State.Value. It would lose its comparer");
    }

    [Fact]
    public void A_collection_must_be_readable_and_have_only_elements()
    {
        Loses(new ConcurrentBag<int> { 1 }, "can be written as JSON, but not read", "ConcurrentBag");
        Loses(new Named { Name = "ann" }, "State.Value.Name of Named");
    }

    [Fact]
    public void A_computed_property_loses_nothing() => Keeps(new Computed(3));

    [Fact]
    public void A_result_or_a_message_is_held_to_the_same_rule()
    {
        Assert.Throws<ActorDefinitionException>(() => Codec.Write<object>(7));
        Assert.Throws<ActorDefinitionException>(() => Codec.Write<Payment>(new Card("4")));
        Assert.Throws<ActorDefinitionException>(() => Codec.Write(new Holder<Payment>(new Card("4"))));
    }

    [Fact]
    public void Extension_data_may_hold_only_what_it_would_be_read_as()
    {
        Codec.Write(new Extensible { More = { ["count"] = JsonSerializer.SerializeToElement(5) } });

        Assert.Throws<ActorDefinitionException>(() => Codec.Write(new Extensible { More = { ["count"] = 5 } }));
    }

    [Fact]
    public void Extension_data_that_would_be_read_into_a_member_is_refused() => Assert.Throws<ActorDefinitionException>(
        () => Codec.Write(new Extensible { Price = 1, More = { ["Price"] = JsonSerializer.SerializeToElement(5) } }));

    [Fact]
    public void A_command_that_changes_a_collection_in_a_field_of_the_actor_fails()
    {
        ActorFields.RequireNoState(typeof(Hoarder));
        var services = new List<string>();
        var actor = (Hoarder)ActorFields.Watch(new Hoarder(services, TimeSpan.Zero));
        services.Add("changed by another");
        Assert.Equal(1, actor.UseCache());
        actor.Save(Codec);

        actor.Hoard();

        Assert.Equal(
            "Hoarder changed its field _seen, which is not replicated: move it into the state, or mark it with [NotStored] if it "
            + "may be lost at any time.",
            Assert.Throws<ActorDefinitionException>(() => actor.Save(Codec)).Message);
        Assert.Equal("{}"u8, actor.Save(Plain).Span);
    }

    private static void Keeps<T>(T value)
    {
        StoredJson.Require(Plain, [typeof(Holder<T>)]);
        Assert.Equal(Plain.Write(new Holder<T>(value)).ToArray(), Codec.WriteState(new Holder<T>(value), null).ToArray());
    }

    private static void Loses<T>(T value, params string[] parts)
    {
        var failure = Assert.Throws<ActorDefinitionException>(() => Codec.WriteState(new Holder<T>(value), unknown: null));
        Assert.All(parts, part => Assert.True(failure.Message.Contains(part, StringComparison.Ordinal), failure.Message));
    }

    internal sealed record Holder<T>(T Value);

    internal union Tender(Card, Circle);

    internal record Payment;

    internal sealed record Card(string Number) : Payment;

    [JsonDerivedType(typeof(Circle), "circle")]
    [JsonDerivedType(typeof(Square))]
    internal record Shape;

    internal sealed record Circle(int Radius) : Shape;

    internal sealed record Square(int Side) : Shape;

    internal sealed record Dot : Shape;

    internal sealed class Basket(int size)
    {
        private readonly List<string> _items = [];
        private readonly int[] _slots = new int[size];

        public int Size => _slots.Length;

        public IReadOnlyList<string> Items => _items;

        public void Add(string item) => _items.Add(item);
    }

    internal sealed class Descending() : SortedSet<int>(Comparer<int>.Create((one, other) => other.CompareTo(one)));

    internal sealed class Named : List<int>
    {
        public string? Name { get; set; }
    }

    internal sealed record Computed(int Number)
    {
        public object Summary => Number;

        public Payment Preferred => new Card("4");

        public ConcurrentBag<int> Bag => [Number];
    }

    internal sealed class Hoarder(List<string> services, TimeSpan delay) : ReplicatedActor<Payment>
    {
        private readonly List<string> _services = services;
        private readonly Dictionary<string, List<int>> _seen = new() { ["a"] = [] };

        [NotStored]
        private readonly List<TimeSpan> _cache = [];

        [NotStored]
        public int Hits { get; set; }

        public int UseCache()
        {
            _cache.Add(delay);
            return Hits += _services.Count;
        }

        public void Hoard() => _seen["a"].Add(1);
    }

    private sealed class Extensible
    {
        public int Price { get; set; }

        [JsonExtensionData]
        public Dictionary<string, object> More { get; set; } = [];
    }
}
