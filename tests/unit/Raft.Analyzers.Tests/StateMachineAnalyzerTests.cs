using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Raft.Actors.StateMachines;
using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class StateMachineAnalyzerTests
{
    private static readonly ImmutableArray<MetadataReference> References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Append(typeof(IStateMachine).Assembly.Location).Distinct()
            .Select(file => MetadataReference.CreateFromFile(file)),
    ];

    [Theory]
    [InlineData("_ = DateTime.UtcNow;", "RAFT001", "DateTime.UtcNow")]
    [InlineData("_ = Environment.TickCount64;", "RAFT001", "Environment.TickCount64")]
    [InlineData("_ = Stopwatch.GetTimestamp();", "RAFT001", "Stopwatch.GetTimestamp")]
    [InlineData("_ = Guid.NewGuid();", "RAFT002", "Guid.NewGuid")]
    [InlineData("_ = new Random();", "RAFT002", "new Random()")]
    [InlineData("_ = Random.Shared;", "RAFT002", "Random.Shared")]
    [InlineData("_ = File.ReadAllText(\"rates\");", "RAFT003", "File.ReadAllText")]
    [InlineData("_ = Environment.MachineName;", "RAFT003", "Environment.MachineName")]
    [InlineData("_ = new HttpClient();", "RAFT003", "new HttpClient()")]
    [InlineData("_ = Task.Run(() => { });", "RAFT004", "Task.Run")]
    [InlineData("_ = 1.5.ToString();", "RAFT005", "Double.ToString")]
    [InlineData("_ = $\"{1.5m}\";", "RAFT005", "An interpolated Decimal")]
    [InlineData("_ = double.Parse(\"1.5\");", "RAFT005", "Double.Parse")]
    [InlineData("_ = \"i\".ToUpper();", "RAFT005", "String.ToUpper")]
    [InlineData("foreach (var seat in new HashSet<int>()) { }", "RAFT006", "The order of a HashSet")]
    [InlineData("foreach (var seat in new Dictionary<int, int>().Values) { }", "RAFT006", "The order of a Dictionary")]
    [InlineData("_ = \"ann\".GetHashCode();", "RAFT006", "String.GetHashCode")]
    public async Task What_differs_between_nodes_is_reported(string code, string rule, string what)
    {
        var warning = Assert.Single(await WarningsAsync(code, "IStateMachine"));

        Assert.Equal(rule, warning.Id);
        Assert.StartsWith(what + " ", warning.GetMessage(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("_ = new Random(7);")]
    [InlineData("_ = 1.5.ToString(CultureInfo.InvariantCulture);")]
    [InlineData("_ = $\"{7} seats\";")]
    [InlineData("foreach (var seat in new SortedSet<int>()) { }")]
    [InlineData("foreach (var seat in new HashSet<int>().Order()) { }")]
    [InlineData("_ = new HashSet<int>().Contains(7);")]
    [InlineData("_ = context.NewGuid();")]
    public async Task What_is_the_same_on_all_nodes_is_not(string code) =>
        Assert.Empty(await WarningsAsync(code, "IStateMachine"));

    [Fact]
    public async Task Other_classes_may_do_all_of_it() => Assert.Empty(await WarningsAsync("_ = Guid.NewGuid();", "IDisposable"));

    private static async Task<ImmutableArray<Diagnostic>> WarningsAsync(string code, string type)
    {
        var source = $$"""
            using System;
            using System.Buffers;
            using System.Collections.Generic;
            using System.Diagnostics;
            using System.Globalization;
            using System.IO;
            using System.Linq;
            using System.Net.Http;
            using System.Threading.Tasks;
            using Raft.Actors.StateMachines;

            sealed class Orders : {{type}}
            {
                public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
                {
                    {{code}}
                    return default;
                }

                public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

                public void TakeSnapshot(IBufferWriter<byte> snapshot) { }

                public void Restore(ReadOnlySequence<byte> snapshot) { }

                public void Dispose() { }
            }
            """;
        var compilation = CSharpCompilation.Create(
            "orders",
            [CSharpSyntaxTree.ParseText(source)],
            References,
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
        Assert.Empty(compilation.GetDiagnostics().Where(problem => problem.Severity == DiagnosticSeverity.Error));
        return await compilation.WithAnalyzers([new StateMachineAnalyzer()]).GetAnalyzerDiagnosticsAsync();
    }
}
