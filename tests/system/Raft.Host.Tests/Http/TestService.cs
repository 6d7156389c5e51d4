using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Groups;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>A service that embeds the group of a <see cref="TestNode"/>.</summary>
internal sealed class TestService : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly TempFolder _root;

    private TestService(WebApplication app, TempFolder root)
    {
        (_app, _root) = (app, root);
        Http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(app.Urls.Single()) };
    }

    public HttpClient Http { get; }

    /// <summary>Where the service creates a token.</summary>
    public string TokenFile => _root.File("data/operator/token");

    /// <summary>All routes of the service.</summary>
    public IEnumerable<RouteEndpoint> Routes =>
        ((IEndpointRouteBuilder)_app).DataSources.SelectMany(source => source.Endpoints).Cast<RouteEndpoint>();

    /// <param name="node">The node of the service's group.</param>
    /// <param name="map">Maps the endpoints of the service.</param>
    /// <param name="add">Adds services; null for none.</param>
    public static async Task<TestService> StartAsync(
        TestNode node, Action<WebApplication> map, Action<IServiceCollection>? add = null)
    {
        var root = new TempFolder();
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { ContentRootPath = root.Path });
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddAuthorization();
        builder.Services.AddSingleton<IRaftGroup>(node.Group);
        builder.Services.AddSingleton(node.Client);
        add?.Invoke(builder.Services);
        var app = builder.Build();
        map(app);
        await app.StartAsync();
        return new TestService(app, root);
    }

    public async Task<JsonElement> GetJsonAsync(string path) => await Http.GetFromJsonAsync<JsonElement>(path);

    /// <summary>Follows a new login link to the dashboard at a path, and returns the session.</summary>
    public async Task<string> LogInAsync(string path, string token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{path}/api/login-links");
        (request.Content, request.Headers.Authorization) = (JsonContent.Create(new { }), new("Bearer", token));
        var link = (await TestNode.JsonOf(await Http.SendAsync(request))).GetProperty("url").GetString()!.Split("#login=");
        Assert.Equal(new Uri(Http.BaseAddress!, $"{path}/").AbsoluteUri, link[0]);
        using var opened = await Http.PostAsJsonAsync($"{path}/api/session", new { code = link[1] });
        return (await TestNode.JsonOf(opened)).GetProperty("token").GetString()!;
    }

    public async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(method, path);
        foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        return await Http.SendAsync(request);
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _app.DisposeAsync();
        _root.Dispose();
    }
}
