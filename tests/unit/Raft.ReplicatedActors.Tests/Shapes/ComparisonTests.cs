using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Shapes;

public sealed class ComparisonTests
{
    private static readonly JsonSerializerOptions Plain = JsonSerializerOptions.Default;
    private static readonly JsonSerializerOptions Camel = new() { PropertyNamingPolicy = JsonNamingPolicy.CamelCase };
    private static readonly JsonSerializerOptions Texts = new() { Converters = { new JsonStringEnumConverter() } };
    private static readonly JsonSerializerOptions References = new() { ReferenceHandler = ReferenceHandler.Preserve };

    public enum Plan { Free, Paid, Banned }

    public enum Inserted { Free, Trial, Paid, Banned }

    public enum Appended { Free, Paid, Banned, Gold }

    public enum Replaced { Free, Paid, Gold }

    public enum Aliased { Standard, Free = Standard, Paid }

    public enum Separate { Free, Paid, Standard }

    [Flags]
    public enum Rights { None = 0, Read = 1, Write = 2, Admin = 4 }

    [Flags]
    public enum Swapped { None = 0, Read = 1, Admin = 2, Write = 4 }

    [Fact]
    public void Ordinary_changes_misread_nothing()
    {
        AssertSafe<Score, ScoreAndName>();
        AssertSafe<ScoreAndName, Score>();
        AssertSafe<Score, KeptName>();
        AssertSafe<Score, GivenUp>();
        AssertSafe<Score, Acknowledged>();
        AssertSafe<Box<int>, Box<long>>();
        AssertSafe<Box<int>, Box<int?>>();
        AssertSafe<Box<long>, Box<decimal>>();
        AssertSafe<Box<float>, Box<double>>();
        AssertSafe<Box<Guid>, Box<string>>();
        AssertSafe<Box<int[]>, Box<IReadOnlyList<long>>>();
        AssertSafe<Box<Dictionary<int, Score>>, Box<SortedDictionary<long, ScoreAndName>>>();
        AssertSafe<Box<Plan>, Box<Appended>>();
        AssertSafe<Box<Score>, Box<JsonElement>>();
        AssertSafe<Tree<int>, Tree<long>>();
        AssertSafe<Box<Figure>, Box<Figure>>();
        AssertSafe<Box<Plan>, Box<Inserted>>(Texts, Texts);
        AssertSafe<Box<Plan>, Box<Plan>>(Plain, Texts);
        AssertSafe<Box<Dictionary<Plan, int>>, Box<Dictionary<Inserted, int>>>();
        AssertSafe<Score, Score>(Plain, JsonSerializerOptions.Web);
    }

    [Fact]
    public void A_renamed_member_is_found_wherever_it_is()
    {
        const string Why = "Credits.Points is gone and Credit is new";
        Assert.StartsWith(Why, Find<Score, Credits>(new(1)));
        Assert.StartsWith(Why, Find<Box<Score>, Box<Credits>>(new(new(1))));
        Assert.StartsWith(Why, Find<List<Score[]>, List<Credits[]>>([[], [new(1)]]));
        Assert.StartsWith(Why, Find<Dictionary<string, Score>, Dictionary<string, Credits>>(new() { ["a"] = new(1) }));
        Assert.StartsWith(Why, Find<Tree<Score?>, Tree<Credits?>>(new(null, [new(null, [new(new(1), [])])])));
        Assert.StartsWith(Why, Find<List<Score>, List<Credits>>([new(1)], References, References));
        Assert.Null(Find<List<Score>, List<Credits>>([]));
    }

    [Fact]
    public void A_member_that_moves_or_changes_its_spelling_counts_as_renamed()
    {
        Assert.Contains("Points is gone and Value is new", Find<Score, Box<Score>>(new(1)));
        Assert.Contains("Value is gone and Points is new", Find<Box<Score>, Score>(new(new(1))));
        Assert.Contains("Points is gone and Value is new", Find<Score, Box<List<long>>>(new(1)));
        Assert.Contains("Points is gone and points is new", Find<Score, Score>(new(1), Plain, Camel));
    }

    [Fact]
    public void Any_removal_beside_an_addition_is_held_with_the_line_that_acknowledges_it()
    {
        Assert.Contains("put [FormerMember(\"Points\")] on Box<String>", Find<Score, Box<string>>(new(1)));
        Assert.Contains("Points is gone and Value is new", Find<Score, Box<Plan>>(new(1)));
    }

    [Fact]
    public void A_stored_member_is_neither_overwritten_by_a_computed_one_nor_given_up_by_a_forwarder()
    {
        Assert.Contains("Points is stored, and now computed", Find<Score, Constant>(new(1)));
        Assert.Contains("Points is gone and Credit is new", Find<Score, Forwarding>(new(1)));
    }

    [Fact]
    public void A_text_is_not_read_as_bytes() => Assert.NotNull(Find<Box<string>, Box<byte[]>>(new("abcd")));

    [Fact]
    public void A_field_takes_the_name_that_the_error_advises_from_a_computed_property() => AssertSafe<Score, Clamped>();

    [Fact]
    public void The_elements_of_a_tuple_must_keep_their_places() =>
        Assert.Contains("Yes", Find<Votes, SwappedVotes>(new((3, 1))));

    [Fact]
    public void The_elements_of_a_tuple_that_a_base_class_names_must_keep_their_places() =>
        Assert.Contains("Yes", Find<Poll, SwappedPoll>(new((3, 1))));

    [Fact]
    public void A_build_that_had_neither_member_shows_that_they_are_unrelated()
    {
        var (stored, current) = (ShapeOf<Score>(Plain), ShapeOf<Credits>(Plain));

        Assert.Empty(new Comparison(stored, current, [new(ShapeOf<Bare>(Plain), IsLater: true)]).Reasons);
        Assert.Empty(new Comparison(stored, current, [new(ShapeOf<Box<string>>(Plain), IsLater: true, IsStrict: false)]).Reasons);
        Assert.NotEmpty(new Comparison(stored, current, [new(ShapeOf<Box<string>>(Plain), IsLater: true)]).Reasons);
        Assert.NotEmpty(new Comparison(stored, current, [new(ShapeOf<Box<string>>(Plain), IsLater: false)]).Reasons);
        Assert.NotEmpty(new Comparison(stored, current, [new(ShapeOf<Both>(Plain), IsLater: true)]).Reasons);
    }

    [Fact]
    public void A_member_that_an_older_build_wrote_back_is_compared_with_the_shape_that_introduced_it()
    {
        var comparison = new Comparison(
            ShapeOf<Score>(Plain), ShapeOf<Tiered<Inserted>>(Plain), [new(ShapeOf<Tiered<Plan>>(Plain), IsLater: true)]);

        Assert.Contains("Banned as 2", comparison.FindIn("""{"Points":1,"Tier":2}"""u8.ToArray()));
        Assert.Null(comparison.FindIn("""{"Points":1}"""u8.ToArray()));
    }

    [Fact]
    public void An_enum_is_misread_only_in_the_members_that_have_changed()
    {
        Assert.Equal(
            "Box<Inserted>.Value has stored Banned as 2, which is now Inserted.Paid (keep Banned = 2)",
            Find<Box<Plan>, Box<Inserted>>(new(Plan.Banned)));
        Assert.Null(Find<Box<Plan>, Box<Inserted>>(new(Plan.Free)));
        Assert.Contains("is now Replaced.Gold", Find<Box<Plan?>, Box<Replaced?>>(new(Plan.Banned)));
        Assert.Contains("Plan no longer has", Find<Box<Appended>, Box<Plan>>(new(Appended.Gold)));
        Assert.Null(Find<Box<Appended>, Box<Plan>>(new(Appended.Banned)));
        Assert.Contains("Write as 2", Find<Box<Rights>, Box<Swapped>>(new(Rights.Read | Rights.Write)));
        Assert.Null(Find<Box<Rights>, Box<Swapped>>(new(Rights.Read)));
    }

    [Fact]
    public void An_enum_that_is_stored_as_text_needs_its_texts()
    {
        Assert.Contains("\"Banned\"", Find<Box<Plan>, Box<Replaced>>(new(Plan.Banned), Texts, Texts));
        Assert.Contains("\"Banned\"", Find<Box<Plan>, Box<Plan>>(new(Plan.Banned), Texts, Plain));
        Assert.Contains("\"Banned\"", Find<Named<Plan>, Named<Replaced>>(new(Plan.Banned)));
        Assert.Contains("a key of", Find<Dictionary<Plan, int>, Dictionary<Replaced, int>>(new() { [Plan.Banned] = 1 }));
        AssertSafe<Named<Plan>, Named<Inserted>>();
    }

    [Fact]
    public void A_changed_type_is_misread_where_it_loses_something()
    {
        Assert.Equal(
            "Box<List<String>>.Value has changed from string to List<String>", Find<Box<string>, Box<List<string>>>(new("555")));
        Assert.NotNull(Find<Box<long>, Box<int>>(new(long.MaxValue)));
        Assert.Null(Find<Box<long>, Box<int>>(new(7)));
        Assert.NotNull(Find<Box<decimal>, Box<float>>(new(1234567.89m)));
        Assert.NotNull(Find<Box<long>, Box<double>>(new(long.MaxValue - 1)));
        Assert.NotNull(Find<Box<int?>, Box<int>>(new(null)));
        Assert.Null(Find<Box<int?>, Box<int>>(new(1)));
        Assert.NotNull(Find<Box<int>, Box<Plan>>(new(1)));
        Assert.NotNull(Find<Box<DateTime>, Box<DateTimeOffset>>(new(DateTime.MinValue.AddYears(2000))));
        Assert.NotNull(Find<Box<List<int>>, Box<HashSet<int>>>(new([1, 1])));
        Assert.Null(Find<Box<List<int>>, Box<HashSet<int>>>(new([1, 2])));
        Assert.NotNull(Find<Box<Dictionary<string, int>>, Box<Score>>(new(new() { ["a"] = 1 })));
        Assert.Equal("Demanding.Name is new and required", Find<Score, Demanding>(new(1)));
    }

    [Fact]
    public void A_derived_type_must_keep_its_discriminator_and_its_members()
    {
        Assert.Contains("Square with $type 2, which is now unknown", Find<Figure, Fewer.Figure>(new Square(1)));
        Assert.Contains("Radius is gone and Diameter is new", Find<Figure, Fewer.Figure>(new Circle(1)));
        Assert.Contains("which is now Square", Find<Figure, Crossed.Figure>(new Circle(1)));
    }

    [Fact]
    public void A_member_of_an_enum_that_was_stored_under_its_alias_must_keep_that()
    {
        var parted = Find<Dictionary<Aliased, int>, Dictionary<Separate, int>>(new() { [Aliased.Free] = 1 });

        Assert.Contains("which is now another member of Separate", parted);
        Assert.Null(Find<Dictionary<Aliased, int>, Dictionary<Separate, int>>(new() { [Aliased.Paid] = 1 }));
    }

    [Fact]
    public void A_member_that_moves_to_a_derived_type_holds_the_objects_of_the_other_types()
    {
        Assert.StartsWith("Pet.Breed has moved to Dog", Find<Lone.Pet, Moved.Pet>(new("pug")));
        Assert.StartsWith("Cat.Breed has moved to Dog", Find<Inherited.Pet, Moved.Pet>(new Inherited.Cat("manx")));
        Assert.Null(Find<Inherited.Pet, Moved.Pet>(new Inherited.Dog("pug")));
        AssertSafe<Inherited.Pet, Declared.Pet>();
    }

    [Fact]
    public void A_stack_and_a_list_do_not_read_each_other_unless_release_0_5_has_served_the_change()
    {
        Assert.Contains("upside down", Find<Stack<int>, int[]>(new([1, 2])));
        Assert.Contains("upside down", Find<Queue<int>, ImmutableStack<int>>(new([1, 2])));
        Assert.Contains("upside down", Find<List<int>, PlateStack>([1, 2]));
        Assert.Null(Find<List<int>, Stack<int>>([1]));
        AssertSafe<Stack<int>, ImmutableStack<long>>();
        AssertSafe<List<int>, Queue<int>>();

        var (list, stack, former) = (ShapeOf<List<int>>(Plain), ShapeOf<Stack<int>>(Plain), ShapeOf<Stack<int>>(Plain));
        former.Types![former.Root].Stack = null;
        Assert.Empty(new Comparison(former, stack, []).Reasons);
        Assert.NotEmpty(new Comparison(former, list, []).Reasons);
        Assert.Empty(new Comparison(list, stack, [new(former, IsLater: true)]).Reasons);
        Assert.NotEmpty(new Comparison(list, stack, [new(stack, IsLater: true)]).Reasons);
    }

    [Fact]
    public void The_text_of_a_shape_does_not_depend_on_the_order_of_members_and_never_changes()
    {
        Assert.Equal(
            """{"root":"ScoreAndName","types":{"ScoreAndName":{"members":{"Name":"string","Points":"int"}}}}""",
            ShapeOf<ScoreAndName>(Plain).ToText().ToStringUtf8());
    }

    private static Shape ShapeOf<T>(JsonSerializerOptions options) =>
        Shape.Parse(ShapeBuilder.Of(new JsonRaftCodec(options), typeof(T)).ToText());

    private static Comparison Compare<TOld, TNew>(JsonSerializerOptions? old, JsonSerializerOptions? now) =>
        new(ShapeOf<TOld>(old ?? Plain), ShapeOf<TNew>(now ?? Plain), []);

    private static void AssertSafe<TOld, TNew>(JsonSerializerOptions? old = null, JsonSerializerOptions? now = null) =>
        Assert.Empty(Compare<TOld, TNew>(old, now).Reasons);

    private static string? Find<TOld, TNew>(TOld value, JsonSerializerOptions? old = null, JsonSerializerOptions? now = null)
    {
        var comparison = Compare<TOld, TNew>(old, now);
        Assert.NotEmpty(comparison.Reasons);
        return comparison.FindIn(StateCodec.Of(new JsonRaftCodec(old ?? Plain)).Write(value));
    }

    public sealed record Box<T>(T Value);

    public sealed record Named<T>([property: JsonConverter(typeof(JsonStringEnumConverter))] T Value);

    public sealed record Tree<T>(T Value, Tree<T>[] Children);

    public sealed record Score(int Points);

    public sealed record Credits(long Credit);

    public sealed record Both(int Points, long Credit);

    public sealed record Tiered<T>(int Points, T Tier);

    public sealed record ScoreAndName(int Points, string Name);

    public sealed record KeptName([property: JsonPropertyName("Points")] int Credit);

    public sealed record GivenUp(int Credit)
    {
        [JsonIgnore]
        public int Points { get; set; }
    }

    public sealed record Bare;

    public sealed record Constant
    {
        public int Points => 7;
    }

    public sealed record Forwarding(int Credit)
    {
        [JsonIgnore]
        public int Points => Credit;
    }

    public sealed class Clamped
    {
        [JsonPropertyName("Points")]
        private int _points;

        public int Points => Math.Max(0, _points);

        public void Add() => _points++;
    }

    [FormerMember("Points")]
    public sealed record Acknowledged(string Name);

    public sealed record Votes((int Yes, int No) Count);

    public sealed record SwappedVotes((int No, int Yes) Count);

    public abstract record Counted<T>(T Count);

    public sealed record Poll((int, int) Count) : Counted<(int Yes, int No)>(Count);

    public sealed record SwappedPoll((int, int) Count) : Counted<(int No, int Yes)>(Count);

    public sealed record Demanding(int Points)
    {
        public required string Name { get; init; }
    }

    [JsonDerivedType(typeof(Circle), 1)]
    [JsonDerivedType(typeof(Square), 2)]
    public abstract record Figure;

    public sealed record Circle(int Radius) : Figure;

    public sealed record Square(int Side) : Figure;

    public sealed class PlateStack : Stack<int>;

    public static class Lone
    {
        public sealed record Pet(string Breed);
    }

    public static class Inherited
    {
        [JsonDerivedType(typeof(Cat), 1)]
        [JsonDerivedType(typeof(Dog), 2)]
        public record Pet(string Breed);

        public sealed record Cat(string Breed) : Pet(Breed);

        public sealed record Dog(string Breed) : Pet(Breed);
    }

    public static class Moved
    {
        [JsonDerivedType(typeof(Cat), 1)]
        [JsonDerivedType(typeof(Dog), 2)]
        public record Pet;

        public sealed record Cat : Pet;

        public sealed record Dog(string Breed) : Pet;
    }

    public static class Declared
    {
        [JsonDerivedType(typeof(Cat), 1)]
        [JsonDerivedType(typeof(Dog), 2)]
        [FormerMember("Breed")]
        public record Pet;

        public sealed record Cat : Pet;

        public sealed record Dog(string Breed) : Pet;
    }

    public static class Fewer
    {
        [JsonDerivedType(typeof(Circle), 1)]
        public abstract record Figure;

        public sealed record Circle(int Diameter) : Figure;
    }

    public static class Crossed
    {
        [JsonDerivedType(typeof(Square), 1)]
        [JsonDerivedType(typeof(Circle), 2)]
        public abstract record Figure;

        public sealed record Circle(int Radius) : Figure;

        public sealed record Square(int Radius) : Figure;
    }
}
