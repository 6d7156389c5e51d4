using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Raft.ReleasedPrograms.Tests;

/// <summary>
/// Compiles a web project as a user's build would, with today's libraries, analyzers, source generator and global usings. The
/// project file lists those beside the tests.
/// </summary>
internal sealed class UserBuild : IAnalyzerAssemblyLoader
{
    private static readonly string[] UsingsOfWebSdk =
    [
        "System.Net.Http.Json", "Microsoft.AspNetCore.Builder", "Microsoft.AspNetCore.Hosting", "Microsoft.AspNetCore.Http",
        "Microsoft.AspNetCore.Routing", "Microsoft.Extensions.Configuration", "Microsoft.Extensions.DependencyInjection",
        "Microsoft.Extensions.Hosting", "Microsoft.Extensions.Logging",
    ];

    /// <summary>As in the SDK, a library may have been built for an earlier .NET.</summary>
    private static readonly CSharpCompilationOptions Options = new CSharpCompilationOptions(
            OutputKind.ConsoleApplication, nullableContextOptions: NullableContextOptions.Enable, warningLevel: 10)
        .WithSpecificDiagnosticOptions([new("CS1701", ReportDiagnostic.Suppress), new("CS1702", ReportDiagnostic.Suppress)]);

    private readonly MetadataReference[] _references =
        [.. Listed("references.txt").Select(path => MetadataReference.CreateFromFile(path))];

    private readonly Source _usings = new(
        "Usings.cs", string.Concat(Listed("usings.txt").Union(UsingsOfWebSdk).Select(name => $"global using {name};")));

    private readonly ImmutableArray<DiagnosticAnalyzer> _analyzers;
    private readonly ISourceGenerator[] _generators;

    public UserBuild()
    {
        List<AnalyzerFileReference> files = [.. Listed("analyzers.txt").Select(path => new AnalyzerFileReference(path, this))];
        foreach (var file in files)
            file.AnalyzerLoadFailed += (_, e) => throw new InvalidOperationException(e.Message, e.Exception);
        _analyzers = [.. files.SelectMany(file => file.GetAnalyzers(LanguageNames.CSharp))];
        _generators = [.. files.SelectMany(file => file.GetGenerators(LanguageNames.CSharp))];
    }

    /// <returns>The assembly, unless the compiler has found an error; and all errors and warnings.</returns>
    public async Task<(byte[]? Assembly, string[] Problems)> CompileAsync(
        string name, IEnumerable<Source> files, byte[]? reference)
    {
        var compilation = CSharpCompilation.Create(
            name,
            files.Append(_usings).Select(file => CSharpSyntaxTree.ParseText(file.Text, path: file.Path)),
            reference is null ? _references : [.. _references, MetadataReference.CreateFromImage(reference)],
            Options);
        CSharpGeneratorDriver.Create(_generators)
            .RunGeneratorsAndUpdateCompilation(compilation, out var whole, out var generating);
        var found = await whole.WithAnalyzers(_analyzers).GetAllDiagnosticsAsync();
        using var assembly = new MemoryStream();
        var emitted = whole.Emit(assembly);
        string[] problems =
        [
            .. generating.Concat(found).Concat(emitted.Diagnostics.Where(one => one.Severity == DiagnosticSeverity.Error))
                .Where(one => one.Severity >= DiagnosticSeverity.Warning && !one.IsSuppressed)
                .Select(one => CSharpDiagnosticFormatter.Instance.Format(one, CultureInfo.InvariantCulture))
                .Distinct(),
        ];
        return (emitted.Success ? assembly.ToArray() : null, problems);
    }

    void IAnalyzerAssemblyLoader.AddDependencyLocation(string fullPath)
    {
    }

    Assembly IAnalyzerAssemblyLoader.LoadFromPath(string fullPath) => Assembly.LoadFrom(fullPath);

    private static string[] Listed(string file) => File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, file));
}
