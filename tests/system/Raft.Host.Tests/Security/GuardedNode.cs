using System.Text.Json;
using Raft.Actors.Remote.Security;
using Raft.Host.Api;
using Raft.Host.Tests.Http;
using Raft.Programs.Security;

namespace Raft.Host.Tests.Security;

/// <summary>A node that requires tokens.</summary>
internal sealed class GuardedNode(TestNode node, TempFolder certificates, string root) : IAsyncDisposable
{
    public TestNode Node => node;

    public string Root => root;

    public static async Task<GuardedNode> StartAsync(
        ApiSecurity? security = null, string members = "", string overrides = "", TimeProvider? time = null)
    {
        var certificates = new TempFolder();
        var folder = new CertificateFolder(certificates.Path);
        folder.InitRootToken();
        var options = new ApiOptions { Security = (security ?? new()) with { RequiresTokens = true, Root = new(null, folder) } };
        var node = await TestNode.StartAsync(members, overrides, options: options with { Time = time ?? options.Time });
        if (members.Length == 0) await new Actors.Clients.KeyValueClient(node.Client).GetAsync("any");
        return new GuardedNode(node, certificates, folder.ReadRootToken()!);
    }

    /// <param name="token">The token; null for none.</param>
    /// <param name="line">Method and path.</param>
    /// <param name="body">The JSON body.</param>
    public async Task<HttpResponseMessage> SendAsync(string? token, string line, object? body = null)
    {
        var parts = line.Split(' ');
        using var request = new HttpRequestMessage(new HttpMethod(parts[0]), parts[1]);
        if (parts[0] is "POST" or "PUT") request.Content = JsonContent.Create(body ?? new { });
        if (token is not null) request.Headers.Authorization = new("Bearer", token);
        return await node.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    public async Task<int> StatusAsync(string? token, string line, object? body = null)
    {
        using var answer = await SendAsync(token, line, body);
        return (int)answer.StatusCode;
    }

    public async Task<string> CreateAsync(string name, string role) =>
        (await TestNode.JsonOf(await SendAsync(Root, "POST /api/tokens", new { name, role }))).GetProperty("token").GetString()!;

    public async Task<string> CreateLimitedAsync(string name, string role, params string[] prefixes) =>
        (await JsonAsync(Root, "POST /api/tokens", new { name, role, prefixes })).GetProperty("token").GetString()!;

    public async Task<JsonElement> JsonAsync(string token, string line, object? body = null) =>
        await TestNode.JsonOf(await SendAsync(token, line, body));

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        certificates.Dispose();
    }
}
