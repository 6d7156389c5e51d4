using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Raft.Analyzers.Generators;
using Raft.Analyzers.Workflows;
using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class StatelessCheckTests
{
    private const string Usings = """
        using System;
        using System.Collections.Generic;
        using System.IO;
        using System.Threading.Tasks;
        using Raft.ReplicatedActors;
        using Raft.ReplicatedActors.Typed;
        using Raft.ReplicatedActors.Workflows;

        """;

    private const string Worker = """
        public interface IPricer : IActor { Task<int> Price(DateTime at); Task Release(); [ReadOnly] Task<int> Count(); }
        public class Pricer : StatelessWorker, IPricer
        {
            List<string> _cache = [];
            int _calls;
            public async Task<int> Price(DateTime at)
            {
                _cache.Add(await File.ReadAllTextAsync($"{Guid.NewGuid()} {DateTime.UtcNow}").ConfigureAwait(false));
                return Random.Shared.Next();
            }
            public Task Release() => Task.Run(_cache.Clear);
            public async Task<int> Count() => ++_calls + _cache.Count;
        }

        """;

    private const string Caller = """
        public interface ICart : IActor { Task Add(); }
        public class Cart : ReplicatedActor<int>, ICart
        {
            public async Task Add()
            {
                var pricer = Context.Get<IPricer>("a");
                State = await pricer.Price(DateTime.UtcNow);
                try { await Task.Yield(); } finally { await pricer.Release(); }
            }
        }

        """;

    [Fact]
    public async Task A_worker_may_use_fields_clocks_and_files_and_its_call_is_no_command() =>
        Assert.Empty(await IdsAsync(Generate(Worker + Caller)));

    [Fact]
    public async Task That_holds_for_a_worker_in_a_referenced_project() =>
        Assert.Empty(await IdsAsync(Generate(Caller, Generate(Worker).WithAssemblyName("workers").ToMetadataReference())));

    [Fact]
    public async Task The_same_calls_of_an_actor_are_reported() => Assert.Equal(
        ["RAFT018", "RAFT023"],
        (await IdsAsync(Generate(Worker[..Worker.IndexOf('\n', StringComparison.Ordinal)] + Caller))).Order());

    [Theory]
    [InlineData("interface I : IActor { [OneWay] Task Go(); } class W : StatelessWorker, I { public async Task Go() { } }")]
    [InlineData("interface I : IActor { Task Go(); } class W : StatelessWorker, I { [Transaction] public async Task Go() { } }")]
    [InlineData("interface I : IActor { [Transaction] Task Go(); } class W : StatelessWorker, I { public async Task Go() { } }")]
    [InlineData("class W : StatelessWorker, IActorSubscriber<int> { public async Task OnEventAsync(int value) { } }")]
    public async Task A_method_that_needs_storage_is_reported(string source) =>
        Assert.Equal(["RAFT013"], await IdsAsync(Generate(source)));

    [Theory]
    [InlineData("""Get<IPricer>("a").Count()""", "RAFT036")]
    [InlineData("""Step("count", (key, token) => actors.Get<IPricer>("a").Count())""", "")]
    public async Task A_workflow_calls_one_only_in_a_step(string call, string id)
    {
        var flow = $$"""
            class Flow(IActorClient actors) : Workflow<int, int>
            {
                protected override async Task<int> Run(int input) => await {{call}};
            }
            """;

        Assert.Equal(id, string.Concat(await IdsAsync(Generate(Worker + flow))));
    }

    [Fact]
    public void The_generator_lists_its_class_and_the_interfaces_that_a_handler_awaits()
    {
        var listed = string.Concat(Generate(Worker + """
            interface ICart : IActor { Task<int> Add(); }
            class Cart : ReplicatedActor<int>, ICart { public Task<int> Add() => Context.Get<IPricer>("a").Count(); }
            """).SyntaxTrees);

        Assert.Contains("ActorClass(typeof(global::Pricer))", listed, StringComparison.Ordinal);
        Assert.Contains("""ActorRelay(typeof(global::Cart), "Add", "IPricer")""", listed, StringComparison.Ordinal);
    }

    private static Compilation Generate(string source, params MetadataReference[] more)
    {
        var compilation = CSharpCompilation.Create(
            "shop", [CSharpSyntaxTree.ParseText(Usings + source)], [.. ActorGeneratorTests.References, .. more],
            new(OutputKind.DynamicallyLinkedLibrary));
        CSharpGeneratorDriver.Create(new ActorGenerator()).RunGeneratorsAndUpdateCompilation(compilation, out var whole, out _);
        return whole;
    }

    private static async Task<IEnumerable<string>> IdsAsync(Compilation compilation) =>
        (await compilation.WithAnalyzers([new ActorInterfaceAnalyzer(), new ReplicatedActorAnalyzer(), new WorkflowAnalyzer()])
            .GetAllDiagnosticsAsync())
        .Where(one => one.Severity == DiagnosticSeverity.Error || !one.Id.StartsWith("CS", StringComparison.Ordinal))
        .Select(one => one.Id);
}
