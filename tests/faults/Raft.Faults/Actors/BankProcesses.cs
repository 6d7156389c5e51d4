using System.Reflection;
using Raft.Actors.Remote;
using Raft.Faults.Network;

namespace Raft.Faults.Actors;

/// <summary>Three processes of <c>examples/Bank</c>, each in its own network namespace and with its own journal.</summary>
/// <param name="network">The network of the nodes.</param>
/// <param name="folder">Folder of the journals and of what the processes print.</param>
internal sealed class BankProcesses(FaultNetwork network, string folder) : IAsyncDisposable
{
    /// <summary>The number of processes.</summary>
    public const int Count = 3;

    private readonly ChildProcess?[] _processes = new ChildProcess?[Count];

    /// <summary>The network.</summary>
    public FaultNetwork Network => network;

    /// <summary>Returns the address of a process's HTTP server.</summary>
    public static string UrlOf(int node) => $"http://{FaultNetwork.AddressOf(node)}:8080";

    /// <summary>Starts a process, which may have been killed before.</summary>
    public void Start(int node)
    {
        var program = typeof(BankProcesses).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(data => data.Key == "Bank").Value!;
        var (id, data) = ($"n{node + 1}", Path.Combine(folder, "bank"));

        // A process creates its own certificate only on loopback.
        var certificates = Path.Combine(folder, $"bank-certs-{id}");
        if (!Directory.Exists(certificates)) RaftCertificates.Issue(Path.Combine(data, "certs"), "bank", id, certificates);
        List<string> command =
            [.. network.EnterNode(node), "dotnet", program, "--node", id, "--Data", data, "--Raft:Certificates", certificates];
        for (var i = 0; i < Count; i++)
            command.AddRange(
                [$"--Nodes:n{i + 1}:Http", UrlOf(i), $"--Nodes:n{i + 1}:Raft", $"{FaultNetwork.AddressOf(i)}:4053"]);
        _processes[node] = new ChildProcess(command, onLine: line => Log(node, line));
    }

    /// <summary>Kills a process with SIGKILL, and returns when it has ended.</summary>
    public async Task KillAsync(int node)
    {
        if (_processes[node] is not { } process) return;
        _processes[node] = null;
        await process.DisposeAsync();
    }

    /// <summary>Sends a signal, such as STOP, to a process.</summary>
    public Task SignalAsync(int node, string signal) => ChildProcess.SendAsync(_processes[node]!.Id, signal);

    public async ValueTask DisposeAsync() => await Task.WhenAll(Enumerable.Range(0, Count).Select(KillAsync));

    private void Log(int node, string line)
    {
        lock (_processes) File.AppendAllText(Path.Combine(folder, $"bank-n{node + 1}.log"), $"{line}\n");
    }
}
