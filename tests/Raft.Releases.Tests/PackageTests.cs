using System.Diagnostics;
using System.IO.Compression;
using System.Xml.Linq;
using Xunit;

namespace Raft.Releases.Tests;

[Trait(Lane.Name, Lane.CI)]
public sealed class PackageTests
{
    [Theory]
    [InlineData("Raft.Actors.AspNetCore")]
    [InlineData("Raft.ReplicatedActors")]
    [InlineData("Raft.Simulation")]
    public async Task A_package_that_uses_internals_of_another_requires_its_exact_version(string name)
    {
        using var folder = new TempFolder();
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        string[] args =
        [
            "pack", Repository.PathOf($"src/{name}"), "--no-build", "--disable-build-servers", "-c", configuration,
            "-o", folder.Path, $"-p:NuspecOutputPath={folder.Path}", "-p:MinVerVersionOverride=1.2.3",
            "-p:EnablePackageValidation=false",
        ];

        using var pack = Process.Start(new ProcessStartInfo("dotnet", args) { RedirectStandardOutput = true })!;
        var output = await pack.StandardOutput.ReadToEndAsync();
        await pack.WaitForExitAsync();

        Assert.True(pack.ExitCode == 0, output);
        await using var package = await ZipFile.OpenReadAsync(folder.File($"{name}.1.2.3.nupkg"));
        var own = XDocument.Load(await package.GetEntry($"{name}.nuspec")!.OpenAsync()).Descendants()
            .Where(element => element.Attribute("id")?.Value.StartsWith("Raft.", StringComparison.Ordinal) == true)
            .ToList();
        Assert.NotEmpty(own);
        Assert.All(own, dependency => Assert.Equal("[1.2.3]", dependency.Attribute("version")?.Value));
    }
}
