using System.Collections.Concurrent;
using System.Net;

namespace Raft.Testing;

/// <summary>Three processes of a service, with their own folders and ports. More can be added.</summary>
public sealed class ServiceProcesses : IDisposable
{
    private const int Count = 3;
    private const int KeptLines = 2000;

    private readonly string _program;
    private readonly string _data = Directory.CreateTempSubdirectory("service-").FullName;
    private readonly int[] _ports = FreePorts(2 * Count);
    private readonly List<ChildProcess> _processes;
    private readonly List<int[]> _addedPorts = [];
    private readonly ConcurrentQueue<string> _log = [];

    /// <param name="program">The service's assembly, beside that of the tests.</param>
    /// <param name="arguments">More arguments for the first start.</param>
    public ServiceProcesses(string program, params string[] arguments)
    {
        _program = Path.Combine(AppContext.BaseDirectory, program);
        _processes = [.. Enumerable.Range(0, Count).Select(node => Start(node, arguments))];
    }

    /// <summary>The folder that all processes have for their data.</summary>
    public string Data => _data;

    /// <summary>The addresses of the processes.</summary>
    public IReadOnlyList<string> Urls =>
        [.. _ports.Take(Count).Concat(_addedPorts.Select(ports => ports[0])).Select(port => $"http://127.0.0.1:{port}")];

    /// <summary>The last lines that the processes have printed, each after the name of its node.</summary>
    public IEnumerable<string> Log => _log;

    /// <summary>Starts one more process, whose settings name the first three and itself.</summary>
    /// <returns>Its address.</returns>
    public string Add(params string[] arguments)
    {
        _addedPorts.Add(FreePorts(2));
        _processes.Add(Start(_processes.Count, arguments));
        return Urls[^1];
    }

    /// <summary>Kills a process with SIGKILL, like a crash.</summary>
    public void Kill(int node) => _processes[node].Kill();

    /// <summary>Whether a process has ended.</summary>
    public bool HasEnded(int node) => _processes[node].HasExited;

    /// <summary>Starts a process again that was killed, with these additional arguments.</summary>
    public void Restart(int node, params string[] arguments)
    {
        _processes[node].Close();
        _processes[node] = Start(node, arguments);
    }

    /// <summary>Starts the program with the settings of the nodes, but as none of them. The caller ends it.</summary>
    public ChildProcess StartClient(params string[] arguments) =>
        new(["dotnet", _program, .. arguments, .. Settings(_data, _ports)], hasInput: true);

    /// <summary>Sends a request until a process does it, to one after the other.</summary>
    /// <param name="urls">The addresses of the processes.</param>
    /// <param name="send">Sends the request. It can be repeated.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The answer, which may be a refusal.</returns>
    public static async Task<HttpResponseMessage> AgainAsync(
        IReadOnlyList<string> urls, Func<string, Task<HttpResponseMessage>> send, CancellationToken cancellationToken)
    {
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                var answer = await send(urls[attempt % urls.Count]);
                if (answer.StatusCode is not (HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout)) return answer;
            }
            catch (HttpRequestException)
            {
                // The process does not listen yet, or no longer.
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), cancellationToken);
        }
    }

    /// <summary>Waits until a process listens and its node can answer.</summary>
    public static async Task ReadyAsync(HttpClient http, string url, CancellationToken cancellationToken)
    {
        using var ready = await AgainAsync(
            [url], to => http.GetAsync($"{to}/health/ready", cancellationToken), cancellationToken);
        ready.EnsureSuccessStatusCode();
    }

    /// <summary>Returns the arguments that give three nodes a folder and six ports: first for HTTP, then for Raft.</summary>
    public static IReadOnlyList<string> Settings(string data, int[] ports)
    {
        List<string> args = ["--Data", data];
        for (var i = 0; i < Count; i++) args.AddRange(AddressesOf(i, ports[i], ports[Count + i]));
        return args;
    }

    /// <summary>Returns free ports, which the system gives to nobody who asks for any port.</summary>
    public static int[] FreePorts(int count) => [.. Enumerable.Range(RaftProcess.FreePorts(count), count)];

    public void Dispose()
    {
        foreach (var process in _processes) process.Close();

        Directory.Delete(_data, recursive: true);
    }

    private static string[] AddressesOf(int node, int http, int raft) =>
        [$"--Nodes:n{node + 1}:Http", $"http://127.0.0.1:{http}", $"--Nodes:n{node + 1}:Raft", $"127.0.0.1:{raft}"];

    private ChildProcess Start(int node, string[] arguments)
    {
        var own = node < Count ? [] : AddressesOf(node, _addedPorts[node - Count][0], _addedPorts[node - Count][1]);
        string[] args = [_program, "--node", $"n{node + 1}", .. arguments, .. Settings(_data, _ports), .. own];
        // The process ends before it pays to compile its hot methods a second time.
        KeyValuePair<string, string>[] variables =
            [new("DOTNET_TC_CallCountingDelayMs", "FFFFFF"), new("Raft__Api__RequireTokens", "false")];
        return new ChildProcess(["dotnet", .. args], variables, line =>
        {
            _log.Enqueue($"n{node + 1} {line}");
            if (_log.Count > KeptLines) _log.TryDequeue(out _);
        });
    }
}
