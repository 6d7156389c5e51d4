using Raft.Actors.Clients;
using Raft.Actors.Remote.Security;
using Raft.Host.Api;
using Raft.Host.Tests.Http;
using Raft.Programs.Security;

namespace Raft.Host.Tests.Security;

/// <summary>A node with HTTPS and tokens, and a client for each protocol of its port.</summary>
internal sealed class HttpsNode : IAsyncDisposable
{
    private readonly TempFolder _certificates;

    private HttpsNode(TestNode node, TempFolder certificates)
    {
        (Node, _certificates) = (node, certificates);
        var trust = Folder.ReadAuthorities("raft").Policy();
        Plain = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new($"http://127.0.0.1:{node.Url.Port}") };
        Secure = new(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } })
        {
            BaseAddress = new($"https://localhost:{node.Url.Port}"),
        };
    }

    public TestNode Node { get; }

    public HttpClient Plain { get; }

    public HttpClient Secure { get; }

    public CertificateFolder Folder => new(_certificates.Path);

    public string Root => Folder.ReadRootToken()!;

    /// <summary>Starts a node, with the status view unless the options say otherwise.</summary>
    public static async Task<HttpsNode> StartAsync(ApiOptions? options = null, string overrides = "", string members = "")
    {
        var certificates = new TempFolder();
        var folder = new CertificateFolder(certificates.Path);
        options ??= new() { Security = new() { HasStatusView = true } };
        options = options with
        {
            Security = options.Security with { HasHttps = true, RequiresTokens = true, Root = new(null, folder) },
            Credentials = PeerSecurity.Automatic(certificates.Path).CredentialsOf(new PeerName("raft", PeerKind.Node, "n1")),
        };
        var node = await TestNode.StartAsync(members, overrides, options: options);
        if (members.Length == 0) await new KeyValueClient(node.Client).GetAsync("any");
        return new HttpsNode(node, certificates);
    }

    /// <param name="http">The client.</param>
    /// <param name="token">The token; null for none.</param>
    /// <param name="line">Method and path.</param>
    /// <param name="body">The JSON body.</param>
    public static async Task<HttpResponseMessage> SendAsync(HttpClient http, string? token, string line, object? body = null)
    {
        var parts = line.Split(' ');
        using var request = new HttpRequestMessage(new HttpMethod(parts[0]), parts[1]);
        if (parts[0] is "POST" or "PUT") request.Content = JsonContent.Create(body ?? new { });
        if (token is not null) request.Headers.Authorization = new("Bearer", token);
        return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    public static async Task<int> StatusAsync(HttpClient http, string? token, string line, object? body = null)
    {
        using var answer = await SendAsync(http, token, line, body);
        return (int)answer.StatusCode;
    }

    /// <summary>Sends a request over HTTPS that must succeed, and returns a field of its answer.</summary>
    public async Task<string> FieldAsync(string field, string? token, string line, object? body = null)
    {
        using var answer = await SendAsync(Secure, token, line, body);
        return (await TestNode.JsonOf(answer.EnsureSuccessStatusCode())).GetProperty(field).ToString();
    }

    public async ValueTask DisposeAsync()
    {
        Plain.Dispose();
        Secure.Dispose();
        await Node.DisposeAsync();
        _certificates.Dispose();
    }
}
