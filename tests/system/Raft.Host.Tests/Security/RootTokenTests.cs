using System.Net;
using System.Text.RegularExpressions;
using Raft.Actors.Remote.Security;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Hosting;
using Raft.Host.Tests.Http;
using Raft.Host.Tests.Processes;
using Raft.Programs.Configuration;
using Raft.Programs.Security;
using Xunit;

namespace Raft.Host.Tests.Security;

/// <summary>The token that a process of <c>raft</c> has without any setting, and how the commands get it.</summary>
public sealed class RootTokenTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_node_on_loopback_refuses_a_request_without_a_token_and_its_advice_works()
    {
        var port = RaftProcess.FreePorts(2);
        await using var node = await RaftProcess.StartAsync("Log in", ["node"], new()
        {
            ["RAFT_NODE_ID"] = "n1",
            ["RAFT_DATA"] = _folder.File("n1"),
            ["RAFT_HTTP"] = $"127.0.0.1:{port}",
            ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{port + 1}",
            ["RAFT_REQUIRE_TOKENS"] = "",
        });
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        string[] actors = ["actors", "--node", $"127.0.0.1:{port}"];

        using var write = await http.PutAsync($"http://127.0.0.1:{port}/api/kv/colour", new StringContent("red"));
        var refusal = await ProcessRunner.Instance.ExpectAsync(ExitCode.Failed, actors);
        var file = Regex.Match(node.Output, @"that in (\S+)\. ").Groups[1].Value;
        await ProcessRunner.Instance.ExpectAsync(ExitCode.Done, actors, new() { ["RAFT_TOKEN_FILE"] = file });

        Assert.All(
            [await Problems.DetailOf(write, (int)HttpStatusCode.Unauthorized), refusal],
            text => Assert.Contains("RAFT_TOKEN_FILE", text, StringComparison.Ordinal));
        Assert.DoesNotContain((await File.ReadAllTextAsync(file)).Trim(), node.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("#login=", node.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_created_token_is_private_and_counts_until_the_certificates_have_one()
    {
        var certificates = new CertificateFolder(Directory.CreateDirectory(_folder.File("certs")).FullName);
        var root = new RootToken(Named: null, certificates, _folder.File("n1"));

        root.Prepare();
        var created = root.Read();
        root.Prepare();

        Assert.Equal(File.ReadAllText(_folder.File("n1/root-token")).Trim(), created);
        if (!OperatingSystem.IsWindows()) Assert.Equal(CertificateFolder.Private, File.GetUnixFileMode(root.Source!));
        certificates.InitRootToken();
        Assert.Equal(certificates.ReadRootToken(), root.Read());
    }

    [Fact]
    public void A_token_that_can_not_be_stored_stops_the_start_with_a_way_out()
    {
        File.WriteAllText(_folder.File("file"), "");

        var refusal = Assert.Throws<StartupException>(new RootToken(Data: _folder.File("file")).Prepare);

        Assert.Contains("RAFT_ROOT_TOKEN_FILE", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("RAFT_DATA", "root-token")]
    [InlineData("RAFT_ROOT_TOKEN_FILE", "")]
    [InlineData("RAFT_CERTS", null)]
    public void A_gateway_creates_a_token_unless_it_has_certificates(string variable, string? file)
    {
        Dictionary<string, string> values = new() { ["RAFT_SEED_NODES"] = "127.0.0.1:4053", [variable] = _folder.File("x") };

        var source = GatewayOptions.Read(values.GetValueOrDefault).Api.Security.Root.Source;

        Assert.Equal(file is null ? null : Path.Combine(_folder.File("x"), file), source);
    }

    [Theory]
    [InlineData(null, "RAFT_TOKEN_FILE can't be read")]
    [InlineData("", "must contain one token")]
    [InlineData("two\nlines", "must contain one token")]
    public void A_command_sends_no_file_that_is_not_a_token(string? content, string why)
    {
        if (content is not null) File.WriteAllText(_folder.File("token"), content);
        var variables = new Variables(name => name == "RAFT_TOKEN_FILE" ? _folder.File("token") : null);

        var refusal = Assert.Throws<BadVariableException>(() => ClientCredentials.Connect(new("http://localhost"), variables));

        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }
}
