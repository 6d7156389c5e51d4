using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class LanguageExtAnalyzerTests
{
    private const string Journal = "Raft.Actors.Sql";

    private const string Library = """
        public static class ListExtensions { public static int Tail(this int[] items) => 0; }
        namespace LanguageExt { public static class Prelude { } }
        """;

    private const string Call = """
        using Shop;
        class Orders { int Last(int[] items) => items.Tail() + items.Total(); }
        namespace Shop
        {
            static class Arrays
            {
                public static int Tail(this int[] items) => 1;
                public static int Total(this int[] items) => 2;
            }
        }
        """;

    [Fact]
    public async Task A_call_that_LanguageExt_takes_from_the_users_own_method_is_reported()
    {
        var warning = Assert.Single(await AnalyzeAsync(Journal, Call));

        Assert.Equal("RAFT101", warning.Id);
        Assert.StartsWith("ListExtensions.Tail is", warning.GetMessage(CultureInfo.InvariantCulture), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("using LanguageExt;")]
    [InlineData("global using global::LanguageExt;")]
    [InlineData("namespace Shop; using static LanguageExt.Prelude;")]
    public async Task A_project_that_imports_LanguageExt_means_to_call_it(string otherFile) =>
        Assert.Empty(await AnalyzeAsync(Journal, Call, otherFile));

    [Fact]
    public async Task A_project_that_has_LanguageExt_from_elsewhere_is_left_alone() =>
        Assert.Empty(await AnalyzeAsync("Other", Call));

    private static async Task<IEnumerable<Diagnostic>> AnalyzeAsync(string package, params string[] files)
    {
        var compilation = Compile("orders", files)
            .AddReferences(Compile("LanguageExt.Core", Library).ToMetadataReference(), Compile(package).ToMetadataReference());
        Assert.Empty(compilation.GetDiagnostics().Where(problem => problem.Severity == DiagnosticSeverity.Error));
        return await compilation.WithAnalyzers([new LanguageExtAnalyzer()]).GetAnalyzerDiagnosticsAsync();
    }

    private static CSharpCompilation Compile(string name, params string[] files) => CSharpCompilation.Create(
        name,
        files.Select(file => CSharpSyntaxTree.ParseText(file)),
        [MetadataReference.CreateFromFile(typeof(object).Assembly.Location)],
        new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
}
