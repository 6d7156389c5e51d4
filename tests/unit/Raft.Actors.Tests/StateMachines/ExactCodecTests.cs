using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Raft.Actors.StateMachines;
using Xunit;

namespace Raft.Actors.Tests.StateMachines;

public sealed class ExactCodecTests
{
    private static readonly ExactCodec Codec = new(new JsonRaftCodec(new JsonSerializerOptions()));

    [Theory]
    [InlineData("""{"Amount":100}""", "Entry.Amount has a value that this build does not read (if the member was renamed, put")]
    [InlineData("""{"Parts":[{"Amount":100}]}""", "Entry.Amount has a value")]
    [InlineData("""{"ByName":{"a":{"Amount":100}}}""", "Entry.Amount has a value")]
    [InlineData("""{"Payment":{"$type":"card","No":"1"}}""", "Card.No has a value")]
    [InlineData("""{"Limit":-500}""", "Entry.Limit gets another value")]
    [InlineData("""{"Rate":0.12345678901234567}""", "Entry.Rate gets another value")]
    [InlineData("""{"Steps":[1,2]}""", "Entry.Steps gets another value")]
    [InlineData("""{"Tags":["a","a"]}""", "Entry.Tags gets another value")]
    [InlineData("""{"Fixed":[1]}""", "Entry.Fixed gets another value")]
    [InlineData("""{"Doubled":200}""", "Entry.Doubled has a value")]
    [InlineData("""{"Cents":1} and more""", "'a' is invalid after a single JSON value")]
    public void A_value_that_would_be_lost_or_altered_is_refused(string json, string why) =>
        Assert.StartsWith($"Entry would be misread: {why}", Refusal<Entry>(json), StringComparison.Ordinal);

    [Theory]
    [InlineData("{}")]
    [InlineData("""{ "Rate": 1.50, "Cents": 1 }""")]
    [InlineData("""{"Note":"ignored on purpose","Euros":1}""")]
    [InlineData("""{"Tags":["b","a"],"ById":{"0F8FAD5B-D9CB-469F-A165-70867728950E":1}}""")]
    [InlineData("""{"At":"2027-01-05T10:00:00.000+09:00","Kind":1,"Named":0}""")]
    [InlineData("""{"Cents":1,"Doubled":2,"Parts":[{"Cents":2},null]}""")]
    public void New_members_declared_removals_and_other_spellings_are_read(string json) => Assert.Null(Refusal<Entry>(json));

    [Fact]
    public void An_unknown_member_without_data_is_dropped_unless_a_new_one_has_data()
    {
        Assert.Null(Refusal<Card>("""{"Number":"1","IsDryRun":false,"Note":null}"""));
        Assert.Contains("Card.IsDryRun", Refusal<Card>("""{"Number":"1","IsDryRun":true}"""), StringComparison.Ordinal);
        Assert.Contains("Consent.MayShare", Refusal<Consent>("""{"MayShare":false}"""), StringComparison.Ordinal);
    }

    [Fact]
    public void A_result_may_have_further_members_unless_it_also_lacks_one()
    {
        Assert.Null(Refusal<Card>("""{"Number":"1","Owner":"ann"}""", ReadAs.Extensible));
        Assert.Contains("Card.No", Refusal<Card>("""{"No":"1"}""", ReadAs.Extensible), StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_member_with_a_random_initial_value_is_refused() =>
        Assert.Matches("is not always the same, so Ticket.Id .*give that member a constant initial value", Refusal<Ticket>("{}"));

    [Fact]
    public void A_request_with_an_unknown_member_of_an_enum_is_refused()
    {
        Assert.Contains("Kind has no member 7", Refusal<Kind?>("7", ReadAs.Request), StringComparison.Ordinal);
        Assert.Null(Refusal<Kind?>("1", ReadAs.Request));
    }

    [Fact]
    public void A_number_or_a_discriminator_that_stands_for_something_else_is_refused()
    {
        var old = JsonCodes.Parse(Codec.CodesOf(typeof(Old.Kind)));
        var payments = JsonCodes.Parse(Codec.CodesOf(typeof(Old.Payment)));

        Assert.Null(Refusal<Entry>("""{"Kind":0}""", writers: old));
        Assert.Contains(
            "Kind has stored Debit as 1, which is Refund in this build (keep 1 for Debit)",
            Refusal<Entry>("""{"Parts":[{"Named":1}]}""", writers: old),
            StringComparison.Ordinal);
        Assert.Contains(
            "Payment has stored Cash as card, which is Card",
            Refusal<Payment>("""{"$type":"card"}""", writers: payments),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"Seats":["A1"]}""", "Hall.Seats has a value that this build does not read")]
    [InlineData("""{"Undo":{"a":[1,1]}}""", "Hall.Undo would be upside down")]
    [InlineData("""{"Queue":[3,1,2]}""", "Hall.Queue gets another value")]
    [InlineData("""{"Opens":"2027-01-05T23:00:00-01:23"}""", "Hall.Opens gets another value")]
    [InlineData("""{"Stage":{"Lights":5}}""", "Stage.Lights has a value that this build does not read")]
    [InlineData("""{"Seats":[],"Undo":{"a":[1]},"Queue":[1,2],"Stage":{"$type":"lit","Lights":5}}""", null)]
    public void A_member_that_was_stored_in_another_form_is_refused_if_its_value_would_change(string json, string? why)
    {
        // A missing member would count as new, and any loss beside it as a rename.
        var whole = JsonNode.Parse("""{"Seats":[],"Undo":{},"Queue":[],"Opens":"2027-01-05T10:00:00","Stage":null}""")!;
        foreach (var (name, value) in JsonNode.Parse(json)!.AsObject()) whole[name] = value!.DeepClone();

        var refusal = Refusal<Hall>($"{whole}", ReadAs.Extensible, JsonCodes.Parse(Codec.CodesOf(typeof(Old.Hall))));

        Assert.Equal(why is null ? null : $"Hall would be misread: {why}", refusal?.Split(" (")[0].Split(" when")[0]);
    }

    [Fact]
    public void A_whole_state_that_was_a_list_is_not_read_as_a_stack() => Assert.Contains(
        "upside down",
        Refusal<Stack<int>>("[1,1]", writers: JsonCodes.Parse(Codec.CodesOf(typeof(List<int>)))),
        StringComparison.Ordinal);

    [Fact]
    public void Enums_of_one_name_are_told_apart()
    {
        var own = JsonCodes.Parse(Codec.CodesOf(typeof(Tuple<Old.Kind, Other.Old.Kind>)));

        Assert.Null(Refusal<Tuple<Old.Kind, Other.Old.Kind>>("""{"Item1":1,"Item2":1}""", writers: own));
    }

    [Fact]
    public void What_Apply_reads_out_of_a_command_is_read_as_in_earlier_releases() =>
        Assert.Equal(new Card("1"), Codec.Read<Card>(new ReadOnlySequence<byte>("""{"Number":"1","No":2}"""u8.ToArray())));

    [Fact]
    public void What_JSON_leaves_out_is_found_before_a_value_is_sent()
    {
        Assert.StartsWith("JSON leaves out the field ValueTuple.Item1", Loss(new[] { (1, 2) }), StringComparison.Ordinal);
        Assert.StartsWith(
            "A Child would arrive as a Parent",
            Loss(new Dictionary<int, Parent> { [1] = new([new Child()]) }),
            StringComparison.Ordinal);
        Assert.StartsWith("Number is a union", Loss(new Number[] { 5L }), StringComparison.Ordinal);
        Assert.Null(Loss(new Entry { Payment = new Card("1"), Parts = [new Entry(), null] }));
    }

    [Fact]
    public void A_result_that_JSON_would_alter_fails_its_client_and_is_compared_as_in_earlier_releases()
    {
        var context = new CommandContext(new(1));

        var result = Codec.WriteResult(context, (1, 2));

        Assert.Equal("{}"u8, context.Compared!.Value.Span);
        Assert.StartsWith(
            "The command was applied, but JSON would alter its result. JSON leaves out",
            Assert.Throws<FormatException>(() => Codec.Read<(int, int)>(result, ReadAs.Extensible)).Message,
            StringComparison.Ordinal);
    }

    private static string? Loss<T>(T value)
    {
        Codec.WriteChecked(value, out var loss);
        return loss;
    }

    private static string? Refusal<T>(string json, ReadAs purpose = ReadAs.Stored, JsonCodes? writers = null) =>
        Record.Exception(() => Codec.Read<T>(Encoding.UTF8.GetBytes(json), purpose, writers)) is { } e
            ? Assert.IsType<FormatException>(e).Message
            : null;

    internal enum Kind
    {
        Credit,
        Refund,
        Debit,
    }

    internal sealed class Entry
    {
        public int Cents { get; set; }

        public int Euros { set => Cents = 100 * value; }

        public int Doubled => 2 * Cents;

        public int Limit { get; set => field = Math.Max(0, value); }

        public float Rate { get; set; }

        public DateTime At { get; set; }

        public Kind Kind { get; set; }

        [JsonConverter(typeof(JsonStringEnumConverter<Kind>))]
        public Kind Named { get; set; }

        [JsonIgnore]
        public string? Note { get; set; }

        public Payment? Payment { get; set; }

        public List<Entry?>? Parts { get; set; }

        public List<int> Fixed { get; } = [];

        public Stack<int>? Steps { get; set; }

        public SortedSet<string>? Tags { get; set; }

        public Dictionary<string, Entry>? ByName { get; set; }

        public Dictionary<Guid, int>? ById { get; set; }
    }

    [JsonDerivedType(typeof(Card), "card"), JsonDerivedType(typeof(Cash), "cash")]
    internal abstract record Payment;

    internal sealed record Card(string Number) : Payment;

    internal sealed record Cash : Payment;

    internal record Parent(Parent[] Children);

    internal sealed record Child() : Parent(Children: []);

    internal sealed record Hall(Dictionary<string, Stack<int>> Undo, SortedSet<int> Queue, DateTime Opens, Stage Stage)
    {
        private readonly List<string> _sold = [];

        public IEnumerable<string> Seats => _sold;
    }

    [JsonDerivedType(typeof(LitStage), "lit")]
    internal record Stage;

    internal sealed record LitStage(int Lights) : Stage;

    internal sealed record Consent(bool Shares = true);

    internal sealed class Ticket
    {
        public Guid Id { get; init; } = Guid.NewGuid();
    }

    internal static class Other
    {
        internal static class Old
        {
            internal enum Kind
            {
                Small,
                Large,
            }
        }
    }

    internal static class Old
    {
        internal enum Kind
        {
            Credit,
            Debit,
        }

        [JsonDerivedType(typeof(Cash), "card")]
        internal abstract record Payment;

        internal sealed record Cash : Payment;

        internal sealed record Hall(
            List<string> Seats, Dictionary<string, List<int>> Undo, List<int> Queue, DateTimeOffset Opens, Stage Stage);

        internal sealed record Stage(int Lights);
    }

    private union Number(int, long);
}
