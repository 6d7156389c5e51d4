using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Raft.Architecture.Tests;

/// <summary>
/// What the libraries put into a user's compilation, as their restores list it. <c>tests/repo/walk/packages</c> compiles against
/// the packages themselves.
/// </summary>
public sealed class PackageAssetsTests
{
    private static readonly string[] Framework =
    [
        .. new[] { typeof(object), typeof(HttpContext) }
            .SelectMany(type => Directory.GetFiles(Path.GetDirectoryName(type.Assembly.Location)!, "*.dll")),
    ];

    /// <summary>Those that this project references, so that they are restored.</summary>
    private static readonly string[] Libraries =
    [
        .. Directory.GetFiles(AppContext.BaseDirectory, "Raft.*.dll").Select(file => Path.GetFileNameWithoutExtension(file))
            .Where(name => File.Exists(Repository.PathOf($"src/{name}/PublicAPI.Shipped.txt"))),
    ];

    [Fact]
    public void Only_System_Linq_Async_has_types_that_the_framework_has_too()
    {
        var taken = Framework.SelectMany(PublicTypes).ToHashSet();

        Assert.Equal(
            ["System.Linq.Async.dll"], Assemblies().Where(file => taken.Overlaps(PublicTypes(file))).Select(Path.GetFileName));
    }

    /// <summary>This compiles only because the project imports the build file of Raft.Actors.Sql.</summary>
    [Fact]
    public void System_Linq_Async_is_deployed_but_hidden_from_the_compiler()
    {
        Assert.Equal("System.Linq.AsyncEnumerable", typeof(AsyncEnumerable).Assembly.GetName().Name);
        Assert.NotNull(Assembly.Load("System.Linq.Async").GetType("System.Linq.AsyncEnumerable"));
    }

    /// <summary>Such types need no <c>using</c>. RAFT101 reports the calls that go to those of LanguageExt.</summary>
    [Fact]
    public void Only_LanguageExt_has_types_in_the_global_namespace() => Assert.Equal(
        ["LanguageExt.Core.dll"],
        Assemblies().Where(file => PublicTypes(file).Any(type => type.Namespace == "")).Select(Path.GetFileName));

    /// <summary>
    /// The SDK runs the analyzers of every dependency, but not its build files. Before you add one here, check that a project
    /// builds without them.
    /// </summary>
    [Fact]
    public void The_analyzers_that_arrive_are_known() => Assert.Equal(
        [
            "Akka.Analyzers", "AWSSDK.Core", "AWSSDK.S3", "AWSSDK.SecurityToken", "AWSSDK.SSO", "AWSSDK.SSOOIDC",
            "linq2db.Analyzers", "Microsoft.AspNetCore.OpenApi", "System.ClientModel", "System.Reactive",
        ],
        Libraries.SelectMany(library => AssetsOf(library)["libraries"]!.AsObject())
            .Where(package => package.Value!["files"]?.AsArray().Any(file => IsAnalyzer($"{file}")) == true)
            .Select(package => package.Key.Split('/')[0])
            .Where(name => !IsPrivate(name) && !IsInFramework($"{name}.dll"))
            .Distinct()
            .Order(StringComparer.OrdinalIgnoreCase));

    private static bool IsAnalyzer(string file) => file.StartsWith("analyzers/", StringComparison.Ordinal);

    private static bool IsPrivate(string package) => package.StartsWith("Microsoft.CodeAnalysis.", StringComparison.Ordinal);

    /// <summary>The compiler gets only one of two assemblies with the same name.</summary>
    private static bool IsInFramework(string file) => Framework.Any(own => Path.GetFileName(own) == Path.GetFileName(file));

    private static IEnumerable<string> Assemblies() =>
        Libraries.SelectMany(library => CompileAssets(library).Append(Path.Combine(AppContext.BaseDirectory, $"{library}.dll")))
            .Distinct()
            .Where(file => !IsInFramework(file));

    private static JsonNode AssetsOf(string library) =>
        JsonNode.Parse(File.ReadAllText(Repository.PathOf($"src/{library}/obj/project.assets.json")))!;

    private static IEnumerable<string> CompileAssets(string library)
    {
        var assets = AssetsOf(library);
        return
            from package in assets["targets"]!["net11.0"]!.AsObject()
            where $"{package.Value!["type"]}" == "package"
            from file in package.Value!["compile"]?.AsObject() ?? []
            where file.Key.EndsWith(".dll", StringComparison.Ordinal)
            select assets["packageFolders"]!.AsObject()
                .Select(folder => Path.Combine(folder.Key, $"{assets["libraries"]![package.Key]!["path"]}", file.Key))
                .First(File.Exists);
    }

    private static (string Namespace, string Name)[] PublicTypes(string file)
    {
        using var image = new PEReader(File.OpenRead(file));
        if (!image.HasMetadata) return [];
        var metadata = image.GetMetadataReader();
        return
        [
            .. from type in metadata.TypeDefinitions.Select(metadata.GetTypeDefinition)
               where (type.Attributes & TypeAttributes.VisibilityMask) == TypeAttributes.Public
               select (metadata.GetString(type.Namespace), metadata.GetString(type.Name)),
        ];
    }
}
