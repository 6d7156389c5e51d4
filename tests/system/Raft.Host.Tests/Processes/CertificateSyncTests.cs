using Raft.Host.Client;
using Xunit;

namespace Raft.Host.Tests.Processes;

[Trait(Lane.Name, Lane.CI)]
public sealed class CertificateSyncTests
{
    [DiskTroubleFact]
    public async Task A_CA_that_the_disk_did_not_take_is_not_reported_as_created()
    {
        using var folder = new TempFolder();
        string[] failingSyncs = ["strace", "-f", "-o", "/dev/null", "-e", "trace=fsync", "-e", "inject=fsync:error=EIO"];

        await using var raft = new ChildProcess(
        [
            .. failingSyncs, "dotnet", Path.Combine(AppContext.BaseDirectory, "raft.dll"), "cert", "init", "--certs", folder.Path,
        ]);

        Assert.Equal(ExitCode.Failed, await raft.ExitCodeAsync());
        Assert.Contains("Can't sync", raft.Output, StringComparison.Ordinal);
        Assert.False(File.Exists(folder.File("ca-key.pem")));
    }
}
