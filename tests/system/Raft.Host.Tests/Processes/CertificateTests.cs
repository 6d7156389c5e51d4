using System.Net;
using System.Text.RegularExpressions;
using Raft.Actors.Remote.Security;
using Raft.Host.Client;
using Raft.Programs.Security;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>What an operator does by docs/server-security.md.</summary>
public sealed class CertificateTests : IDisposable
{
    private readonly TempFolder _data = new();
    private readonly int _port = RaftProcess.FreePorts(3);

    private string Url => $"http://127.0.0.1:{_port}";

    public void Dispose() => _data.Dispose();

    [Fact]
    public async Task A_node_runs_with_the_files_of_raft_cert_and_the_doctor_warns_before_they_expire()
    {
        var variables = OnAllAddresses("RAFT_CERTS", _data.File("certs"));
        await SaysAsync("cert node n1", variables, 1, "raft cert init");
        await SaysAsync("cert init", variables, 0, "Created a CA");
        await SaysAsync("cert init", variables, 1, "already exists");
        await SaysAsync("cert node ../n1", variables, 2, "is not a name");
        await SaysAsync("cert node n1 --days 10", variables, 0, "raft://raft/node/n1");
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_data.File("certs/node-n1.pem")));
        File.Delete(_data.File("certs/ca-key.pem"));

        await using var node = await InProcessNode.StartAsync(variables);

        Assert.Contains("The certificate of n1 expires in 9 days", await GetAsync("/api/doctor"), StringComparison.Ordinal);
        Assert.DoesNotContain("RAFT_INSECURE", await GetAsync("/"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Without_TLS_a_node_needs_RAFT_INSECURE_and_says_so_in_its_log_on_the_page_and_to_the_doctor()
    {
        await SaysAsync("node", OnAllAddresses("RAFT_INSECURE", "0"), 2, "Without TLS, anybody who reaches 0.0.0.0");

        await using var node = await RaftProcess.StartAsync("listens on", ["node"], OnAllAddresses("RAFT_INSECURE", "1"));

        Assert.All(
            [await GetAsync("/"), await GetAsync("/api/doctor"), node.Output],
            text => Assert.Contains("RAFT_INSECURE", text, StringComparison.Ordinal));
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task On_a_network_the_API_has_HTTPS_and_tokens_which_outlive_a_crash()
    {
        var root = OnAllAddresses("RAFT_CERTS", _data.File("certs"));
        (root["RAFT_HTTP"], root["RAFT_HTTP_MONITORING"]) = ($"0.0.0.0:{_port}", $"127.0.0.1:{_port + 2}");
        (root["RAFT_NODE"], root["RAFT_REQUIRE_TOKENS"]) = ($"https://127.0.0.1:{_port}", "");
        await SaysAsync("cert init", root, 0, "root-token");
        await SaysAsync("cert node n1", root, 0, "Created");
        Dictionary<string, string> ann = new(root);
        await using (await RaftProcess.StartAsync("listens on https://", ["node"], root))
        {
            await BecomesReadyAsync();
            var created = await SaysAsync("token create ann --role write", root, 0, "raft_");
            ann["RAFT_TOKEN"] = Regex.Match(created, "raft_[0-9a-f]+").Value;
            await SaysAsync("snapshot", root, 0, "snapshot");
        }

        await using var node = await RaftProcess.StartAsync("listens on", ["node"], root);
        await BecomesReadyAsync();
        await SaysAsync("kv put colour red", ann, 0, "colour is set");
        await SaysAsync("audit", ann, 1, "this needs admin");
        await SaysAsync("audit", root, 0, "POST /api/tokens");
        await SaysAsync("audit --outcome refused --contains audit", root, 0, "refused (403)");
        await SaysAsync("token revoke ann", root, 0, "ann is revoked");
        await SaysAsync("status", ann, 1, "wrong or revoked");
        await SaysAsync("cert init", new() { ["RAFT_CERTS"] = _data.File("other") }, 0, "Created");
        await SaysAsync("status", new(root) { ["RAFT_CERTS"] = _data.File("other") }, ExitCode.NotReachable, "No CA in ca.pem");

        var trust = new CertificateFolder(root["RAFT_CERTS"]).ReadAuthorities("raft").Policy();
        using var http = new HttpClient(
            new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } });
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync($"http://127.0.0.1:{_port + 2}/metrics")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync($"http://127.0.0.1:{_port + 2}/api/kv/colour")).StatusCode);
        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync($"https://127.0.0.2:{_port}/metrics"));
        await SaysAsync("cert node n1 --host 127.0.0.2", root, 0, "Created");
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync($"https://127.0.0.2:{_port}/metrics")).StatusCode);
    }

    /// <summary>A client reads its token and its CAs from the variables of its process, so it needs one of its own.</summary>
    private static async Task<string> SaysAsync(string command, Dictionary<string, string> variables, int exitCode, string text)
    {
        var args = command.Split(' ');
        IRunner runner = args[0] is "cert" or "node" ? InProcessRunner.Instance : ProcessRunner.Instance;
        var output = await runner.ExpectAsync(exitCode, args, variables);
        Assert.Contains(text, output, StringComparison.Ordinal);
        return output;
    }

    /// <summary>A node listens before it leads. This asks its listener for monitoring.</summary>
    private async Task BecomesReadyAsync()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await Eventually.TrueAsync(async () =>
        {
            using var ready = await http.GetAsync($"http://127.0.0.1:{_port + 2}/health/ready");
            return ready.IsSuccessStatusCode;
        });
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
