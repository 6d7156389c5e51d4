using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class StateMachineAnalyzerTests
{
    private const string Order = "class Order { public Guid Id { get; init; } = Guid.NewGuid(); }";

    private const string Viewed = "class Order { public int Views; public void See() => Views++; } "
        + "partial class Shop { public Dictionary<int, Order> ByKey { get; } = []; }";

    private const string Clocks = "class Order; interface IClock { long Now { get; } } record Fixed(long Now) : IClock; "
        + "class Real : IClock { public long Now => Environment.TickCount64; }";

    [Theory]
    [InlineData("State.Any = DateTime.UtcNow;", "RAFT001: DateTime.UtcNow")]
    [InlineData("return Environment.TickCount64;", "RAFT001: Environment.TickCount64")]
    [InlineData("var start = Stopwatch.GetTimestamp(); if (start > 0) State.Count++;", "RAFT001: Stopwatch.GetTimestamp")]
    [InlineData("if (DateTime.Today.Day == 1) return 1;", "RAFT001: DateTime.Today")]
    [InlineData("State.Ids.Add(Guid.NewGuid());", "RAFT002: Guid.NewGuid")]
    [InlineData("State.Table[1] = new Random().Next();", "RAFT002: new Random()")]
    [InlineData("Random.Shared.Shuffle(new int[2]);", "RAFT002: Random.Shared")]
    [InlineData("(State.Count, State.Any) = (1, Guid.NewGuid());", "RAFT002: Guid.NewGuid")]
    [InlineData("File.WriteAllText(\"rates\", \"\");", "RAFT003: File.WriteAllText")]
    [InlineData("State.Any = Environment.MachineName;", "RAFT003: Environment.MachineName")]
    [InlineData("Task.Run(() => State.Count++);", "RAFT004: Task.Run")]
    [InlineData("State.Any = 1.5.ToString();", "RAFT005: Double.ToString")]
    [InlineData("State.Any = $\"{1.5m}\";", "RAFT005: An interpolated Decimal")]
    [InlineData("State.Any = \"Total \" + 1.5m;", "RAFT005: The text of a Decimal")]
    [InlineData("State.Any = string.Join(',', new List<double>());", "RAFT005: The text of a Double")]
    [InlineData("State.Any = Convert.ToDecimal(\"1.5\");", "RAFT005: Convert.ToDecimal")]
    [InlineData("return StringComparer.Ordinal.GetHashCode(\"ann\");", "RAFT006: StringComparer.GetHashCode")]
    [InlineData("return command.GetHashCode();", "RAFT006:")]
    [InlineData("State.Any = double.Parse(\"1.5\");", "RAFT005: Double.Parse")]
    [InlineData("State.Any = \"i\".ToUpper();", "RAFT005: String.ToUpper")]
    [InlineData("foreach (var id in State.Set) State.Ids.Add(id);", "RAFT006: The order of a HashSet")]
    [InlineData("foreach (var one in State.Table.Values) context.Emit(default);", "RAFT006: The order of a Dictionary")]
    [InlineData("return State.Table.Keys.First();", "RAFT006: The order of a Dictionary")]
    [InlineData("return \"ann\".GetHashCode() % 2;", "RAFT006: String.GetHashCode")]
    [InlineData("State.Any = State.Set.ToList();", "RAFT006: The order of a HashSet")]
    [InlineData("State.Ids.AddRange(State.Set);", "RAFT006: The order of a HashSet")]
    [InlineData(
        "var keys = State.Table.Keys.Select(key => key + 1).ToArray(); State.Any = keys;",
        "RAFT006: The order of a Dictionary")]
    [InlineData("State.Any = string.Join(\",\", State.Table.Keys);", "RAFT006: The order of a Dictionary")]
    [InlineData(
        "var all = new List<Guid>(); foreach (var id in State.Set) all.Add(id); State.Any = all;",
        "RAFT006: The order of a HashSet")]
    [InlineData(
        "var copy = State.Set.ToHashSet(); foreach (var id in copy) State.Ids.Add(id);",
        "RAFT006: The order of a HashSet")]
    [InlineData("foreach (var seat in State.Free) { State.Any = seat; return 1; }", "RAFT006: The order of a ImmutableHashSet")]
    [InlineData(
        "foreach (var (key, taken) in State.Table) if (taken == 0) { State.Count = key; break; }",
        "RAFT006: The order of a Dictionary")]
    [InlineData("State.Names.Sort();", "RAFT005: List.Sort")]
    [InlineData("State.Any = State.Free.Order().First();", "RAFT005: Enumerable.Order")]
    [InlineData("State.Count = command.At.ToLocalTime().Hour;", "RAFT003: DateTime.ToLocalTime")]
    public async Task What_differs_between_nodes_is_an_error(string code, string expected) =>
        Assert.StartsWith(expected + " ", Assert.Single(await ErrorsAsync(code)), StringComparison.Ordinal);

    [Theory]
    [InlineData("State.Any = Next();", "static Guid Next() => Guid.NewGuid();")]
    [InlineData("State.Any = Next;", "Guid Next => Guid.NewGuid();")]
    [InlineData("Keep(Guid.NewGuid());", "void Keep(Guid id) => State.Any = id;")]
    [InlineData("Guid Next() => Guid.NewGuid(); State.Any = Next();", "")]
    [InlineData("State.Ids.AddRange(new[] { 1 }.Select(_ => Guid.NewGuid()));", "")]
    [InlineData("State.Ids.AddRange(new[] { 1 }.Select(Next));", "static Guid Next(int _) => Guid.NewGuid();")]
    [InlineData("Func<Guid> next = Guid.NewGuid; State.Any = next();", "")]
    [InlineData("State.Order = new Order();", "", Order)]
    [InlineData("State.Order = new Order();", "", "class Order { public Guid Id; public Order() => Id = Guid.NewGuid(); }")]
    [InlineData("State.Order = new Rush();", "", "class Order; class Rush : Order { readonly Guid _id = Guid.NewGuid(); }")]
    [InlineData("", "", "class Order; partial class Shop { public Guid Id { get; } = Guid.NewGuid(); }")]
    [InlineData("", "public Orders() : base(new Shop { Any = Guid.NewGuid() }) { }")]
    [InlineData("State.Any = _seed;", "readonly Guid _seed = Guid.NewGuid();")]
    [InlineData("State.Any = _seed;", "readonly Guid _seed; public Orders() => _seed = Guid.NewGuid();")]
    [InlineData("State.Any = Order.Seed;", "", "class Order { public static readonly Guid Seed = Guid.NewGuid(); }")]
    [InlineData(
        "State.Any = Ids.Next;",
        "IIds Ids => null;",
        "interface IIds { Guid Next { get; } } class Order : IIds { public Guid Next => Guid.NewGuid(); }")]
    [InlineData(
        "State.Any = State.Order.Next();",
        "",
        "class Order { public virtual Guid Next() => default; } "
        + "class Rush : Order { public override Guid Next() => Guid.NewGuid(); }")]
    [InlineData(
        "State.Order = new(context.NewGuid()); State.Order = new();",
        "",
        "class Order(Guid? id = null) { public Guid Id { get; } = id ?? Guid.NewGuid(); }")]
    public async Task It_is_found_through_calls_and_initializers(string code, string members, string types = "class Order;") =>
        Assert.StartsWith(
            "RAFT002: Guid.NewGuid differs between the replicas of Orders; use",
            Assert.Single(await ErrorsAsync(code, members, types)),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("State.Any = (new Random(7).Next(), context.NewGuid(), context.Random.Next(), $\"{7} seats\");")]
    [InlineData("State.Any = (1.5.ToString(CultureInfo.InvariantCulture), FormattableString.Invariant($\"{1.5}\"));")]
    [InlineData("State.Any = (string.Create(CultureInfo.InvariantCulture, $\"{1.5}\"), DateTime.MinValue.ToString(\"O\"));")]
    [InlineData("State.Any = System.Net.IPAddress.Parse(\"::1\") + Environment.NewLine;")]
    [InlineData("foreach (var id in State.Set.Order()) State.Ids.Add(id);")]
    [InlineData("foreach (var one in State.Table.Values) State.Count += one;")]
    [InlineData("return State.Table.Keys.First(key => key == 7);")]
    [InlineData("var watch = Stopwatch.StartNew(); State.Count++; watch.Stop(); Log.LogDebug(\"{Took}\", watch.Elapsed);")]
    [InlineData("var start = Stopwatch.GetTimestamp(); Times.Record(Stopwatch.GetElapsedTime(start).TotalSeconds);")]
    [InlineData("var watch = Stopwatch.StartNew(); if (watch.ElapsedMilliseconds > 9) Log.LogWarning($\"slow: {1.5}\");")]
    [InlineData("Console.WriteLine(Text(DateTime.Now.Hour)); State.Any = Text(1);", "static string Text(int n) => $\"{n}\";")]
    [InlineData("Tell(DateTime.UtcNow);", "void Tell(DateTime at) => Log.LogDebug(\"{At}\", at);")]
    [InlineData("Seen = DateTime.UtcNow; _applied++;", "public DateTime Seen { get; private set; } long _applied;")]
    [InlineData("Interlocked.Add(ref _ticks, Stopwatch.GetTimestamp());", "long _ticks;")]
    [InlineData("_watch.Restart(); Times.Record(_watch.ElapsedTicks);", "readonly Stopwatch _watch = new();")]
    [InlineData(
        "using var timing = new Timing();",
        "",
        "class Order; class Timing : IDisposable { long _at = Stopwatch.GetTimestamp(); public void Dispose() { } }")]
    [InlineData("", "public static Buy Create() => new(Guid.NewGuid());")]
    [InlineData("State.Any = command.At;")]
    [InlineData("State.Order = new Order { Id = context.NewGuid() };", "", Order)]
    [InlineData("State.Any = State.Order.Id;", "", Order)]
    [InlineData("foreach (var id in State.Set) State.Ids.Add(id); State.Ids.Sort();")]
    [InlineData("var ids = State.Set.ToList(); ids.Sort(); State.Any = ids;")]
    [InlineData("var ids = State.Set.ToList(); ids = [.. ids.Order()]; State.Any = ids;")]
    [InlineData("State.Ids.AddRange(State.Set); State.Ids.Sort(); State.Names.Sort(StringComparer.Ordinal);")]
    [InlineData("var own = new Dictionary<Guid, int> { [command.Id] = 1 }; foreach (var id in own.Keys) State.Ids.Add(id);")]
    [InlineData("foreach (var key in State.Table.Keys.Where(key => key < 0).ToList()) State.Table.Remove(key);")]
    [InlineData("State.Any = State.Set.ToHashSet(); State.Count = State.Set.ToList().Count; State.Free = [.. State.Free];")]
    [InlineData("foreach (var (key, value) in State.Table) { if (value < 0) return 1; }")]
    [InlineData("foreach (var (key, value) in State.Table) { if (value == State.Count) return key; }")]
    [InlineData("Log.LogDebug(\"{All}\", string.Join(\",\", State.Set));")]
    [InlineData(
        "State.Order = new(context.NewGuid());",
        "",
        "class Order { public Guid Id; public Order(Guid? id = null) => Id = id ?? Guid.NewGuid(); }")]
    [InlineData("return Read(new Fixed(1));", "static long Read(IClock clock) => clock.Now;", Clocks)]
    [InlineData("Applied++; Seen.Add(command.Id);", "static long Applied; static readonly List<Guid> Seen = [];")]
    [InlineData("return (_rates ??= [1, 2])[0];", "static int[] _rates;")]
    [InlineData(
        "return new Order().No + Order.First.No;",
        "",
        "class Order { static int _n; public int No; public static Order First = new() { No = ++_n }; }")]
    public async Task What_reaches_neither_the_state_nor_a_result_is_not(
        string code, string members = "", string types = "class Order;") => Assert.Empty(await ErrorsAsync(code, members, types));

    [Fact]
    public async Task A_field_beside_the_state_would_be_lost() => Assert.StartsWith(
        "RAFT007: Orders._sold is not replicated",
        Assert.Single(await ErrorsAsync("return ++_sold;", "long _sold;")),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("State.Table[++_next] = 1;", "static int _next;", "Orders._next")]
    [InlineData("return Interlocked.Increment(ref _next);", "static int _next;", "Orders._next")]
    [InlineData("if (Seen.Add(command.Id)) State.Count++;", "static readonly HashSet<Guid> Seen = [];", "Orders.Seen")]
    [InlineData(
        "return new Ticket().No;",
        "class Ticket { static int _next; public int No { get; } = ++_next; }",
        "Ticket._next")]
    [InlineData(
        "return Ids.Next();",
        "static readonly Counter Ids = new(); class Counter { int _n; public int Next() => ++_n; }",
        "Orders.Ids")]
    public async Task So_would_a_static_member_that_commands_change(string code, string members, string lost) =>
        Assert.StartsWith($"RAFT007: {lost} ", Assert.Single(await ErrorsAsync(code, members)), StringComparison.Ordinal);

    [Theory]
    [InlineData("int last", "++last", "RAFT007: Order.last")]
    [InlineData("Func<DateTime> now", "now().Day", "RAFT001: now()")]
    [InlineData("IConfiguration all", "all[\"Fee\"].Length", "RAFT003: IConfiguration.this[]")]
    [InlineData("IOptions<Shop> all", "all.Value.Count", "RAFT003: IOptions.Value")]
    public async Task What_the_constructor_takes_is_no_part_of_the_log(string parameter, string result, string expected) =>
        Assert.StartsWith(
            expected,
            Assert.Single(await ErrorsAsync("", "", $$"""
                class Order({{parameter}}) : Raft.Hosting.RaftStateMachine<int, int, long, int, int>
                {
                    protected override long Apply(CommandContext context, int command) => {{result}};
                    protected override int Query(int query) => 0;
                }
                """)),
            StringComparison.Ordinal);

    [Fact]
    public async Task An_implementation_counts_if_a_command_may_get_it() => Assert.StartsWith(
        "RAFT001",
        Assert.Single(await ErrorsAsync(
            "return Read(new Fixed(1)) + Read(Given);", "IClock Given => null; long Read(IClock clock) => clock.Now;", Clocks)),
        StringComparison.Ordinal);

    [Fact]
    public async Task A_state_machine_on_bytes_is_examined_with_its_snapshots() => Assert.Equal(
        ["RAFT002", "RAFT005"],
        (await ErrorsAsync("", "", """
            class Order : IStateMachine
            {
                double _pin;
                ReadOnlyMemory<byte> IStateMachine.Apply(CommandContext context, ReadOnlyMemory<byte> command)
                {
                    _pin = Random.Shared.NextDouble();
                    return default;
                }

                public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;
                public void TakeSnapshot(IBufferWriter<byte> to) => to.Write(System.Text.Encoding.UTF8.GetBytes($"{_pin}"));
                public void Restore(ReadOnlySequence<byte> snapshot) { }
            }
            """)).Select(error => error.Split(':')[0]).Order(StringComparer.Ordinal));

    [Theory]
    [InlineData("return ++State.Count;")]
    [InlineData("State = new Shop();")]
    [InlineData("State.Table[query] = 0;")]
    [InlineData("State.Ids.Sort();")]
    [InlineData("return Count();", "long Count() => State.Count++;")]
    [InlineData("State.Order.See();")]
    [InlineData("if (State.ByKey.TryGetValue(query, out var order)) order.Views++;")]
    [InlineData("State.ByKey.GetValueOrDefault(query).See();")]
    [InlineData("var all = State.ByKey.Values.Where(one => one.Views > 0).ToList(); foreach (var one in all) one.Views = 0;")]
    [InlineData("State.ByKey.Values.ToList().ForEach(one => one.Views = 0);")]
    [InlineData("State.ByKey.Select(one => one.Value).OrderBy(one => one.Views).ToArray()[0].See();")]
    [InlineData("foreach (var (_, order) in State.ByKey.Take(3)) order.Views = 0;")]
    [InlineData(
        "Mask([.. State.ByKey.Values]);",
        "static void Mask(List<Order> all) { foreach (var one in all) one.Views = 0; }")]
    public async Task A_query_that_changes_the_state_is_an_error(string query, string members = "") => Assert.StartsWith(
        "RAFT016: Orders.Query runs on one replica",
        Assert.Single(await ErrorsAsync("", members, Viewed, query)),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("var ids = State.Ids.ToList(); ids.Sort(); return State.Ids.AsEnumerable().Reverse().Count();")]
    [InlineData("State.ByKey.Values.Select(one => new Order()).First().See();")]
    [InlineData("return ++_asked;", "long _asked;")]
    [InlineData("var all = State.ByKey.Values.ToList(); all[0] = new Order(); all[0].Views = 1;")]
    [InlineData("foreach (var one in State.ByKey.Values.Select(one => new Order()).ToList()) one.Views = 0;")]
    [InlineData("Cut([.. State.ByKey.Values]);", "static void Cut(List<Order> all) => all.Clear();")]
    public async Task A_query_may_change_a_copy_or_count_itself(string query, string members = "") =>
        Assert.Empty(await ErrorsAsync("", members, Viewed, query));

    [Fact]
    public async Task A_command_must_not_read_what_queries_count() => Assert.StartsWith(
        "RAFT007: Orders._asked is not replicated",
        Assert.Single(await ErrorsAsync("State.Count = _asked;", "long _asked;", query: "_asked++;")),
        StringComparison.Ordinal);

    [Fact]
    public async Task What_a_snapshot_is_written_from_is_the_state() => Assert.StartsWith(
        "RAFT016: Order.Query",
        Assert.Single(await ErrorsAsync("", "", """
            class Order() : RaftStateMachine<int, int, int, int>(null)
            {
                int _number, _asked;
                protected override int Unreadable => 0;
                protected override int Apply(CommandContext context, int command) => 0;
                protected override int Query(int query) => ++_number + ++_asked;
                public override void TakeSnapshot(IBufferWriter<byte> to) => Codec.Write(to, _number);
                public override void Restore(ReadOnlySequence<byte> snapshot) => _number = Codec.Read<int>(snapshot);
            }
            """)),
        StringComparison.Ordinal);

    /// <summary>The base class stands in for that of Raft.Akka.Hosting, which brings a web server.</summary>
    private static async Task<string[]> ErrorsAsync(
        string code, string members = "", string types = "class Order;", string query = "")
    {
        var library = Compile(
            "hosting",
            """
            namespace Raft.Hosting;
            public abstract class RaftStateMachine<TState, TCommand, TResult, TQuery, TAnswer>(TState empty = default)
                : Actors.StateMachines.RaftStateMachine<TCommand, TResult, TQuery, TAnswer>(null)
            {
                public TState State { get; protected set; } = empty;
                protected sealed override TResult Unreadable => default;
                public sealed override void TakeSnapshot(IBufferWriter<byte> snapshot) { }
                public sealed override void Restore(ReadOnlySequence<byte> snapshot) { }
            }
            """);
        using var image = new MemoryStream();
        Assert.True(library.Emit(image).Success);
        var source = $$"""
            record Buy(Guid Id) { public DateTime At { get; init; } = DateTime.UtcNow; }

            partial class Shop
            {
                public object Any { get; set; }
                public long Count { get; set; }
                public Order Order { get; set; }
                public List<Guid> Ids { get; } = [];
                public Dictionary<int, int> Table { get; } = [];
                public HashSet<Guid> Set { get; } = [];
                public ImmutableHashSet<string> Free { get; set; } = [];
                public List<string> Names { get; } = [];
            }

            sealed class Orders : Raft.Hosting.RaftStateMachine<Shop, Buy, long, int, long>
            {
                ILogger Log => null;
                Histogram<double> Times => null;
                protected override long Apply(CommandContext context, Buy command) { {{code}} return 0; }
                protected override long Query(int query) { {{query}} return DateTime.UtcNow.Ticks; }
                {{members}}
            }

            {{types}}
            """;
        var all = await Compile("orders", source).AddReferences(MetadataReference.CreateFromImage(image.ToArray()))
            .WithAnalyzers([new StateMachineAnalyzer()]).GetAllDiagnosticsAsync();
        Assert.DoesNotContain(all, one => one.Id == "AD0001");
        return
        [
            .. all.Where(one => one.Severity == DiagnosticSeverity.Error)
                .Select(one => $"{one.Id}: {one.GetMessage(CultureInfo.InvariantCulture)}"),
        ];
    }

    internal static CSharpCompilation Compile(string name, string source) => CSharpCompilation.Create(
        name,
        [
            CSharpSyntaxTree.ParseText($"""
                using System;
                using System.Buffers;
                using System.Collections.Generic;
                using System.Collections.Immutable;
                using System.Diagnostics;
                using System.Diagnostics.Metrics;
                using System.Globalization;
                using System.IO;
                using System.Linq;
                using System.Threading;
                using System.Threading.Tasks;
                using Microsoft.Extensions.Configuration;
                using Microsoft.Extensions.Logging;
                using Microsoft.Extensions.Options;
                using Raft.Actors.StateMachines;
                {source}
                """),
        ],
        ActorGeneratorTests.References,
        new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
}
