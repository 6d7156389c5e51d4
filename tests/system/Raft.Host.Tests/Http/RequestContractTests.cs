using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Raft.Host.Tests.Http.Documents;
using Raft.Host.Tests.Security;
using Raft.Testing.Services;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>An option of a request is honoured or refused.</summary>
public sealed partial class RequestContractTests(SharedNode shared, PrinterService service)
    : IClassFixture<SharedNode>, IClassFixture<PrinterService>
{
    private const string Put = "PUT /api/kv/kept";
    private const string Delete = "DELETE /api/kv/kept";
    private const string Transact = "POST /api/txn";

    private readonly TestNode _node = shared.Node;

    [Fact]
    public async Task Every_changing_route_of_a_node_refuses_unknown_options_but_first_asks_for_a_token()
    {
        await using var guarded = await GuardedNode.StartAsync();
        Assert.Equal(401, await guarded.StatusAsync(token: null, $"{Delete}?dryRun=true"));
        guarded.Node.Http.DefaultRequestHeaders.Authorization = new("Bearer", guarded.Root);

        await AllRefuseAsync(guarded.Node.Http, ChangesOf(guarded.Node.Routes));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task Every_changing_route_of_a_service_refuses_unknown_options_but_not_the_selected_group()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = service.Url };
        var routes = service.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>();

        await AllRefuseAsync(
            http,
            ChangesOf(routes.Where(route => route.RoutePattern.RawText!.StartsWith("/ops", StringComparison.Ordinal))),
            query: "group=bank&");
    }

    [Theory]
    [InlineData("kv?prefx=a/", "'prefx'")]
    [InlineData("changes?keys=a", "'keys'")]
    [InlineData("locks?prefx=a", "'prefx'")]
    [InlineData("holders/report?leas=7", "'leas'")]
    [InlineData("status?nod=n2", "'nod'")]
    public Task A_read_that_has_parameters_refuses_an_unknown_one(string path, string name) =>
        RefusesAsync(_node.Http, $"GET /api/{path}", body: null, header: null, $"unknown parameter {name}");

    [Theory]
    [InlineData("/health/live?probe=1")]
    [InlineData("/api/log?limit=1&group=default")]
    public async Task A_read_accepts_the_selected_group_and_one_without_parameters_accepts_any(string path)
    {
        using var answer = await SendAsync(_node.Http, $"GET {path}", body: null, header: null);

        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Every_changing_route_of_raft_dev_refuses_unknown_options()
    {
        await using var dev = await DevNodes.StartAsync();
        var operations = ReadDocument.Operations(await ReadDocument.FetchAsync(dev.Http, "/openapi.json"));

        await AllRefuseAsync(
            dev.Http, [.. operations.Where(o => o.Method != HttpMethod.Get).Select(o => $"{o.Method} {o.Path}")]);
    }

    [Theory]
    [InlineData($"{Put}?leese=7", "new", null, "nearest valid name is the parameter lease;")]
    [InlineData($"{Put}?ifMatch=7", "new", null, "nearest valid name is the header If-Match;")]
    [InlineData($"{Put}?cas=", "new", null, "unknown parameter 'cas'")]
    [InlineData($"{Put}?=7", "new", null, "unknown parameter ''")]
    [InlineData($"{Put}?group=orders", "new", null, "unknown parameter 'group'")]
    [InlineData($"{Put}?lease=0&Lease=7", "new", null, "given 2 times")]
    [InlineData(Put, "new", "Raft-Lease: 7", "nearest valid name is the parameter lease;")]
    [InlineData(Put, "new", "If-Macth: 7", "nearest valid name is the header If-Match;")]
    [InlineData(Put, "new", "X-Idempotency-Key: 7", "nearest valid name is the header Idempotency-Key;")]
    [InlineData(Put, "new", "If-Match: ", "If-Match is empty")]
    [InlineData(Delete, "dryRun=true", null, "takes no options in its body")]
    [InlineData("DELETE /api/kv?prefix=k&limit", null, null, "limit is empty")]
    [InlineData("DELETE /api/kv?prefix=k", null, "If-Match: 1", "unknown header 'If-Match'")]
    [InlineData("DELETE /api/kv?prefix=caf%E9", null, null, "not valid UTF-8")]
    [InlineData("POST /api/snapshot", """{"node":"n2"}""", null, "takes only the parameter node")]
    [InlineData("POST /api/leadership/transfer", "{}", "Idempotency-Key: 7", "unknown header 'Idempotency-Key'")]
    [InlineData(Transact, """{"if":null,"then":[{"delete":"kept"}]}""", null, "The field if is null")]
    [InlineData(Transact, """{"then":[{"put":"kept","text":"","lease":null}]}""", null, "then[].lease is null")]
    [InlineData(Transact, """{"then":[{"put":"kept","txet":""}]}""", null, "nearest valid name is the field text;")]
    [InlineData(Transact, """{"then":[{"delete":"a","Delete":"kept"}]}""", null, "then[].delete twice")]
    public async Task An_option_that_would_be_ignored_changes_nothing(string line, string? body, string? header, string why)
    {
        await _node.PutAsync("/api/kv/kept", "old");

        await RefusesAsync(_node.Http, line, body, header, why);

        Assert.Equal("old", await _node.Http.GetStringAsync("/api/kv/kept"));
    }

    [Theory]
    [InlineData("GET /api/kv/kept?_=1&consistency=", null, "Raft-Lease: 7")]
    [InlineData($"{Put}?", "new", "X-Request-Id: 7")]
    [InlineData($"{Put}?Lease=0&", "new", "Raft-Cluster: other")]
    [InlineData(Delete, "{ }\r\n", null)]
    [InlineData(Delete, "null", null)]
    [InlineData("POST /api/snapshot", "[]", "Idempotency-Key: 7")]
    [InlineData(Transact, """{"if":[],"Then":[{"put":"kept","text":"","lease":0}],"else":[]}""", null)]
    public async Task Reads_and_what_asks_for_nothing_are_accepted(string line, string? body, string? header)
    {
        await _node.PutAsync("/api/kv/kept", "old");

        using var answer = await SendAsync(_node.Http, line, body, header);

        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    private static string[] ChangesOf(IEnumerable<RouteEndpoint> routes) =>
    [
        .. from route in routes
           from method in route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? []
           where method is not ("GET" or "HEAD")
           select $"{method} {route.RoutePattern.RawText}",
    ];

    private static async Task AllRefuseAsync(HttpClient http, string[] routes, string query = "")
    {
        Assert.NotEmpty(routes);
        foreach (var line in routes.Select(route => $"{Placeholder().Replace(route, "7")}?{query}"))
        {
            await RefusesAsync(http, $"{line}pretend=true", "{}", header: null, "unknown parameter 'pretend'");
            await RefusesAsync(http, line, "{}", "If-Range: \"7\"", "unknown header 'If-Range'");

            // The body of a PUT is a value, and that of an import has lines.
            if (!line.StartsWith("PUT", StringComparison.Ordinal) && !line.Contains("/import?", StringComparison.Ordinal))
                await RefusesAsync(http, line, """{"dryRun":true}""", header: null, "unknown field 'dryRun'");
        }
    }

    private static async Task RefusesAsync(HttpClient http, string line, string? body, string? header, string why)
    {
        using var answer = await SendAsync(http, line, body, header);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True((int)answer.StatusCode == 400, $"{line} answered {answer.StatusCode}: {text}");
        Assert.Contains(why, await Problems.DetailOf(answer, 400), StringComparison.Ordinal);
    }

    private static async Task<HttpResponseMessage> SendAsync(HttpClient http, string line, string? body, string? header)
    {
        using var request = new HttpRequestMessage(new HttpMethod(line.Split(' ')[0]), line.Split(' ')[1]);
        if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        if (header?.Split(": ") is [var name, var value]) request.Headers.TryAddWithoutValidation(name, value);
        return await http.SendAsync(request);
    }

    [GeneratedRegex("{[^}]*}")]
    private static partial Regex Placeholder();
}
