using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.AspNetCore;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Tests.Http;
using Raft.Host.Tests.Http.Documents;
using Raft.ReplicatedActors.Inspection;
using Raft.Testing.Services;
using Xunit;

namespace Raft.Host.Tests.States;

/// <summary>The routes that search, check, export and import states.</summary>
[Collection(OrdersTestGroup.Name)]
public sealed class StateRoutesTests(OrderService service) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = service.Url };

    public void Dispose() => _http.Dispose();

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task Each_operation_does_by_its_example_what_the_document_says()
    {
        await service.PlaceAsync("o-17", "ann", 120);
        var operations = ReadDocument.Operations(await ReadDocument.FetchAsync(_http, "/openapi/v1.json"))
            .Where(o => o.Path.StartsWith("/ops", StringComparison.Ordinal) && o.Said.Tags!.Any(t => t.Name == StateDocument.Tag))
            .ToArray();
        var problems = new List<string>();
        foreach (var operation in operations)
        {
            foreach (var optional in operation.Said.Parameters!.Where(p => !p.Required && p.Name != "index"))
            {
                var example = DocumentedCall.ExampleOf(optional);
                using var request = DocumentedCall.Request(operation, $"{service.Url}".TrimEnd('/'), optional, example);
                if (operation.Said.Parameters!.Any(p => p.Name == "index"))
                    request.RequestUri = new Uri($"{request.RequestUri!.OriginalString}&index=Customer");
                problems.AddRange(await DocumentedCall.ProblemsAsync(_http, operation, request, status => status == 200));
            }
        }

        Assert.Equal((5, ""), (operations.Length, string.Join('\n', problems)));
    }

    [Theory]
    [InlineData("Order/search?index=Total&abov=1", 400, "The nearest valid name is the parameter above")]
    [InlineData("Order/count?limit=1", 400, "unknown parameter 'limit'")]
    [InlineData("Order/export?index=Total", 400, "unknown parameter 'index'")]
    [InlineData("Order/check?prefix=a", 400, "unknown parameter 'prefix'")]
    [InlineData("Order/search?index=Total&above=1&above=2", 400, "above is given 2 times")]
    [InlineData("Order/search?index=Total&above=ten", 400, "needs a number")]
    [InlineData("Order/search?index=Total&above=", 400, "needs a number")]
    [InlineData("Order/search?index=Customer&isNull=false", 400, "must be true")]
    [InlineData("Order/search?index=Customer&is=%FF", 400, "UTF-8")]
    [InlineData("Order/search?index=Totl", 400, "Total")]
    [InlineData("Order/search?is=1", 400, "Name the index")]
    [InlineData("Order/search?index=Total&after=o-17&group=bank-1", 400, "continuation")]
    [InlineData("order/export", 404, "Order")]
    public async Task A_wrong_read_is_refused_and_never_widened(string path, int status, string why)
    {
        using var answer = await _http.GetAsync($"/raft/api/kinds/{path}");

        Assert.Contains(why, await Problems.DetailOf(answer, status), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("raft", "", LinesBody.MediaType, 0, 404)]
    [InlineData("ops", "?dry=true", LinesBody.MediaType, 0, 400)]
    [InlineData("ops", "", "text/plain", 0, 415)]
    [InlineData("ops", "", "application/jsonl", ApiLimits.MaxImportLines, 413)]
    [InlineData("ops", "?dryRun=true", "application/json", 0, 200)]
    public async Task A_refused_import_and_a_dry_run_store_nothing(string api, string query, string type, int blanks, int status)
    {
        using var body = new StringContent(new string('\n', blanks) + """{"name":"refused","state":{}}""", Encoding.UTF8, type);

        using var answer = await _http.PostAsync($"/{api}/api/kinds/Order/import{query}", body);

        Assert.Equal(status, (int)answer.StatusCode);
        Assert.Equal("""{"count":0}""", await _http.GetStringAsync("/raft/api/kinds/Order/count?prefix=refused"));
    }

    [Fact]
    public async Task Only_the_last_page_of_an_export_has_no_next()
    {
        foreach (var name in (string[])["p1", "p2", "p3"]) await service.PlaceAsync(name, "ann", 1);

        var first = await _http.GetFromJsonAsync<ExportAnswer>("/raft/api/kinds/Order/export?prefix=p&limit=2");
        var last = await _http.GetFromJsonAsync<ExportAnswer>($"/raft/api/kinds/Order/export?prefix=p&after={first!.Next}");

        Assert.Equal((2, "p2", 1, null), (first.Lines.Count, first.Next, last!.Lines.Count, last.Next));
    }

    [Fact]
    public async Task Only_administrators_reach_states_and_the_audit_trail_has_an_import_without_them()
    {
        const string Root = "the-token-of-the-operators";
        var inspector = service.Services.GetRequiredService<ActorInspector>();
        await using var node = await TestNode.StartAsync(stateMachine: () => new KeyValueStore());
        await using var guarded = await TestService.StartAsync(
            node,
            app => app.MapRaft("/r", o =>
                (o.IssueTokens, o.IsKeyValueStore, o.AllowChanges, o.Token, o.Actors) = (true, true, true, Root, "bank")),
            services => services.AddSingleton(inspector).AddKeyedSingleton("bank", inspector));
        var (http, line) = (guarded.Http, new { name = "audited", state = new { Notes = new[] { new string('x', 5000) } } });
        using var body = JsonContent.Create(line, options: JsonSerializerOptions.Default);
        http.DefaultRequestHeaders.Authorization = new("Bearer", Root);

        using var imported = await http.PostAsync("/r/api/kinds/Order/import", body);
        using var created = await http.PostAsJsonAsync("/r/api/tokens", new { name = "app", role = "write" });

        Assert.Equal("""{"actors":1,"stored":1,"skipped":0}""", await imported.Content.ReadAsStringAsync());
        Assert.Matches("\"POST /r/api/kinds/Order/import\"", await http.GetStringAsync("/r/api/audit"));
        var token = (await created.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("token").GetString();
        http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        Assert.Equal(403, (int)(await http.PostAsync("/r/api/kinds/Order/import", body)).StatusCode);
        foreach (var path in (string[])["", "/Order/search", "/Order/count", "/Order/export", "/Order/check"])
            Assert.Equal(403, (int)(await http.GetAsync($"/r/api/kinds{path}")).StatusCode);
    }
}
