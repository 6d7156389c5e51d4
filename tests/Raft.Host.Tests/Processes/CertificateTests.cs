using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>What an operator does by docs/security.md, with the real program.</summary>
[Collection(nameof(ProcessTests))]
public sealed class CertificateTests : IDisposable
{
    private readonly TempFolder _data = new();
    private readonly int _port = RaftProcess.FreePorts(2);

    private string Url => $"http://127.0.0.1:{_port}";

    public void Dispose() => _data.Dispose();

    [Fact]
    public async Task A_node_runs_with_the_files_of_raft_cert_and_the_doctor_warns_before_they_expire()
    {
        var variables = OnAllAddresses("RAFT_CERTS", _data.File("certs"));
        await SaysAsync("cert node n1", variables, 1, "raft cert init");
        await SaysAsync("cert init", variables, 0, "Created a CA");
        await SaysAsync("cert init", variables, 1, "exists already");
        await SaysAsync("cert node ../n1", variables, 2, "is not a name");
        await SaysAsync("cert node n1 --days 10", variables, 0, "raft://raft/node/n1");
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_data.File("certs/node-n1.pem")));
        File.Delete(_data.File("certs/ca-key.pem"));

        await using var node = await RaftProcess.StartAsync("listens on", ["node"], variables);

        Assert.Contains("The certificate of n1 expires in 9 days", await GetAsync("/api/doctor"), StringComparison.Ordinal);
        Assert.DoesNotContain("RAFT_INSECURE", await GetAsync("/"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_TLS_a_node_needs_RAFT_INSECURE_and_says_so_in_its_log_on_the_page_and_to_the_doctor()
    {
        await SaysAsync("node", OnAllAddresses("RAFT_INSECURE", "0"), 2, "Without TLS, anybody who reaches 0.0.0.0");

        await using var node = await RaftProcess.StartAsync("listens on", ["node"], OnAllAddresses("RAFT_INSECURE", "1"));

        Assert.All(
            [await GetAsync("/"), await GetAsync("/api/doctor"), node.Output],
            text => Assert.Contains("RAFT_INSECURE", text, StringComparison.Ordinal));
    }

    private static async Task SaysAsync(string command, Dictionary<string, string> variables, int exitCode, string text)
    {
        var run = await RaftProcess.RunAsync(command.Split(' '), variables);
        Assert.Contains(text, run.Output, StringComparison.Ordinal);
        Assert.Equal(exitCode, run.ExitCode);
    }

    private async Task<string> GetAsync(string path)
    {
        using var http = new HttpClient();
        return await http.GetStringAsync(Url + path);
    }

    private Dictionary<string, string> OnAllAddresses(string variable, string value) => new()
    {
        ["RAFT_NODE_ID"] = "n1",
        ["RAFT_DATA"] = _data.File("n1"),
        ["RAFT_HTTP"] = $"127.0.0.1:{_port}",
        ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{_port + 1}",
        ["RAFT_REMOTE_BIND"] = $"0.0.0.0:{_port + 1}",
        [variable] = value,
    };
}
