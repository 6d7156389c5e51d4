using System.Collections.Immutable;
using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class ReplicatedActorAnalyzerTests
{
    private const string Reversed = "Comparer<int>.Create((a, b) => b - a)";

    private const string Empty = "public static readonly CartState Empty = new();";
    private const string Items = "public List<int> Items { get; set; }";
    private const string Sum = "class Sum { public int Total; public List<int> All = []; public void Add(int n) => Total += n; }";
    private const string First = "protected override CartState NewState() =>";

    private static readonly ImmutableArray<MetadataReference> References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Select(file => MetadataReference.CreateFromFile(file)),
    ];

    [Theory]
    [InlineData(
        "",
        "int _count; int Do() => ++_count;",
        "RAFT007: Cart._count is not replicated; move it into the state, or mark")]
    [InlineData("", "TimeProvider _clock = clock;", "RAFT007: Cart._clock is not replicated; make it readonly")]
    [InlineData(
        "",
        "void Do() => shared = null;",
        "RAFT007: Cart.shared is not replicated; move it into the state, or into a field")]
    [InlineData("", "int Count { get; set; }", "RAFT007: Cart.Count")]
    [InlineData("", "readonly List<int> _all = []; void Do() => _all.Add(1);", "RAFT007: Cart._all")]
    [InlineData("", "readonly Dictionary<int, int> _all = []; void Do() => _all[1]++;", "RAFT007: Cart._all")]
    [InlineData("Func<int> _rule;", "", "RAFT008: JSON does not keep CartState._rule; use a type that holds data, or mark")]
    [InlineData(
        "",
        "public class Sum { public Random N; } public Task<Sum> Handle(Card c) => null;",
        "RAFT008: JSON does not keep Sum.N")]
    [InlineData("", "public record Any(object Value); public Any Handle(Card card) => null;", "RAFT009: Any.Value")]
    [InlineData("public Dictionary<string, object> Tags { get; set; }", "", "RAFT009: CartState.Tags")]
    [InlineData(
        "public List<Payment> Paid { get; } = [];",
        "void Do() => State.Paid.Add(new Card());",
        "RAFT010: CartState.Paid would lose a Card; put [JsonDerivedType(typeof(Card), \"Card\")] on Payment")]
    [InlineData("public SortedSet<int> Top { get; set; }", $"void Do() => State.Top = new({Reversed});", "RAFT011: CartState")]
    [InlineData("", "readonly StoredList<int> _all = []; void Do() => _all.Add(1);", "RAFT007: Cart._all")]
    [InlineData("public StoredDictionary<string, object> Tags { get; } = [];", "", "RAFT009: CartState.Tags")]
    [InlineData("public StoredQueue<Payment> Paid { get; } = [];", "void Do() => State.Paid.Enqueue(new Card());", "RAFT010")]
    public async Task What_would_be_lost_is_reported(string state, string actor, string expected) =>
        Assert.StartsWith(expected, Assert.Single(await WarningsAsync(state, actor)), StringComparison.Ordinal);

    [Theory]
    [InlineData("", "object Do() => (DateTime.UtcNow, Guid.NewGuid(), Random.Shared, Task.Delay(1));")]
    [InlineData("", "[NotStored] int _hits; [NotStored] List<int> Cache { get; } = []; void Do() => Cache.Add(_hits++);")]
    [InlineData("", "readonly ISet<int> _shared = shared; void Do() => _shared.Add(clock.GetHashCode());")]
    [InlineData("", "readonly Dictionary<int, int> _rates = new() { [1] = 2 }; int Do() => _rates[1];")]
    [InlineData("public List<int> All { get; } = []; public (int, string) Pair { get; init; } public object Any => 1;", "")]
    [InlineData("[JsonInclude] public int Count; [JsonIgnore] int _cached; readonly int[] _table = [1];", "")]
    [InlineData("public Payment Paid { get; set; }", "void Do() => State.Paid = new Payment();")]
    [InlineData("public Shape Shape { get; set; }", "void Do() => State.Shape = new Circle(1);")]
    [InlineData("public HashSet<string> All { get; set; }", "void Do() => State.All = new(StringComparer.OrdinalIgnoreCase);")]
    [InlineData($"public SortedSet<int> Top {{ get; set; }} = new({Reversed});", $"void Do() => State.Top = new({Reversed});")]
    [InlineData("readonly List<int> _all = []; void Do() => _all.Add(1); public int A { get; private set; } public int B;", "")]
    [InlineData("public object Any;", "static void Do(ReplicatedActorsOptions all, IRaftCodec own) => all.Codec = own;")]
    [InlineData("public StoredList<Shape> All { get; } = [];", "void Do() => State.All.Add(new Circle(1));")]
    [InlineData("public Payment Paid { get; set; }", "static void Show(Payment any) { } void Do() => Show(new Card());")]
    public async Task What_loses_nothing_is_not(string state, string actor) => Assert.Empty(await WarningsAsync(state, actor));

    [Theory]
    [InlineData("readonly Sum _own = new();", "_own.Add(1)")]
    [InlineData("readonly Sum _own = new();", "_own.Total = 1")]
    [InlineData("readonly Sum _own = new();", "_own.All.Add(1)")]
    [InlineData("readonly Sum _own = Make(); static Sum Make() => new();", "_own.Add(1)")]
    [InlineData("readonly PriorityQueue<int, int> _own = new();", "_own.Enqueue(1, 1)")]
    [InlineData("readonly System.Xml.Linq.XElement _own = new(\"a\");", "_own.Add(1)")]
    [InlineData("readonly Sum[] _own = [new()];", "_own[0].Add(1)")]
    [InlineData("Sum _own { get; } = new(); void Help() => _own.Add(1);", "Help()")]
    public async Task An_object_that_an_actor_creates_and_a_command_changes_is_reported(string field, string change) =>
        Assert.StartsWith(
            "RAFT007: Cart._own is not replicated; move it into the state",
            Assert.Single(await WarningsAsync("", $"{Sum} {field} public void Handle(Card card) => {change};")),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("readonly Sum _own = new(); public int Handle(Card card) => _own.Total;")]
    [InlineData("[NotStored] readonly Sum _own = new(); public void Handle(Card card) => _own.Add(1);")]
    [InlineData("readonly Defaults _given = defaults; public void Handle(Card card) => _given.Items = [];")]
    [InlineData("readonly Sum _own = new(); public record Ask : IQuery<int>; public int Handle(Ask ask) => ++_own.Total;")]
    [InlineData("readonly Defaults[] _given = [defaults]; public void Handle(Card card) => _given[0].Items = [];")]
    [InlineData("readonly Lazy<Defaults> _given = new(() => defaults); public void Handle(Card c) => _given.Value.Items = [];")]
    [InlineData("readonly System.Threading.Lock _own = new(); public void Handle(Card card) => _own.Exit();")]
    [InlineData("readonly Random _own = new(); public void Handle(Card card) => _own.NextBytes(new byte[1]);")]
    [InlineData("readonly System.Net.Http.HttpClient _own = new(); public void Handle(Card card) => _own.Timeout = default;")]
    public async Task One_that_is_only_read_is_marked_is_a_service_or_caches_for_a_query_is_not(string actor) =>
        Assert.Empty(await WarningsAsync("", $"{Sum} {actor}"));

    [Theory]
    [InlineData($"{Empty} {Items}", "void Do() => State = CartState.Empty;")]
    [InlineData($"{Empty} {Items}", "static CartState Fresh() => CartState.Empty; void Do() => State = Fresh();")]
    [InlineData($"{Empty} {Items}", "void Do() => State ??= CartState.Empty;")]
    [InlineData($"static readonly List<int> None = []; {Items} = None;", "")]
    [InlineData(Items, "static List<int> None { get; } = []; void Do() => State = new() { Items = None };")]
    [InlineData(Items, "void Do() => State.Items = defaults.Items;")]
    [InlineData("public Defaults Own { get; set; }", "void Do() => State = new() { Own = Defaults.Shared };")]
    [InlineData(Items, "void Do() => State.Items = Defaults.Shared.Items;")]
    [InlineData(Items, "static List<int>[] All = []; void Do() => State.Items = 1 switch { _ => All[0] };")]
    [InlineData("public List<Defaults> Own { get; } = [Defaults.Shared];", "")]
    [InlineData("public List<Defaults> Own { get; } = new() { Defaults.Shared };", "")]
    [InlineData("public List<Defaults> Own { get; } = [];", "void Do() => State.Own.Add(Defaults.Shared);")]
    [InlineData(
        $"{Empty} public int N {{ get; init; }}",
        "static void Map(Card from, object onto) { } void Do() { State = CartState.Empty; Map(null, State); }")]
    [InlineData("static Dictionary<int, List<int>> All = []; public Dictionary<int, List<int>> Own { get; } = new(All);", "")]
    [InlineData("static int[][] All = []; public List<int[]> Own { get; } = [.. All];", "")]
    [InlineData("public record Row(List<int> All, int N); static Row One; public Row Own { get; } = One with { N = 1 };", "")]
    [InlineData("public record Row(List<int> All); static List<int> None = []; public Row Own { get; } = new(None);", "")]
    [InlineData(
        "public class Tier { public static Tier Top = new(); public int N { get; private set; } void Up() => N++; } "
        + "public Tier Own;",
        "void Do() => State.Own = CartState.Tier.Top;")]
    [InlineData($"{Empty} {Items}", $"{First} CartState.Empty; void Reset() => State = NewState();")]
    public async Task A_mutable_object_that_all_actors_would_share_is_reported(string state, string actor) => Assert.StartsWith(
        "RAFT026: Each actor would store what the others have changed in ",
        Assert.Single(await WarningsAsync(state, actor)),
        StringComparison.Ordinal);

    [Theory]
    [InlineData($"{Empty} {Items}", $"{First} CartState.Empty;")]
    [InlineData(Items, $"{First} Fresh(); static CartState Fresh() => new() {{ Items = Defaults.Shared.Items }};")]
    [InlineData($"{Empty} public IReadOnlyList<int> Items {{ get; init; }}", "void Do() => State = CartState.Empty;")]
    [InlineData($"public static CartState Empty => new(); {Items}", "void Do() => State = CartState.Empty;")]
    [InlineData("static readonly List<int> None = []; public IReadOnlyList<int> Items { get; } = None;", "")]
    [InlineData($"static readonly List<int> Some = [1]; {Items} = new(Some);", "")]
    [InlineData($"static readonly List<int> Some = [1]; {Items} = [.. Some];", "")]
    [InlineData("public record Row(List<int> All); static Row One; public Row Own { get; } = One with { All = [] };", "")]
    [InlineData("public string Name { get; set; } = string.Empty; public DateTime At { get; set; } = DateTime.MinValue;", "")]
    [InlineData("static List<int> None = []; [JsonIgnore] public List<int> Own { get; } = None;", "")]
    [InlineData("public ImmutableList<Defaults> All { get; set; } = ImmutableList<Defaults>.Empty;", "")]
    [InlineData(Items, "void Do(Defaults given) => State.Items = given.Items;")]
    [InlineData(Items, "void Do() => State.Items.AddRange(Defaults.Shared.Items);")]
    [InlineData(Items, "void Do() => State.Items.Add(Defaults.Shared.Items[0]);")]
    [InlineData("static readonly int[] Some = [1]; public int[] Own { get; } = Some[..];", "")]
    [InlineData("", "record Answer(List<int> All); static List<int> None = []; Answer Do() => new(None);")]
    [InlineData(
        "public class Tier { public static Tier Top = new(); Tier() => N = 1; public int N { get; private set; } } "
        + "public Tier Own;",
        "void Do() => State.Own = CartState.Tier.Top;")]
    public async Task One_that_is_copied_or_cannot_change_is_not(string state, string actor) =>
        Assert.Empty(await WarningsAsync(state, actor));

    [Fact]
    public async Task Only_a_handler_is_spared_the_advice_to_be_static() => Assert.Equal(
        ["CA1822: Cart.Help", "CA1822: CartState.Handle"],
        (await WarningsAsync(
            "public void Handle(Card card) { }",
            "public void Handle(Card card) { } public void Help() { }",
            new StaticAdviser(),
            new HandlerSuppressor())).Order(StringComparer.Ordinal));

    [Theory]
    [InlineData("static int _last; public void Handle(Card card) => State.Id = $\"A{++_last}\";", true)]
    [InlineData("static int _last; public int Handle(Card card) => System.Threading.Interlocked.Increment(ref _last);", true)]
    [InlineData("static int _last; public void Handle(Card card) { _last += 1; State = new() { Id = $\"{_last}\" }; }", true)]
    [InlineData("static int _last; public void Handle(Card card) { _last++; State.Id = \"A\"; }", false)]
    [InlineData("static int _last = 1; public int Handle(Card card) => _last;", false)]
    [InlineData("[NotStored] static int _last; public int Handle(Card card) => ++_last;", false)]
    public async Task A_static_counter_is_reported_if_it_reaches_the_state_or_a_result(string actor, bool isReported) =>
        Assert.Equal(
            isReported ? ["RAFT007: Cart._last"] : [],
            (await WarningsAsync("public string Id { get; set; }", actor)).Select(one => one.Split(" is ")[0]));

    private static async Task<IEnumerable<string>> WarningsAsync(string state, string actor, params DiagnosticAnalyzer[] more)
    {
        var source = $$"""
            using System;
            using System.Collections.Generic;
            using System.Collections.Immutable;
            using System.Text.Json.Serialization;
            using System.Threading.Tasks;
            using Raft.Actors.StateMachines;
            using Raft.Analyzers.Tests;
            using Raft.ReplicatedActors;
            using Raft.ReplicatedActors.Collections;
            using Raft.ReplicatedActors.Hosting;

            record Payment;

            record Card : Payment;

            [JsonDerivedType(typeof(Circle), "circle")]
            abstract record Shape;

            record Circle(int Radius) : Shape;

            sealed class CartState { {{state}} }

            sealed class Cart(TimeProvider clock, ISet<int> shared, Defaults defaults) : ReplicatedActor<CartState>
            { {{actor}} }
            """;
        var compilation = CSharpCompilation.Create(
            "shop",
            [CSharpSyntaxTree.ParseText(source)],
            References,
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
        var all = await compilation.WithAnalyzers([new ReplicatedActorAnalyzer(), new StateMachineAnalyzer(), .. more])
            .GetAllDiagnosticsAsync();
        return all.Where(one => one.Severity == DiagnosticSeverity.Error || !one.Id.StartsWith("CS", StringComparison.Ordinal))
            .Select(one => $"{one.Id}: {one.GetMessage(CultureInfo.InvariantCulture)}");
    }

#pragma warning disable RS1001, RS1029, RS2008 // No compiler loads it.

    /// <summary>Stands in for the analyzer of .NET, which reports at the name of a method.</summary>
    private sealed class StaticAdviser : DiagnosticAnalyzer
    {
        private static readonly DiagnosticDescriptor Rule =
            new("CA1822", "Static", "{0}.{1}", "Performance", DiagnosticSeverity.Warning, isEnabledByDefault: true);

        public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Rule];

        public override void Initialize(AnalysisContext context)
        {
            context.EnableConcurrentExecution();
            context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
            context.RegisterSymbolAction(
                found =>
                {
                    if (found.Symbol is IMethodSymbol { Name: "Handle" or "Help" } method)
                        found.ReportDiagnostic(
                            Diagnostic.Create(Rule, method.Locations[0], method.ContainingType.Name, method.Name));
                },
                SymbolKind.Method);
        }
    }
}

/// <summary>A class of another project, whose fields the compiler does not show.</summary>
public sealed class Defaults
{
    public static Defaults Shared { get; } = new();

    public List<int> Items { get; set; } = [];
}
