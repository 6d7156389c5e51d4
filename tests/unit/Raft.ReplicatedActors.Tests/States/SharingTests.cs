using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;
using static Raft.ReplicatedActors.Tests.States.Hold;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>An object that two paths of a state share stays one, or can't change, or fails the command.</summary>
public sealed class SharingTests
{
    private static readonly Storage Json = Storage.Default;
    private static readonly Storage Preserving = Storage.With(options => options.ReferenceHandler = ReferenceHandler.Preserve);
    private static readonly Storage Cutting = Storage.With(options => options.ReferenceHandler = ReferenceHandler.IgnoreCycles);

    [Fact]
    public async Task A_command_that_puts_a_line_into_a_list_and_a_dictionary_fails_with_both_paths()
    {
        using var bank = new Bank(actors => actors.Add<Cart>(), decides: true);
        var cart = bank.Actors.Get<Cart>("ann");

        var failure = await Assert.ThrowsAsync<ActorFailedException>(() => cart.AskAsync(new Put("a")));

        Assert.StartsWith("State.Lines[0] and State.ByProduct[\"a\"] are the same", failure.Message, StringComparison.Ordinal);
        Assert.Contains("ReferenceHandler.Preserve", failure.Message, StringComparison.Ordinal);
        Assert.Empty(bank.Machine.Actors);
    }

    [Fact]
    public async Task With_preserved_references_the_line_stays_one()
    {
        using var bank = new Bank(actors => actors.Add<Cart>().Codec = Preserving.Plain, decides: true);
        var cart = bank.Actors.Get<Cart>("ann");

        for (var total = 1; total <= 3; total++) Assert.Equal(total, await cart.AskAsync(new Put("a")));
    }

    [Fact]
    public void Whatever_can_change_may_not_be_shared()
    {
        var (line, list, map) = (new Line(), new List<int>(), new Dictionary<string, int>());
        var special = new Special();
        const string Paths = "State.First and State.Second are the same object";
        Json.Refuses(Twice(line), Paths);
        Json.Refuses(Twice(list), Paths);
        Json.Refuses(Twice(new int[1]), Paths);
        Json.Refuses(Twice(new JsonObject()), Paths);
        Json.Refuses(Both<IReadOnlyList<int>, IList<int>>(list, list), Paths);
        Json.Refuses(Both(list, list.AsReadOnly()), Paths);
        Json.Refuses(Both<Dictionary<string, int>, IEnumerable<string>>(map, map.Keys), Paths);
        Json.Refuses(Twice(new Frozen<List<int>>(list)), "State.First.Value and State.Second.Value");
        Json.Refuses(One(ImmutableArray.Create(line, line)), "State.Value[0] and State.Value[1]");
        Json.Refuses(One<(Line, Line)?>((line, line)), "State.Value.Item1 and State.Value.Item2");
        Json.Refuses(Both<Part, Special>(special, special), Paths);
    }

    [Fact]
    public void What_nothing_can_change_may_be_shared()
    {
        var order = new Frozen<IReadOnlyList<string>>(new List<string> { "a" });
        Keeps(Twice("text"));
        Keeps(Twice(Array.Empty<int>()));
        Keeps(Twice(ImmutableList.Create(1)));
        Keeps(Twice<IList<int>>(ImmutableList.Create(1)));
        Keeps(Twice(Currency.Default));
        Keeps(Both(new List<Frozen<IReadOnlyList<string>>> { order, order, order with { } }, new List<string>()));

        static void Keeps<T>(T state) =>
            Assert.Equal(JsonSerializer.Serialize(state), JsonSerializer.Serialize(Json.Copy(state)));
    }

    [Fact]
    public void Bytes_count_as_a_value() => Assert.Equal([7], Json.Copy(Twice<byte[]>([7])).Second);

    [Fact]
    public void A_set_would_not_find_the_copy_of_an_object_that_equals_only_itself() =>
        Json.Refuses(Both(new HashSet<Currency> { Currency.Default }, Currency.Default), "State.First[0] and State.Second");

    [Fact]
    public void A_path_that_is_computed_or_restored_after_reading_shares_nothing()
    {
        var line = new Line();

        var copy = Json.Copy(new Indexed { Lines = [line], Newest = line });

        Assert.Same(copy.Lines[0], copy.Newest);
    }

    [Fact]
    public void A_message_may_hold_an_object_twice() => Assert.False(Json.Codec.Write(Twice(new Line())).IsEmpty);

    [Fact]
    public void A_cycle_is_named_or_preserved_and_never_cut()
    {
        var root = new Node();
        root.Children.Add(new Node { Parent = root });
        const string Cycle = "State.Value.Children[0].Parent refers back to State.Value";

        Json.Refuses(One(root), Cycle, "[JsonIgnore]");
        Cutting.Refuses(One(root), Cycle, "IgnoreCycles");
        var copy = Preserving.Copy(root);

        Assert.Same(copy, copy.Children[0].Parent);
        Assert.Throws<ActorDefinitionException>(() => Cutting.Codec.Write(root));
        Assert.Single(Cutting.Copy(new Node { Children = [new Node()] }).Children);
    }

    [Fact]
    public void What_preserved_references_do_not_cover_is_refused()
    {
        Preserving.Refuses(Twice(new int[1]), "State.First and State.Second", "does not cover");
        Preserving.Refuses(Twice(new Line()), "not read", "setters");
    }

    public sealed record Put(string Product) : ICommand<int>;

    public sealed class Line
    {
        public int Count { get; set; }
    }

    public sealed class CartState
    {
        public List<Line> Lines { get; set; } = [];

        public Dictionary<string, Line> ByProduct { get; } = [];
    }

    public sealed class Cart : ReplicatedActor<CartState>
    {
        public int Handle(Put put)
        {
            if (!State.ByProduct.TryGetValue(put.Product, out var line))
                State.Lines.Add(State.ByProduct[put.Product] = line = new());
            line.Count++;
            return State.Lines.Sum(one => one.Count);
        }
    }

    internal sealed record Frozen<T>(T Value);

    internal sealed class Currency(string code)
    {
        public static Currency Default { get; } = new("EUR");

        public string Code { get; } = code;
    }

    [JsonDerivedType(typeof(Special), "special")]
    internal abstract class Part;

    internal sealed class Special : Part
    {
        public int Size { get; set; }
    }

    internal sealed class Indexed : IJsonOnDeserialized
    {
        public List<Line> Lines { get; set; } = [];

        public Line? Newest { get; set; }

        public Line? Oldest => Lines.FirstOrDefault();

        public void OnDeserialized() => Newest = Lines.LastOrDefault();
    }

    internal sealed class Node
    {
        public Node? Parent { get; set; }

        public List<Node> Children { get; set; } = [];
    }
}
