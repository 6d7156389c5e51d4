using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Shapes;

/// <summary>A stored value is used only if writing it back gives its stored members.</summary>
public sealed class WriteBackTests
{
    private const string Altered = "Credit.Balance gets another value when it is read";
    private const string Omitted = "Consent.MayShare was stored as null or zero by leaving it out";

    private static readonly JsonRaftCodec Json = new(JsonSerializerOptions.Default);

    public enum Plan { Free, Paid }

    [Fact]
    public void A_new_setter_holds_only_the_states_that_it_would_alter_and_a_rollback_has_them()
    {
        var clamped = InDebt().Deploy<Clamped.Credit>();

        Assert.Equal(ShapeOf<Free.Credit>().Id, ShapeOf<Clamped.Credit>().Id);
        Fails.With<ActorFailedException>(Altered, () => clamped.Read("ann", state => state.Balance));
        Fails.With<ActorFailedException>(Altered, () => clamped.Change("ann", state => state.Balance++));
        Fails.With<ActorFailedException>(Altered, () => clamped.Find(all => all));
        Assert.Equal("7", clamped.Read("bob", state => state.Balance));
        Assert.Equal("-500", clamped.Deploy<Free.Credit>().Read("ann", state => state.Balance));
    }

    [Fact]
    public void A_migration_gives_such_a_state_to_the_new_type_unless_its_old_type_alters_it_too()
    {
        var migrated = InDebt().Deploy<Debt>(actors => actors.Migrate((Free.Credit old) => new Debt(-old.Balance)));
        var altered = InDebt().Deploy<Debt>(actors => actors.Migrate((Clamped.Credit old) => new Debt(-old.Balance)));

        Assert.Equal("500", migrated.Read("ann", state => state.Owed));
        Fails.With<ActorFailedException>(Altered, () => altered.Read("ann", state => state.Owed));
    }

    [Fact]
    public void Such_an_actor_can_be_deleted()
    {
        using var eraser = new Bank(actors => actors.Add<Erased<Clamped.Credit>>("Thing"), decides: true);
        eraser.TakeOver(InDebt().Bank);

        Assert.True(eraser.Actors.Get<Erased<Clamped.Credit>>("ann").TellAsync(new Leave()).IsCompletedSuccessfully);

        Assert.Equal(["Thing/bob"], eraser.Machine.Actors.Select(actor => actor.Key));
    }

    [Fact]
    public void A_new_setter_holds_the_rows_that_it_would_alter_and_a_state_beside_its_rows()
    {
        var first = new Things<Ledger<Free.Credit>>();
        first.Change("ann", state => state.Rows = [new() { Balance = 1 }, new() { Balance = -1 }]);
        first.Change("bob", state => (state.Rows, state.Own) = ([new()], new() { Balance = -1 }));

        var clamped = first.Deploy<Ledger<Clamped.Credit>>();

        Assert.Equal("1", clamped.Read("ann", state => state.Rows[0].Balance));
        Fails.With<ActorFailedException>(Altered, () => clamped.Read("ann", state => state.Rows[1].Balance));
        Fails.With<ActorFailedException>(Altered, () => clamped.Read("bob", state => state.Own));
    }

    [Fact]
    public void An_import_that_a_setter_would_alter_is_refused()
    {
        var things = new Things<Clamped.Credit>();
        var lines = new Inspection.StateLines(things.Bank.Catalog, things.Bank.Catalog.Find("Thing")!);

        Fails.With<FormatException>(Altered, () => lines.Read("""{"name":"ann","state":{"Balance":-500}}"""));
        Assert.Equal("ann", lines.Read("""{"name":"ann","state":{ "Balance": 500 }}""").Name);
    }

    [Fact]
    public void An_altered_member_is_found_wherever_it_is()
    {
        Assert.StartsWith(Altered, Change<List<Clamped.Credit>>("[{'Balance':1},{'Balance':-1}]"));
        Assert.StartsWith(Altered, Change<Dictionary<string, Clamped.Credit>>("{'a':{'Balance':-1}}"));
        Assert.StartsWith(Altered, Change<HashSet<Clamped.Credit>>("[{'Balance':1},{'Balance':-1}]"));
        Assert.StartsWith(Altered, Change<Ledger<Clamped.Credit>>("{'Rows':[{'Balance':-1}]}"));
        Assert.StartsWith(Altered, Change<Figure>("{'$type':1,'Credit':{'Balance':-1}}"));
        Assert.StartsWith(Altered, Change<List<Clamped.Credit>>(
            "{'$id':'1','$values':[{'$id':'2','Balance':-1},{'$ref':'2'}]}",
            new() { ReferenceHandler = ReferenceHandler.Preserve }));
        Assert.StartsWith(Altered, Change<Clamped.Credit>("{'BALANCE':-1}", JsonSerializerOptions.Web));
        Assert.StartsWith("Trimmed.Name gets", Change<Trimmed>("{'Name':' a'}"));
        Assert.StartsWith("Wrapped.Balance gets", Change<Wrapped>("{'Balance':-1}"));
        Assert.StartsWith("Filtered.Names gets", Change<Filtered>("{'Names':['A','b']}"));
        Assert.StartsWith("Filtered.Names gets", Change<Filtered>("{'Names':null}"));
    }

    [Fact]
    public void A_hook_may_change_its_object_but_does_not_hide_a_setter_that_does()
    {
        Assert.Null(Change<Hooked>("{'Count':1,'Credit':{'Balance':1}}"));
        Assert.StartsWith(Altered, Change<Hooked>("{'Count':1,'Credit':{'Balance':-1}}"));
    }

    [Fact]
    public void Entries_that_a_later_build_finds_equal_are_not_merged()
    {
        Assert.Contains("loses elements", Change<List<HashSet<Trimmed>>>("[[],[{'Name':'a'},{'Name':' a'}]]"));
        Assert.Contains("loses elements", Change<Dictionary<Plan, int>>("{'Free':1,'0':2}"));
        Assert.Contains("loses elements", Change<Dictionary<Named, int>>(
            "[{'Key':{'Name':'a','Size':1},'Value':1},{'Key':{'Name':'a','Size':2},'Value':2}]"));
    }

    [Fact]
    public void Order_spelling_and_members_that_only_one_side_has_are_no_difference()
    {
        Assert.Null(Change<SortedSet<int>>("[3,1,2]"));
        Assert.Null(Change<SortedSet<Named>>("[{'Name':'b','Size':1},{'Size':2,'Name':'\\u0061'}]"));
        Assert.Null(Change<SortedDictionary<string, double>>("{'b':1.0,'\\u0061':10e-1,'c':0.10000000000000001}"));
        Assert.Null(Change<Dictionary<Plan, DateTime>>("{'1':'2020-01-01T05:00:00.000+05:00'}"));
        Assert.Null(Change<Dictionary<DateTime, int>>("{'2020-01-01T05:00:00+05:00':1}"));
        Assert.Null(Change<Dictionary<Named, int>>("{}"));
        Assert.Null(Change<Spelled>("{'Plan':1,'Count':2,'Twice':'stale','Former':1,'Unknown':1,'Salted':'x1'}"));
        Assert.Null(Change<Hooked>("{'Count':1}"));
    }

    [Fact]
    public void A_member_is_written_whatever_its_condition_says_so_a_new_initializer_changes_nothing()
    {
        var first = new Things<Sparse.Consent>();
        first.Change("ann", state => state.Name = "ann");

        Assert.Equal("false", first.Deploy<Eager.Consent>().Read("ann", state => state.MayShare));
    }

    [Fact]
    public void A_member_that_release_0_5_omitted_is_read_unless_it_would_get_a_new_initial_value()
    {
        var former = NamedShape.Of(new StoredShape(ShapeOf<Sparse.Consent>().Stored)
        {
            Text = (ShapeOf<Sparse.Consent>().Shape with { WritesDefaults = false }).ToText(),
        }, version: 1);
        var history = ShapeHistory.Empty.With(former).With(ShapeOf<Sparse.Consent>());
        string? Find<T>(string json) => history.WhyMisread(ShapeOf<T>(), Bytes(json), former.Id, text: null);

        Assert.Null(Find<Sparse.Consent>("{'Name':'ann'}"));
        Assert.Null(Find<Eager.Consent>("{'Name':'ann','MayShare':true}"));
        Assert.StartsWith(Omitted, Find<Eager.Consent>("{'Name':'ann'}"));
        Assert.Equal(former.Id, ShapeOf<Bare.Consent>().Id);
        Assert.StartsWith(Omitted, Find<Bare.Consent>("{'Name':'ann'}"));
    }

    [Fact]
    public void A_member_that_is_added_gets_its_initial_value()
    {
        var first = new Things<Named>();
        first.Change("bob", state => state.Name = "bob");

        Assert.Equal("true", first.Deploy<Eager.Consent>().Read("bob", state => state.MayShare));
    }

    [Fact]
    public void A_list_that_becomes_a_stack_is_held_until_it_is_migrated_and_no_stack_is_stored_meanwhile()
    {
        var first = new Things<Steps<List<string>>>();
        first.Change("ann", state => state.All = ["oldest", "newest"]);

        var stack = first.Deploy<Steps<Stack<string>>>();

        Fails.With<ActorFailedException>("upside down", () => stack.Read("ann", state => state.All.Peek()));
        Fails.With<ActorFailedException>("upside down", () => stack.Change("bob", state => state.All.Push("a")));
        var migrated = stack.Deploy<Undo>(actors => actors.Migrate((Steps<List<string>> old) => new Undo { All = new(old.All) }));
        Assert.Equal("\"newest\"", migrated.Read("ann", state => state.All.Peek()));
    }

    [Fact]
    public void A_list_that_becomes_a_set_is_held_if_its_order_would_change()
    {
        var first = new Things<Steps<List<string>>>();
        first.Change("ann", state => state.All = ["b", "a"]);
        first.Change("bob", state => state.All = ["a", "b"]);
        first.Change("eve", state => state.All = ["a"]);

        var sorted = first.Deploy<Steps<SortedSet<string>>>();
        var hashed = first.Deploy<Hashed>();

        Fails.With<ActorFailedException>("another order", () => sorted.Read("ann", state => state.All));
        Assert.Equal("2", sorted.Read("bob", state => state.All.Count));
        Fails.With<ActorFailedException>("lose its order", () => hashed.Read("bob", state => state.All));
        Assert.Equal("1", hashed.Read("eve", state => state.All.Count));
        Assert.Equal("\"b\"", first.Deploy<Steps<HashSet<string>>>().Read("ann", state => state.All.First()));
    }

    [Fact]
    public void A_value_is_read_a_second_time_only_if_its_type_needs_that_and_another_process_wrote_it()
    {
        var check = new ShapeCheck(Json, typeof(Counted));
        var own = StateCodec.Of(Json).WriteState(new Counted { Count = 1 }, unknown: null);
        var before = Counted.Sets;

        Assert.Null(check.FindMisreading(own, check.Text));
        Assert.Equal(before, Counted.Sets);
        Assert.Null(check.FindMisreading(Bytes("{'Count':2}"), check.Text));
        Assert.Null(check.FindMisreading(Bytes("{'Count':2}"), check.Text));
        Assert.Equal(before + 1, Counted.Sets);
        Assert.False(StateCodec.Of(Json).GraphOf(typeof(Dictionary<string, List<Free.Credit>>))!.MayAlter);
    }

    [Fact]
    public void A_value_that_brings_its_shape_is_compared_with_that_and_written_back()
    {
        var (check, writer) = (new ShapeCheck(Json, typeof(Clamped.Credit)), new ShapeCheck(Json, typeof(Named)).Text);

        Assert.StartsWith("Credit.Name is gone and Balance is new", check.FindMisreading(Bytes("{'Name':'a'}"), writer));
        Assert.StartsWith(Altered, check.FindMisreading(Bytes("{'Balance':-1}"), ByteString.Empty));
    }

    private static Things<Free.Credit> InDebt()
    {
        var things = new Things<Free.Credit>();
        things.Change("ann", state => state.Balance = -500);
        things.Change("bob", state => state.Balance = 7);
        return things;
    }

    private static NamedShape ShapeOf<T>() => NamedShape.Of(Json, ShapeRole.State, "Thing", typeof(T));

    private static byte[] Bytes(string json) => Encoding.UTF8.GetBytes(json.Replace('\'', '"'));

    private static string? Change<T>(string json, JsonSerializerOptions? options = null)
    {
        var codec = StateCodec.Of(options is null ? Json : new JsonRaftCodec(options));
        _ = codec.ReadState<T>(Bytes(json), out _);
        return new WriteBack(codec, typeof(T)).FindChange(Bytes(json));
    }

    internal sealed class Erased<TState> : ReplicatedActor<TState>
    {
        public void Handle(Leave leave, ActorContext context) => context.Delete();
    }

    internal static class Free
    {
        [StoredName("Credit")]
        internal sealed class Credit
        {
            public int Balance { get; set; }
        }
    }

    internal static class Clamped
    {
        [StoredName("Credit")]
        internal sealed class Credit
        {
            public int Balance { get; set => field = Math.Max(0, value); }
        }
    }

    [StateVersion(2)]
    internal sealed record Debt(int Owed = 0);

    internal sealed class Ledger<T>
    {
        public StoredList<T> Rows { get; set; } = [];

        public T? Own { get; set; }
    }

    [JsonDerivedType(typeof(Circle), 1)]
    internal abstract record Figure;

    internal sealed record Circle(Clamped.Credit Credit) : Figure;

    internal sealed record Trimmed(string Name)
    {
        public string Name { get; } = Name.Trim();
    }

    internal sealed class Wrapped
    {
        private (int Cents, string Currency) _money;

        public int Balance { get => _money.Cents; set => _money = (Math.Max(0, value), "EUR"); }
    }

    internal sealed class Filtered
    {
        public HashSet<string> Names { get; set => field = [.. (value ?? []).Select(name => name.ToUpperInvariant())]; } = [];
    }

    internal sealed record Named : IComparable<Named>
    {
        public string Name { get; set; } = "";

        public int CompareTo(Named? other) => string.CompareOrdinal(Name, other?.Name);
    }

    [FormerMember("Former")]
    internal sealed class Spelled
    {
        [JsonConverter(typeof(JsonStringEnumConverter))]
        public Plan Plan { get; set; }

        [JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
        public long Count { get; set; }

        public long Twice => 2 * Count;

        public int Added { get; set; } = 1;

        [JsonConverter(typeof(Salt))]
        public string Salted { get; set; } = "";
    }

    internal sealed class Salt : JsonConverter<string>
    {
        public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString()![..^1];

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
            writer.WriteStringValue($"{value}2");
    }

    internal sealed class Hooked : IJsonOnDeserialized
    {
        public int Count { get; set; }

        public Clamped.Credit? Credit { get; set; }

        public void OnDeserialized() => Count++;
    }

    internal sealed class Counted
    {
        public static int Sets { get; private set; }

        public int Count { get; set => (field, Sets) = (value, Sets + 1); }
    }

    internal static class Sparse
    {
        [StoredName("Consent")]
        internal sealed class Consent
        {
            public string Name { get; set; } = "";

            [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
            public bool MayShare { get; set; }
        }
    }

    internal static class Eager
    {
        [StoredName("Consent")]
        internal sealed class Consent
        {
            public string Name { get; set; } = "";

            [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
            public bool MayShare { get; set; } = true;
        }
    }

    internal static class Bare
    {
        [StoredName("Consent")]
        internal sealed class Consent
        {
            public string Name { get; set; } = "";

            public bool MayShare { get; set; } = true;
        }
    }

    internal sealed class Hashed
    {
        public ImmutableHashSet<string> All { get; set; } = [];
    }

    internal sealed class Steps<T>
        where T : new()
    {
        public T All { get; set; } = new();
    }

    [StateVersion(2)]
    internal sealed class Undo
    {
        public Stack<string> All { get; set; } = new();
    }
}
