using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Search;

/// <summary>What an import has stored has the values of its line on every machine, or the line is refused.</summary>
public sealed class ImportedValueTests
{
    private readonly Things<Order> _things = new();

    internal enum Stage
    {
        New,
        Paid,
    }

    [Theory]
    [InlineData("At", "'2027-01-05T10:00:00'", "'2027-01-05T10:00:00+00:00'")]
    [InlineData("At", "'2027-01-05 10:00:00.25+01'", "'2027-01-05T10:00:00.25+01:00'")]
    [InlineData("At", "'2027-01-05 10:00 -0530'", "'2027-01-05T10:00:00-05:30'")]
    [InlineData("At", "'2027-01-05'", "'2027-01-05T00:00:00+00:00'")]
    [InlineData("Day", "'2027-01-05T10:00:00+00:00'", "'2027-01-05T10:00:00Z'")]
    [InlineData("Day", "'2027-01-05 10:00:00.000000000+0100'", "'2027-01-05T09:00:00Z'")]
    [InlineData("Day", "'2027-01-05 10:00:00 UTC'", "'2027-01-05T10:00:00Z'")]
    [InlineData("Day", "'2027-01-05 10:00:00'", "'2027-01-05T10:00:00'")]
    [InlineData("Visits", "{'2027-01-05 10:00':['paid']}", "{'2027-01-05T10:00:00+00:00':[1]}")]
    [InlineData("Days", "{'2027-01-05 10:00+00':1}", "{'2027-01-05T10:00:00.0000000Z':1}")]
    [InlineData("Credits", "{'Ann':1,'Bob':2}", "{'Ann':1,'Bob':2}")]
    [InlineData("Prices", "{'1.50':1}", "{'1.50':1}")]
    [InlineData("Notes", "['a','A']", "['a','A']")]
    [InlineData("Stage", "'Paid'", "1")]
    [InlineData("Named", "'Paid'", "'Paid'")]
    [InlineData("Weight", "0.10000000000000001", "0.1")]
    [InlineData("Weight", "'12.50'", "12.5")]
    [InlineData("Weight", "'NaN'", "'NaN'")]
    [InlineData("Credits", "{'Ann':'12','Bob':5.0,'Cy':1e2}", "{'Ann':12,'Bob':5,'Cy':100}")]
    [InlineData("Paid", "{'No':'7' , '$type':'card','Until':'2027-01-05'}", "{'$type':'card','No':7,'Until':'2027-01-05'}")]
    [InlineData("Cache", "null", null)]
    [InlineData("Notes", "null", "null")]
    [InlineData("Age", "'9.00:00:00'", null)]
    [InlineData("Tags", "[]", "[]")]
    public async Task An_ordinary_spelling_is_stored_with_its_value(string member, string given, string? stored)
    {
        await ImportAsync($"{{'name':'a','state':{{'{member}':{given}}}}}");

        var state = JsonNode.Parse((await _things.Bank.Inspector.States.ExportAsync("Thing").SingleAsync()).Line)!["state"]!;
        Assert.True(stored is null || JsonNode.DeepEquals(JsonNode.Parse(Quoted(stored)), state[member]), $"{state}");
    }

    [Theory]
    [InlineData("'Tags':['gift']", "Order.Tags is computed")]
    [InlineData("'Price':19.99", "the line lacks")]
    [InlineData("'Cache':5", "Order.Cache has [JsonIgnore]")]
    [InlineData("'Credits':{'Ann':1.5}", "Order.Credits needs a whole number")]
    [InlineData("'Credits':{'Ann':3000000000}", "Order.Credits needs a whole number")]
    [InlineData("'Credits':{'Ann':'007'}", "Order.Credits needs a whole number")]
    [InlineData("'Seats':{'5.0':1}", "A key of Order.Seats must be written as 5.")]
    [InlineData("'Lines':null", "Order.Lines has no setter, so it can't be null: write []")]
    [InlineData("'Visits':null", "write {}")]
    [InlineData("'At':'05/01/2027'", "Order.At needs a date such as")]
    [InlineData("'At':'2027-02-30'", "Order.At needs a date such as")]
    [InlineData("'At':'2027-01-05T10:00:00.123456789Z'", "Order.At can keep 7 digits")]
    [InlineData("'Days':{'2027-01-05T10:00:00+05:00':1}", "A key of Order.Days has an offset")]
    [InlineData("'Days':{'01/02/2027':1}", "Order.Days needs a date such as")]
    [InlineData("'Prices':{'1,5':1}", "A key of Order.Prices needs a number")]
    [InlineData("'Prices':{'1.00000000000000000000000000000001':1}", "A key of Order.Prices can't keep all digits")]
    [InlineData("'Credits':{'Ann':1,'ann':2}", "Order.Credits ignores case")]
    [InlineData("'Wait':'3600'", "Order.Wait needs a duration such as")]
    [InlineData("'Wait':'1 day 02:00:00'", "Order.Wait needs a duration such as")]
    [InlineData("'Photo':'\\\\x01'", "Order.Photo needs Base64")]
    [InlineData("'Stage':'Lost'", "Order.Stage needs one of New, Paid")]
    [InlineData("'Weight':9007199254740993", "Order.Weight can't keep all digits")]
    public async Task A_value_that_would_change_is_refused_with_its_member(string members, string why)
    {
        var refusal = await Assert.ThrowsAsync<FormatException>(() => ImportAsync($"{{'name':'a','state':{{{members}}}}}"));

        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_export_with_computed_members_is_imported()
    {
        _things.Change("a", order => order.Fill());
        var (line, copy) = ((await _things.Bank.Inspector.States.ExportAsync("Thing").SingleAsync()).Line, new Things<Order>());

        await copy.Bank.Inspector.States.ImportAsync("Thing", [line]);

        Assert.Equal("""["gift",19.99]""", copy.Read("a", order => new object[] { order.Tags[0], order.Price }));
    }

    [Fact]
    public async Task An_export_that_has_lost_a_comparer_by_reformatting_is_refused()
    {
        _things.Change("a", order => order.Credits = new(StringComparer.InvariantCultureIgnoreCase) { ["Ann"] = 1 });
        var line = (await _things.Bank.Inspector.States.ExportAsync("Thing").SingleAsync()).Line;

        await ImportAsync(line);
        var refusal = await Assert.ThrowsAsync<FormatException>(() => ImportAsync(JsonNode.Parse(line)!.ToJsonString()));

        Assert.Contains("has lost the tabs", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\n\t\t\t\t")]
    [InlineData("\r\n\t\t\t")]
    [InlineData("     ")]
    public async Task Indentation_is_no_comparer(string indentation)
    {
        await ImportAsync($"[{{'name':'a','state':{{'Codes':[{indentation}'Q \\t'\t]}}}}]");

        Assert.Equal("true", _things.Read("a", order => order.Codes.Contains("Q \t") && !order.Codes.Contains("q \t")));
    }

    [Fact]
    public async Task Only_an_id_that_is_a_number_is_a_mark_of_Orleans()
    {
        var forms = new Things<Form>();

        await forms.Bank.Inspector.States.ImportAsync(
            "Thing", [Quoted("{'name':'a','state':{'$id':'1','$type':'Form, Shop','Schema':{'$id':'https://example.com/a'}}}")]);

        Assert.Equal(Quoted("{'$id':'https://example.com/a'}"), forms.Read("a", form => form.Schema));
    }

    [Fact]
    public async Task A_local_date_of_an_export_stays_local()
    {
        await ImportAsync(
            "{'name':'a','version':1,'state':{'Day':'2027-01-05T00:00:00+05:00','Days':{'2027-01-05T00:00:00+05:00':1}}}");

        Assert.Equal(
            "true",
            _things.Read("a", order => order.Day?.Kind == DateTimeKind.Local && order.Days.ContainsKey(new(2027, 1, 5))));
    }

    [Fact]
    public async Task The_elements_of_an_array_count_as_lines()
    {
        await ImportAsync("", " [", "{'name':'a',", "'state':{}},{'name':'b','state':{}}", "]");

        Assert.Equal("a b", _things.Find(all => all));
        Assert.StartsWith("Line 2 ", (await Assert.ThrowsAsync<FormatException>(() => ImportAsync("[{'name':1,'state':{}},2]")))
            .Message);
    }

    private static string Quoted(string json) => json.Replace('\'', '"');

    private Task<ImportResult> ImportAsync(params string[] lines) =>
        _things.Bank.Inspector.States.ImportAsync("Thing", lines.Select(Quoted));

    [JsonDerivedType(typeof(Card), "card")]
    internal abstract record Payment;

    internal sealed record Card(int No, DateOnly Until) : Payment;

    internal sealed record Form(JsonElement? Schema = null);

    internal sealed class Order
    {
        private readonly List<string> _tags = [];
        private long _cents;

        public DateTimeOffset At { get; set; }
        public DateTime? Day { get; set; }
        public Stage Stage { get; set; }
        [JsonConverter(typeof(JsonStringEnumConverter))] public Stage Named { get; set; }
        public TimeSpan Wait { get; set; }
        public byte[]? Photo { get; set; }
        public Dictionary<string, int> Credits { get; set; } = new(StringComparer.OrdinalIgnoreCase);
        public StoredDictionary<DateTime, int> Days { get; } = [];
        public StoredDictionary<decimal, int> Prices { get; } = [];
        public Dictionary<long, int> Seats { get; set; } = [];
        public HashSet<string> Codes { get; set; } = [];
        public Payment? Paid { get; set; }
        [JsonIgnore] public int? Cache { get; set; }
        public double Weight { get; set; }
        public List<string>? Notes { get; set; } = [];
        public Dictionary<DateTimeOffset, List<Stage>> Visits { get; } = [];
        public StoredList<string> Lines { get; } = [];
        public IReadOnlyList<string> Tags => [.. _tags];
        public decimal Price => _cents / 100m;
        public TimeSpan Age => DateTimeOffset.UtcNow - At;

        public void Fill()
        {
            _tags.Add("gift");
            _cents = 1999;
        }
    }
}
