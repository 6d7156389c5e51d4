using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>The README's first command.</summary>
[Trait(Lane.Name, Lane.CI)]
public sealed class DotnetRunTests
{
    /// <summary>The Web SDK would run the program in the project's folder, and the journals would not be in ./data.</summary>
    [Fact]
    public async Task Dotnet_run_keeps_the_callers_folder()
    {
        var folder = await ChildProcess.ExpectAsync(
            ["dotnet", "msbuild", Repository.PathOf("src/Raft.Host"), "-getProperty:RunWorkingDirectory"]);

        Assert.Equal("", folder.Trim());
    }
}
