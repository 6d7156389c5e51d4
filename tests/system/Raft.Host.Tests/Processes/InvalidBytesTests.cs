using System.Diagnostics;
using Raft.Host.Client;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>Bytes of arguments and variables that are not UTF-8, which .NET replaces. Only a shell can pass them.</summary>
public sealed class InvalidBytesTests
{
    [Theory]
    [InlineData("", "kv get $bad --node 127.0.0.1:1", "'caf\uFFFD' is not valid UTF-8")]
    [InlineData("RAFT_TOKEN=$bad", "status --node 127.0.0.1:1", "raft: RAFT_TOKEN is not valid UTF-8")]
    [InlineData("CITY=$bad", "lock job --node 127.0.0.1:1 -- true", "raft: CITY is not valid UTF-8, so 'true' can't get it")]
    public async Task They_are_refused(string variable, string arguments, string why)
    {
        if (!OperatingSystem.IsLinux()) return;
        var line = $"bad=$(printf 'caf\\351'); {variable} LC_ALL=C.UTF-8 dotnet \"$0\" {arguments}";
        string[] words = ["-c", line, typeof(RaftProgram).Assembly.Location];

        using var raft = Process.Start(new ProcessStartInfo("/bin/sh", words) { RedirectStandardError = true })!;

        Assert.StartsWith(why, await raft.StandardError.ReadToEndAsync(), StringComparison.Ordinal);
        await raft.WaitForExitAsync();
        Assert.Equal(ExitCode.BadUsage, raft.ExitCode);
    }
}
