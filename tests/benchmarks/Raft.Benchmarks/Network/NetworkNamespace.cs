using System.CommandLine;
using System.Diagnostics;

namespace Raft.Benchmarks.Network;

/// <summary>A network namespace for a benchmark and all its processes. It has no name, so it ends with them.</summary>
internal static class NetworkNamespace
{
    /// <summary>Tells the benchmark that it runs inside.</summary>
    public static readonly Option<bool> Entered = new("--in-namespace") { Hidden = true };

    private const string Device = "delay";

    /// <summary>Only what comes out of the device is delivered; all other TCP packets go into it.</summary>
    private const string Routes = $"""
        link set {Device} mtu 65535 txqueuelen 10000 up
        route add 127.0.0.1 dev {Device} src 127.0.0.1 table 100
        rule add pref 1 iif {Device} lookup local
        rule add pref 2 ipproto 6 lookup 100
        rule add pref 3 lookup local
        rule delete pref 0

        """;

    /// <summary>Runs this program with its arguments and <see cref="Entered"/> in a new namespace.</summary>
    /// <exception cref="InvalidOperationException">That is not allowed, or it failed.</exception>
    public static async Task RunAgainInsideAsync(CancellationToken cancellationToken)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
            throw new InvalidOperationException("A network namespace needs Linux and root.");
        using var inside = Process.Start("unshare", ["--net", "dotnet", .. Environment.GetCommandLineArgs(), Entered.Name]);
        await using (cancellationToken.Register(() => _ = ChildProcess.SendAsync(inside.Id, "TERM")))
            await inside.WaitForExitAsync(CancellationToken.None);
        cancellationToken.ThrowIfCancellationRequested();
        if (inside.ExitCode != 0) throw new InvalidOperationException("The benchmark failed in its network namespace.");
    }

    /// <summary>Switches on loopback, which is off in a new namespace.</summary>
    /// <exception cref="InvalidOperationException">The namespace is not new, or can't be set up.</exception>
    public static async Task OpenLoopbackAsync()
    {
        if (!string.IsNullOrWhiteSpace(await ChildProcess.ExpectAsync(["ip", "link", "show", "up"])))
            throw new InvalidOperationException($"This network namespace is in use. Leave out {Entered.Name}.");
        await ChildProcess.ExpectAsync(["ip", "link", "set", "lo", "up"]);
    }

    /// <summary>Delays each TCP packet to 127.0.0.1 until this process ends.</summary>
    /// <exception cref="InvalidOperationException">The namespace is not new, or can't be set up.</exception>
    public static async Task DelayLoopbackAsync(TimeSpan delay)
    {
        await OpenLoopbackAsync();
        await ChildProcess.ExpectAsync(["ip", "tuntap", "add", Device, "mode", "tun"]);
        foreach (var scope in (string[])["all", Device])
        {
            foreach (var (key, value) in new[] { ("route_localnet", "1"), ("accept_local", "1"), ("rp_filter", "0") })
                await File.WriteAllTextAsync($"/proc/sys/net/ipv4/conf/{scope}/{key}", value);
        }

        await ChildProcess.ExpectAsync(["ip", "-batch", "-"], Routes);
        DelayLine.Start(Device, delay);
    }
}
