using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.States;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>An older program keeps what a newer one stored. Here it knows no property whose name is in lower case.</summary>
public sealed partial class UnknownMembersTests
{
    private const string Three = "{'Lines':[{'Id':1,'Count':1,'n':1},{'Id':2,'Count':1,'n':2},{'Id':3,'Count':1,'n':3}]}";

    private static readonly StateCodec[] Codecs =
    [
        StateCodec.Of(new JsonRaftCodec(
            new JsonSerializerOptions(JsonSerializerOptions.Default)
            {
                DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            })),
        StateCodec.Of(new JsonRaftCodec(OrderJson.Default)),
    ];

    [Fact]
    public void Objects_and_structs_keep_them_when_they_are_copied() => Becomes(
        "{'zip':[1,{'a':2}],'One':{'n':'x','Id':1,'Count':1},'Price':{'Amount':1,'currency':'EUR'}}",
        order => order with { One = order.One! with { Count = 2 }, Price = new Money(5) },
        "{'One':{'Id':1,'Count':2,'n':'x'},'Price':{'Amount':5,'currency':'EUR'},'zip':[1,{'a':2}]}");

    [Fact]
    public void What_a_command_removes_takes_them_along() =>
        Becomes("{'One':{'Id':1,'Count':1,'n':1},'n':2}", order => order with { One = null }, "{'n':2}");

    [Fact]
    public void The_values_of_a_dictionary_keep_them_by_key_and_a_removed_key_stays_removed() => Becomes(
        "{'ByName':{'n':{'Id':1,'Count':1,'n':1},'b':{'Id':2,'Count':1,'n':2}}}",
        order => order with { ByName = new() { ["b"] = new(2, 9) } },
        "{'ByName':{'b':{'Id':2,'Count':9,'n':2}}}");

    [Fact]
    public void An_unchanged_element_keeps_them_wherever_it_moves() => Becomes(
        Three,
        order => order with { Lines = [order.Lines![2], new(4, 1), order.Lines[0], order.Lines[1]] },
        "{'Lines':[{'Id':3,'Count':1,'n':3},{'Id':4,'Count':1},{'Id':1,'Count':1,'n':1},{'Id':2,'Count':1,'n':2}]}");

    [Fact]
    public void A_changed_element_keeps_them_at_its_position() => Becomes(
        Three,
        order => order with { Lines = [order.Lines![0], order.Lines[1] with { Count = 5 }] },
        "{'Lines':[{'Id':1,'Count':1,'n':1},{'Id':2,'Count':5,'n':2}]}");

    [Fact]
    public void A_set_that_is_read_in_another_order_keeps_them() => Becomes(
        "{'Sorted':[{'Id':2,'Count':1,'n':2},{'Id':1,'Count':1,'n':1}]}",
        order => order,
        "{'Sorted':[{'Id':1,'Count':1,'n':1},{'Id':2,'Count':1,'n':2}]}");

    [Fact]
    public void Another_derived_type_does_not_inherit_them()
    {
        const string Stored = "{'Payment':{'$type':'card','n':1}}";
        Becomes(Stored, order => order with { Payment = new Card() }, Stored);
        Becomes(Stored, order => order with { Payment = new Cash() }, "{'Payment':{'$type':'cash'}}");
    }

    [Fact]
    public void An_ignored_property_is_known_and_dropped() => Becomes("{'Retired':1,'n':2}", order => order, "{'n':2}");

    [Fact]
    public void An_unknown_collection_keeps_the_mark_of_its_comparer() =>
        Becomes("{'n':{\t\t\t\t\t'a':1}}", order => order, "{'n':{\t\t\t\t\t'a':1}}");

    [Fact]
    public void A_command_fails_if_it_drops_an_object_that_has_them_and_makes_another_of_its_type()
    {
        Loses(Three, order => order with { Lines = [order.Lines![1] with { Count = 5 }] });
        Loses(Three, order => order with { Lines = [order.Lines![0] with { Id = 9 }, .. order.Lines[1..]] });
        Loses(Three, order => order with { Lines = order.Lines![1..], One = order.Lines[0] });
        Loses("{'ByName':{'a':{'Id':1,'Count':1,'n':1}}}", order => order with { ByName = new() { ["b"] = order.ByName!["a"] } });
        Becomes(
            "{'Lines':[{'Id':1,'Count':1,'n':1}]}",
            order => order with { Lines = [], Price = new Money(1) },
            "{'Price':{'Amount':1},'Lines':[]}");
    }

    [Fact]
    public void With_references_they_are_kept_or_the_command_fails()
    {
        const string Stored = "{'$id':'1','First':{'$id':'2','Value':1,'n':2},'Second':{'$ref':'2'},'n':1}";
        var codec = Storage.With(options => options.ReferenceHandler = ReferenceHandler.Preserve).Codec;
        string After(string stored, Action<Linked> command) => Run(codec, stored, (Linked state) =>
        {
            command(state);
            return state;
        });

        Assert.Equal(Stored.Replace("'Value':1", "'Value':5"), After(Stored, state => state.Second!.Value = 5));
        Assert.Throws<ActorDefinitionException>(() => After(Stored, state => state.First = null));
        Assert.Throws<ActorDefinitionException>(() => After("{'$id':'1','n':{'$id':'2'}}", state => state.First = new()));
    }

    private static void Loses(string stored, Func<Order, Order> command) => Assert.All(Codecs, codec => Assert.Contains(
        "would lose the stored member n,", Assert.Throws<ActorDefinitionException>(() => Run(codec, stored, command)).Message));

    private static string Run<T>(StateCodec codec, string stored, Func<T, T> command)
    {
        var state = codec.ReadState<T>(Encoding.UTF8.GetBytes(stored.Replace('\'', '"')), out var unknown);
        return Encoding.UTF8.GetString(codec.WriteState(command(state), unknown).Span).Replace('"', '\'');
    }

    /// <summary>The expected text leaves out what is null.</summary>
    private static void Becomes(string stored, Func<Order, Order> command, string expected)
    {
        foreach (var codec in Codecs) Assert.Equal(expected, Nulls().Replace(Run(codec, stored, command), ""));
    }

    [GeneratedRegex(@"(?<={)('\w+':null,?)+|,'\w+':null")]
    private static partial Regex Nulls();

    internal sealed class Linked
    {
        public Cell? First { get; set; }

        public Cell? Second { get; set; }
    }

    internal sealed class Cell
    {
        public int Value { get; set; }
    }

    internal sealed record Line(int Id, int Count) : IComparable<Line>
    {
        public int CompareTo(Line? other) => Id.CompareTo(other?.Id);
    }

    internal readonly record struct Money(int Amount);

    [JsonDerivedType(typeof(Card), "card")]
    [JsonDerivedType(typeof(Cash), "cash")]
    internal abstract record Payment;

    internal sealed record Card : Payment;

    internal sealed record Cash : Payment;

    internal sealed record Order(
        Line? One, Money? Price, Dictionary<string, Line>? ByName, List<Line>? Lines, SortedSet<Line>? Sorted, Payment? Payment)
    {
        [JsonIgnore]
        public int Retired { get; set; }
    }

    [JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
    [JsonSerializable(typeof(Order))]
    internal sealed partial class OrderJson : JsonSerializerContext;
}
