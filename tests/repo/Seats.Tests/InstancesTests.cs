using Xunit;

namespace Seats.Tests;

/// <summary><c>seats --instances 3</c>, as the README starts it.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class InstancesTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly string _data = Directory.CreateTempSubdirectory("instances-").FullName;
    private readonly int[] _ports = ServiceProcesses.FreePorts(6);
    private readonly ChildProcess _parent;

    public InstancesTests()
    {
        var program = Path.Combine(AppContext.BaseDirectory, "seats.dll");
        string[] args = [program, "--instances", "3", .. ServiceProcesses.Settings(_data, _ports)];
        _parent = new ChildProcess(["dotnet", .. args]);
    }

    public void Dispose()
    {
        _parent.Kill(withChildren: true);
        _parent.Close();
        Directory.Delete(_data, recursive: true);
    }

    [Fact]
    public async Task SIGTERM_ends_all_nodes_in_order_and_without_the_noise_of_Akka()
    {
        using var patience = new CancellationTokenSource(Patience);
        using var http = new HttpClient();

        foreach (var port in _ports[..3]) await ServiceProcesses.ReadyAsync(http, $"http://127.0.0.1:{port}", patience.Token);
        // The nodes inherit the output, so this waits until all of them have ended.
        var (exitCode, output) = (await _parent.SignalAsync("TERM"), _parent.Output);

        Assert.Equal(0, exitCode);
        Assert.All(["n1", "n2", "n3"], node => Assert.Contains($"{node} ended\n", output, StringComparison.Ordinal));
        Assert.DoesNotMatch("AssociationError|Tried to associate|Remoting (started|shut)|CoordinatedShutdown invoked", output);
    }
}
