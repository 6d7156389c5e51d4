using System.Globalization;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Raft.Aspire.Client;
using Raft.Client;
using Xunit;

namespace Raft.Aspire.Tests;

/// <summary>The client among the nodes a, b and c, which answer by a script, on a clock that only the test moves.</summary>
public sealed class FailoverTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<HttpRequestMessage> _sent = [];

    private string Nodes => string.Concat(_sent.Select(request => request.RequestUri!.Host));

    [Theory]
    [InlineData("broken")]
    [InlineData("silent")]
    [InlineData("proxy")]
    [InlineData("page")]
    [InlineData("429")]
    [InlineData("503")]
    [InlineData("504")]
    public async Task A_write_moves_on_with_its_idempotency_key_and_the_next_write_starts_there_with_a_new_one(string failure)
    {
        using var store = Client($"{failure} 200 200");

        await store.PutAsync("k", "v");
        await store.PutAsync("k", "v");

        var keys = _sent.Select(request => request.Headers.GetValues("Idempotency-Key").Single()).ToArray();
        Assert.Equal("abb", Nodes);
        Assert.Equal(keys[0], keys[1]);
        Assert.NotEqual(keys[1], keys[2]);
        Assert.Matches(@"^[-0-9a-f]{36};raft-ttl=\d+$", keys[0]);
        Assert.All(_sent, request => Assert.Equal("Bearer secret", $"{request.Headers.Authorization}"));
    }

    [Theory]
    [InlineData("401", false)]
    [InlineData("429 503 507", false)]
    [InlineData("504 503 507", true)]
    [InlineData("500 400", true)]
    [InlineData("broken 401", true)]
    [InlineData("proxy 401", true)]
    [InlineData("page 401", true)]
    [InlineData("silent silent silent", true)]
    public async Task A_failed_write_has_an_unknown_outcome_unless_nodes_refused_each_attempt(string script, bool isUnknown)
    {
        using var store = Client(script);

        var e = await Assert.ThrowsAsync<RaftRequestException>(() => store.DeleteAsync("k"));

        Assert.Equal((isUnknown, script.Split(' ').Length), (e.IsOutcomeUnknown, _sent.Count));
    }

    [Fact]
    public async Task The_page_of_another_server_is_no_value()
    {
        using var store = Client("page 200");

        Assert.Equal("red", (await store.GetAsync("k"))?.Text);
    }

    [Fact]
    public async Task The_client_pauses_after_all_nodes_have_failed()
    {
        using var store = Client("503 503 503 200");

        var read = store.GetAsync("k");
        Assert.Equal("abc", Nodes);
        _time.Advance(TimeSpan.FromSeconds(1));
        await read;

        Assert.Equal("abca", Nodes);
    }

    [Fact]
    public async Task A_caller_that_cancels_at_a_silent_node_starts_its_next_request_at_another()
    {
        using var store = Client("silent 200");
        using var caller = new CancellationTokenSource(TimeSpan.FromSeconds(1), _time);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => store.GetAsync("k", caller.Token));
        await store.GetAsync("k");

        Assert.Equal("ab", Nodes);
    }

    [Fact]
    public async Task The_health_check_says_why_the_cluster_refuses_a_read()
    {
        using var store = Client("401");
        var check = new ReadHealthCheck(store);

        var result = await check.CheckHealthAsync(new() { Registration = new("raft", check, null, null) });

        Assert.Equal(HealthStatus.Unhealthy, result.Status);
        Assert.Equal("This call changed nothing. The last attempt failed at a: Status 401. Because.", result.Description);
    }

    [Fact]
    public async Task A_key_that_a_url_would_change_is_not_sent()
    {
        using var store = Client("200");

        foreach (var key in new[] { "", ".", "..", "a\ud800" })
            await Assert.ThrowsAsync<ArgumentException>(() => store.DeleteAsync(key));
    }

    [Fact]
    public void A_service_gets_the_same_client_with_and_without_its_name()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration["ConnectionStrings:raft"] = "Endpoints=http://localhost:1";
        builder.AddRaftClient("raft", healthCheck: false);
        using var host = builder.Build();

        Assert.Same(
            host.Services.GetRequiredKeyedService<RaftKeyValueClient>("raft"),
            host.Services.GetRequiredService<RaftKeyValueClient>());
    }

    [Fact]
    public async Task A_watch_that_no_node_begins_in_time_fails()
    {
        using var store = Client("503 page");
        await using var changes = store.WatchAsync().GetAsyncEnumerator();

        var next = changes.MoveNextAsync().AsTask();
        _time.Advance(TimeSpan.FromSeconds(10));

        var e = await Assert.ThrowsAsync<RaftRequestException>(() => next);
        Assert.Contains("not from a Raft node", e.Message, StringComparison.Ordinal);
        Assert.Equal("ab", Nodes);
    }

    private RaftKeyValueClient Client(string script) => new(
        new ConnectionSettings("Endpoints=https://a,https://b,https://c;Token=secret"), new Script(this, script), _time);

    private sealed class Script(FailoverTests test, string steps) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var step = steps.Split(' ')[test._sent.Count];
            test._sent.Add(request);
            while (step == "silent" && !cancellationToken.IsCancellationRequested) test._time.Advance(TimeSpan.FromSeconds(0.1));
            cancellationToken.ThrowIfCancellationRequested();
            var (status, body) = step switch
            {
                "broken" => throw new HttpRequestException("The connection broke."),
                "proxy" => (503, "The upstream closed the connection."),
                "page" => (200, "<h1>We are back soon</h1>"),
                "200" => (200, request.Method == HttpMethod.Get ? "red" : """{"key":"k","revision":3,"index":3,"term":1}"""),
                _ => (int.Parse(step, CultureInfo.InvariantCulture), """{"title":"Title","detail":"Because."}"""),
            };
            var response = new HttpResponseMessage((HttpStatusCode)status) { Content = new StringContent(body) };
            if (step == "200" && request.Method == HttpMethod.Get) response.Headers.Add("Raft-Index", "3");
            return Task.FromResult(response);
        }
    }
}
