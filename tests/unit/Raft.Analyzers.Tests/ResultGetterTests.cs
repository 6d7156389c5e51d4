using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class ResultGetterTests
{
    private const string Now = "public long Now => DateTime.UtcNow.Ticks;";
    private const string Clock = "RAFT001: DateTime.UtcNow makes ";

    [Theory]
    [InlineData("record R(DateTime End) { public double Left => (End - DateTime.UtcNow).TotalSeconds; }", Clock + "R.Left")]
    [InlineData(
        "record R(ImmutableHashSet<string> Tags) { public string Text => string.Join(\",\", Tags); }",
        "RAFT006: The order of a ImmutableHashSet makes R.Text")]
    [InlineData("record R(HashSet<int> Ids) { public int[] All => Ids.ToArray(); }", "RAFT006: The order of a HashSet makes")]
    [InlineData("record R(double Sum) { public string Text => $\"{Sum}\"; }", "RAFT005: An interpolated Double makes R.Text")]
    [InlineData("record R { public Guid Id { get { return Next(); } } Guid Next() => Guid.NewGuid(); }", "RAFT002: Guid.NewGuid")]
    [InlineData("class R { R _next; public long Age => _next?.Age ?? DateTime.UtcNow.Ticks; }", Clock + "R.Age")]
    [InlineData("record R { [JsonInclude] long Now => DateTime.UtcNow.Ticks; }", Clock + "R.Now")]
    [InlineData($$"""record R { [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] {{Now}} }""", Clock + "R.Now")]
    [InlineData($$"""record R : Timed; record Timed { {{Now}} }""", Clock + "Timed.Now")]
    [InlineData($$"""[JsonDerivedType(typeof(Won), "won")] record R; record Won : R { {{Now}} }""", Clock + "Won.Now")]
    [InlineData($$"""interface R { long Now { get; } } record Won : R { {{Now}} }""", Clock + "R.Now")]
    [InlineData($$"""record R(Dictionary<int, Timed?[]> All); struct Timed { {{Now}} }""", Clock + "Timed.Now")]
    [InlineData($$"""record R(Box<Timed> One); record Box<T>(T Value); record Timed { {{Now}} }""", Clock + "Timed.Now")]
    [InlineData($$"""class R : List<Timed>; record Timed { {{Now}} }""", Clock + "Timed.Now")]
    public async Task A_getter_that_JSON_writes_into_a_result_must_not_differ(string types, string expected)
    {
        var error = Assert.Single(await ErrorsAsync(types));
        Assert.StartsWith(expected, error, StringComparison.Ordinal);
        Assert.Contains("mark the property [JsonIgnore], or make it a method", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($$"""record R { [JsonIgnore] {{Now}} }""")]
    [InlineData($$"""record R { [JsonIgnore(Condition = JsonIgnoreCondition.Always)] {{Now}} }""")]
    [InlineData("record R { public long Now() => DateTime.UtcNow.Ticks; }")]
    [InlineData("record R { internal long Now => DateTime.UtcNow.Ticks; public static Guid Id => Guid.NewGuid(); }")]
    [InlineData("record R(DateTime End, R Next) { public DateTime Later => End.AddDays(1); }")]
    [InlineData("record R(HashSet<int> Ids) { public int Sum => Ids.Sum(); public string Text => string.Concat(Ids.Order()); }")]
    [InlineData($$"""record R([property: JsonIgnore] Timed One); record Timed { {{Now}} }""")]
    [InlineData($$"""record R(Id<Timed> One); record Id<T>(int Value); record Timed { {{Now}} }""")]
    [InlineData($$"""class R : List<int> { {{Now}} }""")]
    [InlineData($$"""[JsonConverter(typeof(object))] record R { {{Now}} }""")]
    [InlineData("""
        [JsonDerivedType(typeof(Won), "won")] record R { public virtual long Now => 0; }
        record Won : R { [JsonIgnore] public override long Now => DateTime.UtcNow.Ticks; }
        """)]
    public async Task A_getter_that_is_not_written_or_does_not_differ_is_allowed(string types) =>
        Assert.Empty(await ErrorsAsync(types));

    [Fact]
    public async Task A_getter_that_a_command_depends_on_is_reported_once_and_without_the_advice_to_ignore_it() =>
        Assert.StartsWith(
            "RAFT001: DateTime.UtcNow differs",
            Assert.Single(await ErrorsAsync($$"""record R { {{Now}} }""", "if (new R().Now > 0) return new R();")),
            StringComparison.Ordinal);

    [Fact]
    public async Task The_getters_are_not_examined_for_a_codec_other_than_JSON() => Assert.Empty(await ErrorsAsync(
        $$"""record R { {{Now}} } interface IBinary : IRaftCodec;""", codec: "default(IBinary)"));

    /// <summary>The state, the commands and the answers have a getter that reads the clock, which is no mistake.</summary>
    private static async Task<string[]> ErrorsAsync(
        string types, string code = "", string codec = "new JsonRaftCodec(System.Text.Json.JsonSerializerOptions.Default)")
    {
        var source = $$"""
            using System.Text.Json.Serialization;
            record Other { {{Now}} }
            sealed class Orders() : RaftStateMachine<Other, R, Other, Other>({{codec}})
            {
                Other _state = new();
                protected override R Unreadable => default;
                protected override R Apply(CommandContext context, Other command) { {{code}} return default; }
                protected override Other Query(Other query) => _state;
                public override void TakeSnapshot(IBufferWriter<byte> to) => Codec.Write(to, _state);
                public override void Restore(ReadOnlySequence<byte> snapshot) => _state = Codec.Read<Other>(snapshot);
            }
            {{types}}
            """;
        var all = await StateMachineAnalyzerTests.Compile("orders", source).WithAnalyzers([new StateMachineAnalyzer()])
            .GetAllDiagnosticsAsync();
        Assert.DoesNotContain(all, one => one.Id == "AD0001");
        return
        [
            .. all.Where(one => one.Severity == DiagnosticSeverity.Error)
                .Select(one => $"{one.Id}: {one.GetMessage(CultureInfo.InvariantCulture)}"),
        ];
    }
}
