using System.Collections.Immutable;
using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Raft.Analyzers.Generators;
using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class ActorGeneratorTests
{
    private const string Usings = """
        #nullable enable
        using System;
        using System.Collections.Generic;
        using System.Threading;
        using System.Threading.Tasks;
        using Raft.ReplicatedActors;
        using Raft.ReplicatedActors.Collections;
        using Raft.ReplicatedActors.Typed;

        """;

    private const string Cart =
        "interface ICart : IActor { [ReadOnly] Task<int> Sum(); Task Add(); } class Cart : ReplicatedActor<List<int>>, ICart";

    private const string Sum = "public async Task<int> Sum() => 0;";

    private const string Tally = "struct Tally { public int N; public void Add() => N++; public void Twice() { Add(); Add(); } "
        + "public Tally Next() { N++; return this; } public int Half() { var N = this.N; N /= 2; return N; } }";

    internal static readonly ImmutableArray<MetadataReference> References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Select(file => MetadataReference.CreateFromFile(file)),
    ];

    [Theory]
    [InlineData(
        "interface I : IActor { int Add(); }",
        "RAFT013: I.Add must return a task, because the actor may be in another process; return Task<int>")]
    [InlineData("interface I : IActor { int Count { get; } }", "RAFT013: I.Count can't be sent to an actor; make it a method")]
    [InlineData("interface I : IActor { Task Put<T>(T one); }", "RAFT013: I.Put can't be generic")]
    [InlineData("interface I : IActor { Task Take(out int one); }", "RAFT013: I.Take can't pass one by reference")]
    [InlineData("interface I : IActor { Task Run(Action work); }", "RAFT013: I.Run can't send work, whose type is Action")]
    [InlineData("interface I : IActor { [OneWay] Task<int> Add(); }", "RAFT013: I.Add is [OneWay], so nobody gets its result")]
    [InlineData("interface I : IActor { [ReadOnly] Task Look(); }", "RAFT013: I.Look is [ReadOnly] and has no result")]
    [InlineData(
        "interface I : IActor { Task Add(); Task Add(int by); }", "RAFT014: I has two methods that the log would know as Add")]
    [InlineData(
        "interface I : IActor { Task Add(int by, int By); }", "RAFT014: I.Add has two parameters that the log would know as By")]
    [InlineData("interface I : IActor { [StoredName(\"a b\")] Task Add(); }", "RAFT014: I.Add needs an identifier")]
    [InlineData("interface I : IActor<int> { }", "RAFT012: I can't have a key of the type int; use string, Guid, long, "
        + "(Guid, string) or (long, string)")]
    [InlineData("interface I : IActor, IDisposable { }", "RAFT012: I inherits members of IDisposable")]
    [InlineData("class Outer { private interface I : IActor { } }", "RAFT012: I must be public or internal")]
    [InlineData(
        "interface IA : IActor { Task Go(); } interface IB : IActor { Task Go(); } "
        + "class C : ReplicatedActor<int>, IA, IB { public async Task Go() { } }",
        "RAFT014: C has two methods that the log would know as Go")]
    [InlineData(
        $"{Cart} {{ public async Task<int> Sum() => 0; [OneWay] public async Task Add() {{ }} }}",
        "RAFT015: [OneWay] has no effect on Cart.Add")]
    [InlineData(
        $"{Cart} {{ public async Task<int> Sum() {{ State.Add(1); return 0; }} public async Task Add() {{ }} }}",
        "RAFT016: Cart.Sum is [ReadOnly]")]
    [InlineData(
        "record A : ICommand; record B : ICommand; "
        + "class C : ReplicatedActor<int> { public void Handle(A a) => Context.Tell<C>(\"c\", new B()); }",
        "RAFT017: C does not handle B")]
    [InlineData(
        "record B : IQuery<int>; "
        + "class C : ReplicatedActor<int> { Task Go(IActorClient actors) => actors.Get<C>(\"c\").AskAsync(new B()); }",
        "RAFT017: C does not handle B")]
    [InlineData(
        $"{Cart} {{ public async Task<int> Sum() => 0; "
        + "public async Task Add() => await Context.Get<ICart>(Guid.NewGuid().ToString()).Add(); }",
        "RAFT018: Guid.NewGuid differs if Cart.Add runs again, but each run must await the same commands; use Context.NewGuid()")]
    [InlineData(
        $"{Cart} {{ {Sum} public async Task Add() {{ var first = Context.NewGuid(); "
        + "async Task<string> One() => $\"{await Sum()} {first} {Context.NewGuid()}\"; await Task.WhenAll(One(), One()); } }",
        "RAFT018: Another parallel branch may get this value if Cart.Add runs again")]
    [InlineData($"{Cart} {{ {Sum} public async Task Add() {{ _ = Task.Run(() => State.Add(1)); }} }}", "RAFT020: This task")]
    [InlineData($"{Cart} {{ {Sum} public async Task Add() {{ var all = State; _ = Task.Run(() => all.Add(1)); }} }}", "RAFT020")]
    [InlineData(
        $"{Cart} {{ {Sum} public async Task Add() {{ _ = Later(State); }} static async Task Later(List<int> all) {{ }} }}",
        "RAFT020")]
    [InlineData(
        $"{Cart} {{ public async Task<int> Sum() => All.Count; List<int> All => State; "
        + $"public async Task Add() {{ _ = Sum(); }} }}",
        "RAFT020: This task is not awaited")]
    [InlineData(
        $"{Cart} {{ {Sum} public Task Add() {{ Context.Get<ICart>(\"c\").Add(); return Task.CompletedTask; }} }}",
        "RAFT020: This task")]
    [InlineData(
        $"{Cart} {{ {Sum} public async Task Add() {{ }} async void Go() => State.Add(await Sum()); }}",
        "RAFT020: Cart.Go is async void")]
    [InlineData(
        $"{Cart} {{ {Sum} public async Task Add() => State.ForEach(async one => State.Add(await Sum())); }}",
        "RAFT020: This async lambda")]
    [InlineData(
        $"{Cart} {{ {Sum} public async Task Add() => "
        + "Context.Tell(Context.Get<ICart>(\"c\"), async other => { await other.Add(); await other.Add(); }); }",
        "RAFT021: Tell takes a lambda that makes one call")]
    [InlineData(
        $"{Cart} {{ {Sum} public async Task Add() => Context.Tell(Context.Get<ICart>(\"c\"), async c => await c.Add()); }}",
        "RAFT021: Tell takes a lambda that makes one call, without async")]
    [InlineData(
        $"{Tally} class C : ReplicatedActor<Tally> {{ void Go() => State.Add(); }}", "RAFT022: State.Add() changes a copy")]
    [InlineData(
        $"{Tally} class C : ReplicatedActor<List<Tally>> {{ void Go() => State[0].Twice(); }}", "RAFT022: State[0].Twice()")]
    [InlineData(
        $"{Cart} {{ [NotStored] private readonly List<int> _cache = []; public async Task<int> Sum() => _cache.Count; "
        + "public async Task Add() => Note(); private void Note() => _cache.Add(1); }",
        "RAFT019: A [ReadOnly] method runs on another object, and does not see what commands put into _cache")]
    [InlineData(
        "interface I : IActor { [ReadOnly] Task<bool> Go(); } "
        + "class C : ReplicatedActor<StoredQueue<int>>, I { public async Task<bool> Go() => State.TryDequeue(out _); }",
        "RAFT016: C.Go is [ReadOnly]")]
    [InlineData($"{Tally} class C : ReplicatedActor<StoredList<Tally>> {{ void Go() => State[0].Add(); }}", "RAFT022")]
    public async Task A_mistake_gets_one_diagnostic_that_says_what_to_do(string source, string expected) =>
        Assert.StartsWith(expected, Assert.Single(await ProblemsAsync(Generate(source))), StringComparison.Ordinal);

    [Theory]
    [InlineData(
        "interface I : IActor { Task<string?> Go(string? @class, int equals = 1, params int[] goCall); "
        + "ValueTask Command(CancellationToken c); }")]
    [InlineData(
        "interface I : IActor { Task Go(DayOfWeek? day = DayOfWeek.Friday, decimal sum = -1.5m, float rate = 0.1f, "
        + "double most = double.NaN, string? text = \"a\\n\", char c = 'c', Guid id = default, ulong n = ulong.MaxValue); }")]
    [InlineData(
        "namespace A.@event { public class Outer { public interface I : IActor<Guid> { Task Go((int A, string B) pair); } } }")]
    [InlineData(
        "interface I<T, U> : IActor where T : class, new() where U : struct { Task<T?> Go(U? one); } "
        + "interface J : I<object, int> { }")]
    [InlineData(
        "interface I : IActor { Task Add(); [StoredName(\"AddBy\")] Task Add(int by); Task Twice() => Add(2); "
        + "static int Max => 1; }")]
    [InlineData(
        "partial interface I : IActor { Task A(); } partial interface I : IActor { Task B(); } "
        + "namespace N { interface i : IActor { } }")]
    [InlineData(
        $"{Cart} {{ [NotStored] private int? _rate; private int Rate() => _rate ??= 2; public async Task<int> Sum() => Rate(); "
        + "public async Task Add() { State.Add(Rate()); "
        + "Context.Tell(Context.Get<ICart>(Guid.NewGuid().ToString()), other => other.Add()); } }")]
    [InlineData("interface I : IActorSubscriber<int>, IActorSubscriber<string> { }")]
    [InlineData($"{Cart} {{ [ReadOnly] public async Task<int> Sum() => State.Count; public async Task Add() => State.Add(1); }}")]
    [InlineData(
        $"record A : ICommand; {Cart} {{ public void Handle(A a) {{ }} public async Task<int> Sum() => 0; "
        + $"public Task Add() => Context.Actors.Get<Cart>(\"c\").TellAsync(new A()); }}")]
    [InlineData($"{Cart} {{ {Sum} public async Task Add() {{ _ = Task.Delay(State.Count); }} }}")]
    [InlineData($"{Cart} {{ {Sum} public async Task Add() {{ _ = Ping(); }} async Task Ping() => await Task.Delay(1); }}")]
    [InlineData(
        $"{Cart} {{ {Sum} public async Task Add() => Context.Tell(Context.Get<ICart>(\"c\"), c => c.Add()); }}")]
    [InlineData($"{Tally} class C : ReplicatedActor<Tally> {{ void Go() => State = State.Next(); int Read() => State.Half(); }}")]
    [InlineData($"{Tally} class C : ReplicatedActor<Tally[]> {{ void Go() => State[0].Add(); }}")]
    [InlineData("class C : ReplicatedActor<int> { int Context => 1; public int Go() => Context; }")]
    public async Task Ordinary_code_compiles_without_a_warning(string source) =>
        Assert.Empty(await ProblemsAsync(Generate(source)));

    [Theory]
    [InlineData("catch { await Payer.Add(1); throw; }", true)]
    [InlineData("catch (ActorFailedException e) { await Refund(1); throw new Exception(\"failed\", e); }", true)]
    [InlineData("finally { await Payer.Add(1); }", true)]
    [InlineData("catch { Context.Tell(Payer, payer => payer.Add(1)); }", true)]
    [InlineData("catch (Exception e) when (e is ActorRefusedException) { await Payer.Add(1); throw; }", false)]
    [InlineData("catch (TimeoutException) { await Payer.Add(1); }", true)]
    [InlineData("catch (ActorRefusedException) { await Payer.Add(1); throw; }", false)]
    [InlineData("catch { await Payer.Add(1); throw new ActorRefusedException(\"no\"); }", true)]
    [InlineData("catch { await Context.Get<ILog>(\"log\").Note(); throw; }", false)]
    [InlineData("catch (Exception e) { await Payer.Note(e.Message); throw; }", false)]
    [InlineData("catch { await Payer.Add(1); throw; }", false, "[Transaction]")]
    [InlineData("catch (ActorRefusedException) { await Payer.Add(1); throw; }", true, "", "Task.WhenAll")]
    public async Task An_undo_is_reported_unless_a_refusal_leads_to_it(
        string clause, bool isReported, string attribute = "", string join = "")
    {
        var problems = await ProblemsAsync(Generate($$"""
            interface IAccount : IActor { Task Add(int sum); Task Note(string why); }
            interface ILog : IActor { Task Note(); }
            class Order : ReplicatedActor<int>
            {
                IAccount Payer => Context.Get<IAccount>("ann");
                Task Refund(int depth) => depth > 0 ? Refund(depth - 1) : Payer.Add(1);
                {{attribute}} public async Task Handle(string order)
                {
                    await Payer.Add(-1);
                    try { await {{join}}(Context.Get<IAccount>("bob").Add(1)); } {{clause}}
                }
            }
            """));

        Assert.Equal(isReported ? ["RAFT023: If IAccount.Add"] : [], problems.Select(one => one.Split(" undoes")[0]));
    }

    [Theory]
    [InlineData("async Task<int> Go() => 1;", true)]
    [InlineData("async Task<int> Go() { Func<Task> later = async () => await Task.Yield(); return 1; }", true)]
    [InlineData("Task<int> Go() { if (State > 0) return Task.FromResult(1); throw new Exception(); }", true)]
    [InlineData("async Task<int> Go() => await Task.FromResult(1);", false)]
    [InlineData("async Task<int> Go() { await using var all = new System.IO.MemoryStream(); return 1; }", false)]
    [InlineData("Task<int> Go() => State > 0 ? Task.FromResult(1) : Task.Run(() => 2);", false)]
    public void A_method_counts_as_synchronous_only_if_its_source_proves_it(string method, bool isSynchronous) => Assert.Equal(
        isSynchronous,
        Generate($"interface I : IActor {{ Task<int> Go(); }} class C : ReplicatedActor<int>, I {{ public {method} }}")
            .SyntaxTrees.Any(
                tree => tree.ToString().Contains("ActorClass(typeof(global::C), \"Go\")", StringComparison.Ordinal)));

    [Theory]
    [InlineData("async Task<int> Go() => await Other.Go() + await Other.Go();", true)]
    [InlineData("Task<int> Go() => Other.Go();", true)]
    [InlineData("async Task<int> Go() { await Other.Go(); await Task.Yield(); return 1; }", false)]
    [InlineData("async Task<int> Go() { await using var all = new System.IO.MemoryStream(); return await Other.Go(); }", false)]
    [InlineData("async Task<int> Go() => await Help();", false)]
    [InlineData("async Task<int> Go() => await Other.Twice();", false)]
    public void A_handler_begins_ahead_of_its_step_only_if_it_awaits_nothing_but_actors(string method, bool isRelay)
    {
        var source = $$"""
            interface I : IActor { Task<int> Go(); }
            static class Helpers { public static Task<int> Twice(this I actor) => Task.Run(() => 2); }
            class C : ReplicatedActor<int>, I
            {
                I Other => Context.Get<I>("other");
                Task<int> Help() => Task.Run(() => 2);
                public {{method}}
            }
            """;

        var generated = string.Concat(Generate(source).SyntaxTrees);

        Assert.Equal(isRelay, generated.Contains("ActorRelay(typeof(global::C), \"Go\"", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("State.N = n;", true)]
    [InlineData("State.N += n;", true)]
    [InlineData("(State.N, n) = (n, 0);", true)]
    [InlineData("State.Next.N = n > 0 ? n : 0;", true)]
    [InlineData("if (n < 0) throw new System.Exception(); State.N = n;", true)]
    [InlineData("if (Context.Exists) return; await Task.Yield(); State.N = n;", true)]
    [InlineData("if (n > 0) State.N = n; else State.Next.Set(n);", true)]
    [InlineData("Help(n);", true)]
    [InlineData("_ = State.N;", false)]
    [InlineData("if (!Context.Exists) return; State.N = n;", false)]
    [InlineData("if (n < 0) return; State.N = n;", false)]
    [InlineData("for (; n > 0; n--) State.N = n;", false)]
    [InlineData("try { n /= n; State.N = n; } catch { }", false)]
    [InlineData("System.Action later = () => State.N = n;", false)]
    [InlineData("State.Next ??= new();", false)]
    [InlineData("State.Next?.Set(n);", false)]
    [InlineData("State.Cached = n;", false)]
    [InlineData("new S().Set(n);", false)]
    [InlineData("await Go(n);", false)]
    public void A_handler_counts_as_a_setter_only_if_a_new_actor_always_gets_an_assignment(string code, bool isSetter)
    {
        var source = $$"""
            class S { public int N; public S Next; [NotStored] public int Cached; public void Set(int n) => N = n; }
            interface I : IActor { Task Go(int n); }
            class C : ReplicatedActor<S>, I { public async Task Go(int n) { {{code}} } void Help(int n) => State.Set(n); }
            """;

        var generated = string.Concat(Generate(source).SyntaxTrees);

        Assert.Equal(isSetter, generated.Contains("ActorSetter(typeof(global::C), \"Go\")", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_undo_is_not_reported_if_the_interface_declares_the_transaction() => Assert.Empty(
        await ProblemsAsync(Generate("""
            interface IAccount : IActor { Task Add(int sum); }
            interface IAtm : IActor { [Transaction] Task Pay(IAccount payer); }
            class Atm : ReplicatedActor<int>, IAtm
            {
                public async Task Pay(IAccount payer) { try { await payer.Add(-1); } catch { await payer.Add(1); } }
            }
            """)));

    [Fact]
    public void An_override_that_waits_counts_instead_of_its_base() => Assert.Contains(
        Generate("""
            interface I : IActor { Task Go(); }
            abstract class B : ReplicatedActor<int>, I { public virtual async Task Go() { } }
            class C : B { public override Task Go() => Task.Delay(1); }
            """).SyntaxTrees,
        tree => tree.ToString().Contains("ActorClass(typeof(global::C))", StringComparison.Ordinal));

    [Fact]
    public void A_handler_that_changes_a_copy_of_its_state_in_a_helper_is_marked_for_refusal() => Assert.Contains(
        Generate($"{Tally} interface I : IActor {{ Task Go(); }} "
            + "class C : ReplicatedActor<Tally>, I { public async Task Go() => Help(); void Help() => State.Add(); }")
            .SyntaxTrees,
        tree => tree.ToString().Contains("ActorMistake(typeof(global::C), \"Go\", \"State.Add()", StringComparison.Ordinal));

    [Fact]
    public void A_former_parameter_is_a_former_member_of_the_stored_call() => Assert.Contains(
        Generate("interface I : IActor { [FormerMember(\"Note\")] Task Go(); }").SyntaxTrees,
        tree => tree.ToString().Contains("ReplicatedActors.FormerMember(\"Note\")", StringComparison.Ordinal));

    [Fact]
    public void An_application_names_the_assemblies_with_actors_that_it_never_mentions()
    {
        using var library = new MemoryStream();
        Assert.True(Generate("class C : ReplicatedActor<int> { }", "Shop.Actors").Emit(library).Success);

        var application = Generate("", "Shop", MetadataReference.CreateFromImage(library.ToArray()));

        Assert.Contains(application.SyntaxTrees, tree =>
            tree.ToString().Contains("ActorAssembly(\"Shop.Actors\")", StringComparison.Ordinal));
    }

    [Fact]
    public void An_application_does_not_host_the_actors_of_the_simulation()
    {
        using var library = new MemoryStream();
        const string Source = "[assembly: System.Reflection.AssemblyMetadata(\"Raft.KeepsActors\", \"true\")] "
            + "class C : ReplicatedActor<int> { }";
        Assert.True(Generate(Source, "Workloads").Emit(library).Success);

        Assert.Single(Generate("", "Shop", MetadataReference.CreateFromImage(library.ToArray())).SyntaxTrees);
    }

    /// <summary>Hot reload restarts a program whose assembly gets other attributes.</summary>
    [Theory]
    [InlineData("State.Lines.Count", "State.Lines.FindAll(one => one.Sum > line.Sum).Count", false)]
    [InlineData("/*Cart*/", "static int _calls; int Help() => 1;", false)]
    [InlineData("= 1;", "= 2;", false)]
    [InlineData("/*Other*/", "public int More { get; set; }", false)]
    [InlineData("/*Cart*/", "int _cache;", true)]
    [InlineData("/*State*/", "public int More { get; set; }", true)]
    [InlineData("/*Line*/", "public int More { get; set; }", true)]
    [InlineData("int Count)", "int Count, int More = 0)", true)]
    [InlineData("public int Sum", "public long Sum", true)]
    [InlineData("public int Size", "[Raft.ReplicatedActors.Search.Indexed] public int Size", true)]
    [InlineData("=> Size;", "=> Size * 2;", true)]
    [InlineData("=> Size;", "=>  Size; // a remark\n", false)]
    [InlineData("=> Size + 1;", "=> Size + 2;", false)]
    [InlineData("{ Open }", "{ Open, Paid }", true)]
    [InlineData("{ Task<Added> Add", "{ [Transaction] Task<Added> Add", true)]
    public void Only_an_edit_of_what_is_stored_or_sent_changes_the_attributes_of_the_assembly(string old, string edit, bool does)
    {
        const string Source = """
            interface ICart : IActor { Task<Added> Add(Line line); }
            record Added(int Count);
            enum Phase { Open }
            class Line { public int Sum { get; set; } = 1; /*Line*/ }
            class Other { /*Other*/ }
            class Sized { public int Size { get; set; } [Raft.ReplicatedActors.Search.Indexed] public int Total => Size; }
            class S : Sized { public List<Line> Lines = []; public Phase Phase; public int Next => Size + 1; /*State*/ }
            class Cart : ReplicatedActor<S>, ICart { public async Task<Added> Add(Line line) => new(State.Lines.Count); /*Cart*/ }
            """;
        static string AttributesOf(string source) => string.Concat(Generate(source).Assembly.GetAttributes());

        Assert.Contains(old, Source, StringComparison.Ordinal);
        Assert.Equal(does, AttributesOf(Source) != AttributesOf(Source.Replace(old, edit, StringComparison.Ordinal)));
    }

    private static Compilation Generate(string source, string name = "shop", params MetadataReference[] more)
    {
        var compilation = CSharpCompilation.Create(
            name, [CSharpSyntaxTree.ParseText(Usings + source)], [.. References, .. more],
            new(OutputKind.DynamicallyLinkedLibrary));
        CSharpGeneratorDriver.Create(new ActorGenerator())
            .RunGeneratorsAndUpdateCompilation(compilation, out var whole, out var failures);
        Assert.Empty(failures);
        return whole;
    }

    private static async Task<IEnumerable<string>> ProblemsAsync(Compilation compilation) =>
        (await compilation.WithAnalyzers(
            ImmutableArray.Create<DiagnosticAnalyzer>(new ActorInterfaceAnalyzer(), new HandlerSuppressor()))
            .GetAllDiagnosticsAsync())
        .Where(one =>
            one is { Severity: >= DiagnosticSeverity.Warning, IsSuppressed: false, Id: not ("CS8981" or "CS1701" or "CS1702") })
        .Select(one => $"{one.Id}: {one.GetMessage(CultureInfo.InvariantCulture)}");
}
