using System.Net;

namespace Raft.ReleasedPrograms.Tests;

/// <summary>A way in which the docs start a service, on free ports, and the requests that they send it.</summary>
/// <param name="Name">Its name in failures.</param>
/// <param name="Environment">The value of <c>ASPNETCORE_ENVIRONMENT</c>.</param>
/// <param name="Nodes">The number of processes. They take the requests in turn.</param>
/// <param name="Arguments">Those of a node, from its number, its URL, and the Raft addresses of all nodes.</param>
/// <param name="Calls">The requests.</param>
internal sealed record Run(
    string Name, string Environment, int Nodes, Func<int, string, string[], string[]> Arguments, Call[] Calls)
{
    /// <summary>As by <c>dotnet run</c>, with the launch settings of <c>dotnet new</c>.</summary>
    public static Run InDevelopment(params Call[] calls) =>
        new("development", "Development", 1, (_, url, _) => ["--urls", url], calls);

    /// <summary>As a published program without settings.</summary>
    public static Run InProduction(Call[] calls) => InDevelopment(calls) with { Name = "production", Environment = "Production" };

    /// <summary>As the three nodes of a template's README.</summary>
    public static Run AsCluster(Call[] calls) => new("cluster", "Development", 3, (node, url, raft) =>
    [
        "--environment", "Cluster", "--Raft:NodeId", $"n{node + 1}", "--urls", url,
        .. raft.Select((address, member) => $"--Raft:Members:{member}=n{member + 1}={address}"),
    ], calls);

    public static Run AsExample(Call[] calls) => new(
        "node", "Production", 1, (_, url, raft) => ["--node", "n1", "--Nodes:n1:Http", url, "--Nodes:n1:Raft", raft[0]], calls);

    /// <returns>What goes wrong: the start, or any number of requests.</returns>
    public async Task<string[]> CheckAsync(ProgramFolder folder)
    {
        string[] addresses = [.. ServiceProcesses.FreePorts(2 * Nodes).Select(port => $"127.0.0.1:{port}")];
        string[] urls = [.. addresses[..Nodes].Select(address => $"http://{address}")];
        ChildProcess[] nodes =
            [.. urls.Select((url, node) => folder.Start("Service", Environment, Arguments(node, url, addresses[Nodes..])))];
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        try
        {
            foreach (var url in urls)
                await Eventually.TrueAsync(async () => nodes.Any(node => node.HasExited) || await IsReadyAsync(http, url));
            if (nodes.FirstOrDefault(node => node.HasExited) is { } ended)
                return [$"exits with {await ended.ExitCodeAsync()}: {ended.Output}"];

            List<string?> problems = [];
            foreach (var (turn, call) in Calls.Index()) problems.Add(await call.CheckAsync(http, urls[turn % Nodes], folder));
            return [.. problems.OfType<string>()];
        }
        catch (Exception e) when (e is TimeoutException or HttpRequestException or TaskCanceledException)
        {
            return [$"does not answer: {e.Message} {string.Concat(nodes.Select(node => node.Output))}"];
        }
        finally
        {
            foreach (var node in nodes) await node.DisposeAsync();
        }
    }

    private static async Task<bool> IsReadyAsync(HttpClient http, string url)
    {
        try
        {
            using var answer = await http.GetAsync($"{url}/health/ready");
            return answer.StatusCode == HttpStatusCode.OK;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
