using System.Text.Json.Nodes;
using System.Xml.Linq;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Hosting;
using Raft.ReplicatedActors.Hosting;

namespace Raft.Releases.Surfaces;

/// <summary>What programs that use the packages rely on.</summary>
internal static class PackageFacts
{
    public static IEnumerable<string> Services =>
    [
        .. Registered("AddRaftGroups", new ServiceCollection().AddRaftGroups()),
        .. Registered("AddReplicatedActors", new ServiceCollection().AddReplicatedActors()),
    ];

    public static IEnumerable<string> Names(string root) =>
    [
        .. Projects(root).SelectMany(folder => Directory.GetFiles(folder, "*.csproj")).SelectMany(NamesOf),
        .. Directory.GetFiles(Path.Combine(root, "templates"), "template.json", SearchOption.AllDirectories)
            .Select(file => $"template {JsonNode.Parse(File.ReadAllText(file))!["shortName"]}"),
    ];

    /// <summary>The lines of the files that the build compares with the code.</summary>
    public static IEnumerable<string> Api(string root, string files) =>
        from folder in Projects(root)
        from file in Directory.GetFiles(folder, files)
        from member in File.ReadLines(file)
        where member is not ("" or "#nullable enable")
        select $"{Path.GetFileName(folder)}: {member}";

    private static string[] Projects(string root) => Directory.GetDirectories(Path.Combine(root, "src"));

    private static IEnumerable<string> NamesOf(string file)
    {
        var project = XDocument.Load(file);
        string? Property(string name) => project.Descendants(name).LastOrDefault()?.Value;
        if (Property("IsPackable") != "true") yield break;
        var assembly = Property("AssemblyName") ?? Path.GetFileNameWithoutExtension(file);
        yield return $"package {Property("PackageId") ?? assembly}";
        if (Property("PackAsTool") == "true") yield return $"tool {Property("ToolCommandName") ?? assembly}";
    }

    private static IEnumerable<string> Registered(string method, IServiceCollection services) => services.Select(service =>
        $"{method} registers {service.ServiceType} as {service.Lifetime}{(service.IsKeyedService ? ", by name" : "")}");
}
