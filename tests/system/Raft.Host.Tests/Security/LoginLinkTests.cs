using System.Text.RegularExpressions;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.Remote.Security;
using Raft.Actors.StateMachines.KeyValue.Access;
using Raft.Host.Hosting;
using Raft.Host.Tests.Http.Documents;
using Raft.Programs.Configuration;
using Raft.Programs.Security;
using Xunit;
using static Raft.Host.Tests.Security.HttpsNode;

namespace Raft.Host.Tests.Security;

public sealed class LoginLinkTests
{
    private readonly Clock _clock = new();
    private readonly string _token = TokenSecret.New();

    [Fact]
    public async Task A_link_works_once_and_only_over_HTTPS_and_its_session_ends_with_the_logout()
    {
        await using var node = await StartAsync();
        var url = await node.FieldAsync("url", node.Root, "POST /api/login-links");
        var body = new { code = CodeOf(url) };

        Assert.StartsWith($"{node.Secure.BaseAddress}#login=", url, StringComparison.Ordinal);
        Assert.Equal(403, await StatusAsync(node.Plain, null, "POST /api/session", body));
        var session = await node.FieldAsync("token", null, "POST /api/session", body);
        Assert.Equal(403, await StatusAsync(node.Secure, null, "POST /api/session", body));
        Assert.Equal(403, await StatusAsync(node.Plain, session, "GET /api/status"));

        var audit = await node.FieldAsync("records", session, "GET /api/audit");
        Assert.Contains("\"POST /api/session\"", audit, StringComparison.Ordinal);
        Assert.DoesNotContain(body.code, audit, StringComparison.Ordinal);

        Assert.Equal(204, await StatusAsync(node.Secure, session, "DELETE /api/session"));
        Assert.Equal(401, await StatusAsync(node.Secure, session, "GET /api/whoami"));
        Assert.Equal("root", await node.FieldAsync("name", node.Root, "GET /api/whoami"));
    }

    [Fact]
    public async Task Only_an_administrator_creates_links_and_they_end_with_that_token()
    {
        await using var node = await StartAsync();
        var ann = await node.FieldAsync("token", node.Root, "POST /api/tokens", new { name = "ann", role = "admin" });
        var bob = await node.FieldAsync("token", node.Root, "POST /api/tokens", new { name = "bob", role = "write" });
        Assert.Equal(401, await StatusAsync(node.Secure, null, "POST /api/login-links"));
        Assert.Equal(403, await StatusAsync(node.Secure, bob, "POST /api/login-links"));
        var code = CodeOf(await node.FieldAsync("url", ann, "POST /api/login-links"));
        var session = await node.FieldAsync("token", null, "POST /api/session", new { code });
        code = CodeOf(await node.FieldAsync("url", session, "POST /api/login-links"));
        Assert.Equal("ann", await node.FieldAsync("name", session, "GET /api/whoami"));

        Assert.Equal(204, await StatusAsync(node.Secure, node.Root, "DELETE /api/tokens/ann"));

        Assert.Equal(401, await StatusAsync(node.Secure, session, "GET /api/whoami"));
        Assert.Equal(403, await StatusAsync(node.Secure, null, "POST /api/session", new { code }));
    }

    [Fact]
    public async Task The_routes_answer_as_documented()
    {
        await using var node = await StartAsync();
        foreach (var body in (object[])["x", new { }, new { code = 1 }, new { code = (string?)null }])
            Assert.Equal(400, await StatusAsync(node.Secure, null, "POST /api/session", body));
        node.Secure.DefaultRequestHeaders.Authorization = new("Bearer", node.Root);
        var operations = ReadDocument.Operations(await ReadDocument.FetchAsync(node.Secure, "/openapi.json"))
            .ToDictionary(operation => operation.Id);

        foreach (var (id, expected) in new[] { ("createLoginLink", 200), ("openSession", 403), ("endSession", 204) })
        {
            using var request = DocumentedCall.Request(operations[id], url: "", optional: null, value: null);
            Assert.Empty(await DocumentedCall.ProblemsAsync(node.Secure, operations[id], request, status => status == expected));
        }
    }

    [Fact]
    public async Task The_link_of_a_server_without_HTTPS_has_none_either()
    {
        await using var node = await GuardedNode.StartAsync();

        var url = (await node.JsonAsync(node.Root, "POST /api/login-links")).GetProperty("url").GetString()!;

        Assert.StartsWith($"{node.Node.Url}#login=", url, StringComparison.Ordinal);
        Assert.Equal(200, await node.StatusAsync(null, "POST /api/session", new { code = CodeOf(url) }));
    }

    [Fact]
    public void Links_and_sessions_expire()
    {
        var logins = new Logins(_clock);
        var (early, late) = (NewCode(logins), NewCode(logins));
        _clock.Now += Logins.LinkLife - TimeSpan.FromSeconds(1);
        var session = logins.Open(early)!.Value.Secret;

        _clock.Now += Logins.SessionLife - TimeSpan.FromSeconds(1);
        Assert.Null(logins.Open(late));
        Assert.Equal(TokenSecret.HashOf(_token), logins.TokenHashOf(session));

        _clock.Now += TimeSpan.FromSeconds(1);
        Assert.Equal(TokenSecret.HashOf(session), logins.TokenHashOf(session));
    }

    [Fact]
    public void A_link_over_the_limit_replaces_the_oldest()
    {
        var logins = new Logins(_clock);

        var codes = Enumerable.Range(0, Logins.Limit + 1).Select(_ => NewCode(logins)).ToArray();

        Assert.Equal([codes[0]], codes.Where(code => logins.Open(code) is null));
    }

    [Theory]
    [InlineData("STATUS_VIEW=1 HTTP_PUBLISHED=9000", "http://localhost:9000/ https://localhost:9000/#login=")]
    [InlineData("HTTP_PUBLISHED=0.0.0.0:9000", "https://localhost:9000/ https://localhost:9000/#login=")]
    [InlineData("HTTP_PUBLISHED=a.example:443 API_BASE_PATH=/r", "https://a.example:443/r/ https://a.example:443/r/#login=")]
    [InlineData("CERTS=without-root-token", "https://localhost:8080/ https://localhost:8080/")]
    [InlineData("HTTPS=0 STATUS_VIEW=1", "http://localhost:8080/ http://localhost:8080/#login=")]
    [InlineData("HTTPS=0 REQUIRE_TOKENS=0", "http://localhost:8080/")]
    public void A_gateway_prints_its_published_address_and_on_a_terminal_a_link(string variables, string urls)
    {
        using var certificates = new TempFolder();
        new CertificateFolder(certificates.Path).InitRootToken();
        var options = Read(variables, certificates.Path);
        string UrlsOf(bool isTerminal) => string.Join(' ', Regex.Matches(
            string.Join('\n', Greeting.Lines(options.Api with { Logins = new(_clock) }, options.Http, isTerminal)),
            @"https?://[^\s=]+=?").Select(url => url.Value));

        Assert.Equal(urls, UrlsOf(isTerminal: true));
        Assert.Equal(urls.Replace("#login=", "", StringComparison.Ordinal), UrlsOf(isTerminal: false));
    }

    [Theory]
    [InlineData("STATUS_VIEW=sure", "RAFT_STATUS_VIEW: 'sure'")]
    [InlineData("HTTP_PUBLISHED=70000", "RAFT_HTTP_PUBLISHED: '70000'")]
    public void A_bad_variable_is_named(string variables, string why) =>
        Assert.StartsWith(why, Assert.Throws<BadVariableException>(() => Read(variables, "c")).Message, StringComparison.Ordinal);

    private static GatewayOptions Read(string variables, string certificates)
    {
        Dictionary<string, string> values = new() { ["RAFT_SEED_NODES"] = "127.0.0.1:4053", ["RAFT_CERTS"] = certificates };
        foreach (var pair in variables.Split(' ').Select(pair => pair.Split('='))) values[$"RAFT_{pair[0]}"] = pair[1];
        return GatewayOptions.Read(values.GetValueOrDefault);
    }

    private static string CodeOf(string url) => url.Split("#login=")[1];

    private string NewCode(Logins logins) => CodeOf(logins.CreateLink("https://localhost/", _token).Url);

    private sealed class Clock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = DateTimeOffset.UnixEpoch;

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
