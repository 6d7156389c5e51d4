using System.Reflection;
using System.Xml.Linq;
using Raft.Actors.Hosting;
using Xunit;

namespace Raft.Compatibility.Tests.Surface;

[Trait(Lane.Name, Lane.CI)]
public sealed class SurfaceTests
{
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Surface");

    [Fact]
    public void Every_public_member_of_f196415_compiles_except_exactly_those_that_are_explained()
    {
        var surface = RecordedSurface.Read(File.ReadLines(Path.Combine(Folder, "f196415.txt")));
        var aliases = Directory.GetFiles(Folder, "*.props").SelectMany(file => XDocument.Load(file).Descendants("Using"))
            .ToDictionary(item => item.Attribute("Alias")!.Value, item => item.Attribute("Include")!.Value);
        var exceptions = File.ReadLines(Path.Combine(Folder, "exceptions.txt")).Where(line => line is [not '#', ..]).ToArray();

        var unusable = RecordedSurface.Unusable(surface, aliases);

        string[] problems =
        [
            .. unusable.Where(lost => !exceptions.Any(line => Covers(line, lost.Key))).Select(lost => $"{lost}"),
            .. exceptions.Where(line => !unusable.Keys.Any(lost => Covers(line, lost))).Select(line => $"Compiles: {line}"),
        ];
        Assert.True(problems.Length == 0, string.Join('\n', problems));
    }

    [Fact]
    public void Every_former_type_with_a_namespace_names_its_replacement()
    {
        var types = new[] { typeof(IRaftGroup), typeof(Simulation.Workloads.KeyValueWorkload) }
            .SelectMany(type => type.Assembly.GetExportedTypes()).Where(type => type.Namespace is not null);

        Assert.All(types, type => Assert.StartsWith("Use ", type.GetCustomAttribute<ObsoleteAttribute>()?.Message));
    }

    private static bool Covers(string exception, Recorded member) =>
        exception == member.Type || (exception.Contains(':') && $"{member}".StartsWith(exception, StringComparison.Ordinal));
}
