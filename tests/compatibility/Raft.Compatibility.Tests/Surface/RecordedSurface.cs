using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Raft.Compatibility.Tests.Surface;

/// <summary>A type or a member of a release.</summary>
/// <param name="Type">The full name of the type.</param>
/// <param name="Declaration">The declaration in C#.</param>
internal sealed record Recorded(string Type, string Declaration)
{
    public override string ToString() => $"{Type}: {Declaration}";
}

/// <summary>The public types and members of a release. The compiler decides whether a program can still use them.</summary>
internal static partial class RecordedSurface
{
    private const string Usings =
        "using System; using System.Collections.Generic; using System.Threading; using System.Threading.Tasks;";

    /// <summary>Reads names of types, each followed by the indented declarations of the type and of its members.</summary>
    public static IReadOnlyList<Recorded> Read(IEnumerable<string> lines)
    {
        var (all, type) = (new List<Recorded>(), "");
        foreach (var line in lines.Where(line => line.Length > 0 && line[0] != '#'))
        {
            if (line[0] == ' ') all.Add(new Recorded(type, line.Trim()));
            else type = line;
        }

        return all;
    }

    /// <summary>What does not compile against the assemblies of this process, with the compiler's first error.</summary>
    /// <param name="surface">The types and members.</param>
    /// <param name="aliases">The types that a package provides as aliases, which a program names without a namespace.</param>
    public static IReadOnlyDictionary<Recorded, string> Unusable(
        IReadOnlyList<Recorded> surface, IReadOnlyDictionary<string, string> aliases)
    {
        var aliased = surface.Select(member => member.Type).Where(type => aliases.ContainsKey(type.Split('.')[^1]))
            .Where(type => type != "Raft.Simulation.Traces.NodeChanged").ToHashSet();
        var usings = Usings + string.Concat(aliases.Select(alias => $"using {alias.Key} = {alias.Value};"));
        var uses = surface.Select((member, i) => $"class Program{i} {{ {new Usage(member.Type).Of(member.Declaration)} }}");
        var code = FullName().Replace(
            string.Join('\n', uses), name => aliased.Contains(name.Value) ? name.Groups["type"].Value : name.Value);
        var assemblies = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator);
        var program = CSharpCompilation.Create(
            "Program",
            [CSharpSyntaxTree.ParseText(usings + code)],
            assemblies.Select(path => MetadataReference.CreateFromFile(path)),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
        return program.GetDiagnostics()
            .Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error)
            .GroupBy(error => surface[error.Location.GetLineSpan().StartLinePosition.Line])
            .ToDictionary(errors => errors.Key, errors => errors.First().GetMessage(CultureInfo.InvariantCulture));
    }

    [GeneratedRegex(@"Raft\.(Actors|Simulation)\.\w+(\.Feeds)?\.(?<type>\w+)")]
    private static partial Regex FullName();
}
