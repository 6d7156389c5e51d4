using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers.Tests;

internal static class ActorDiagnostics
{
    /// <summary>Returns the ids of what the analyzer of actor interfaces reports, and of the compiler's errors.</summary>
    public static async Task<IEnumerable<string>> IdsAsync(string source)
    {
        var compilation = CSharpCompilation.Create(
            "shop",
            [CSharpSyntaxTree.ParseText(source)],
            ActorGeneratorTests.References,
            new(OutputKind.DynamicallyLinkedLibrary));
        return (await compilation.WithAnalyzers([new ActorInterfaceAnalyzer()]).GetAllDiagnosticsAsync())
            .Where(one => one.Severity == DiagnosticSeverity.Error || !one.Id.StartsWith("CS", StringComparison.Ordinal))
            .Select(one => one.Id);
    }
}
