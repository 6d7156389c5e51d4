using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Raft.Analyzers.Generators;
using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class IndexCheckTests
{
    [Theory]
    [InlineData("By(o => o.Plain)", "o.Plain is not an index; put [Indexed] from Raft.ReplicatedActors.Search on a member of")]
    [InlineData("By(o => o.Foreign)", "o.Foreign is not an index")]
    [InlineData("By(o => o.Next.Total)", "o.Next.Total is not an index")]
    [InlineData("By(o => o.Total + 1)", "o.Total + 1 is not an index")]
    [InlineData("By(o => other.Total)", "other.Total is not an index")]
    [InlineData("By<long>(o => o.Total)", "Search Order.Total by its own type")]
    [InlineData("By(o => o.Tags)", "Search Order.Tags with ByEach")]
    [InlineData("ByEach(o => o.Customer)", "Search Order.Customer with By")]
    public async Task A_search_that_would_throw_does_not_compile(string search, string expected) =>
        Assert.StartsWith($"RAFT024: {expected}", Assert.Single(await ErrorsAsync($"all.{search};")), StringComparison.Ordinal);

    [Fact]
    public async Task An_index_may_be_a_property_a_field_or_a_parameter_of_the_state_or_its_base() => Assert.Empty(
        await ErrorsAsync("""
            all.By(o => o.Total); all.By(o => (o.Customer!)); all.By(o => o.Id); all.By(o => o.Rank); all.By(o => o.Pair);
            all.ByEach(o => o.Tags); all.ByEach(o => o.Sizes);
            """));

    [Fact]
    public async Task What_only_the_run_time_knows_is_left_to_it() => Assert.Empty(await ErrorsAsync("""
        void Given(System.Linq.Expressions.Expression<System.Func<Order, int>> member) => all.By(member);
        void Derived<T>(StateSet<object, T> some) where T : Order => some.By(o => o.Plain);
        """));

    [Theory]
    [InlineData("static readonly Lazy<string> Given = new(() => Environment.GetEnvironmentVariable(\"A\"));", "Environment.Get")]
    [InlineData("static readonly Regex Given = new(Read()); static string Read() => File.ReadAllText(\"a\");", "File.ReadAll")]
    [InlineData("static readonly Regex Given; static Order() { Given = new(Environment.MachineName); }", "Environment.Machine")]
    [InlineData("static string Pattern { get; set; } static Regex Given { get; } = new(Pattern);", "Order.Pattern")]
    [InlineData("static readonly Guid Given = Guid.NewGuid();", "Guid.NewGuid")]
    [InlineData("[System.Text.Json.Serialization.JsonIgnore] DateTime Given { get; } = DateTime.UtcNow;", "DateTime.UtcNow")]
    [InlineData("DateTime Given => new DateTime(Total).ToLocalTime();", "DateTime.ToLocalTime")]
    public async Task An_index_that_depends_on_its_process_does_not_compile(string members, string input) => Assert.StartsWith(
        $"RAFT029: The index Order.Label depends on {input}",
        Assert.Single(await ErrorsAsync("", $"{members} [Indexed] public string Label => Given.ToString();")),
        StringComparison.Ordinal);

    [Fact]
    public async Task An_index_may_read_constant_static_data_and_a_value_that_was_stored_from_a_clock() => Assert.Empty(
        await ErrorsAsync("", """
            const string Pattern = "a+";
            static readonly Regex Given = new(Pattern);
            static readonly DateTime Started = DateTime.UtcNow;
            static Regex Cached;
            [Indexed] public DateTime Created { get; init; } = DateTime.UtcNow;
            [Indexed] public bool Matches => Given.IsMatch(Customer.ToLower()) && (Cached ??= new("b")).IsMatch($"{Created}");
            """));

    private static async Task<IEnumerable<string>> ErrorsAsync(string statements, string members = "")
    {
        var source = $$"""
            using System;
            using System.IO;
            using System.Text.RegularExpressions;
            using Raft.ReplicatedActors.Search;

            namespace Other { class IndexedAttribute : System.Attribute; }

            record Entity([Indexed] int Id) { [Indexed] public virtual int Rank => 0; }

            record Order(int Id, [Indexed] string Customer, [property: Indexed] int Total, int Plain, Order Next) : Entity(Id)
            {
                [Indexed] public string[] Tags;
                [Indexed] public System.Collections.Immutable.ImmutableArray<int> Sizes => [];
                [Indexed] public (string Name, int Sum)? Pair => (Customer, Total);
                [Other.Indexed] public int Foreign => 0;
                public override int Rank => 1;
                {{members}}

                static void Search(StateSet<object, Order> all, Order other) { {{statements}} }
            }
            """;
        var compilation = CSharpCompilation.Create(
            "shop",
            [CSharpSyntaxTree.ParseText(source)],
            ActorGeneratorTests.References,
            new(OutputKind.DynamicallyLinkedLibrary));
        return (await compilation.WithAnalyzers([new ActorInterfaceAnalyzer()]).GetAllDiagnosticsAsync())
            .Where(one => one.Severity == DiagnosticSeverity.Error || one.Id == "AD0001")
            .Select(one => $"{one.Id}: {one.GetMessage(CultureInfo.InvariantCulture)}");
    }
}
