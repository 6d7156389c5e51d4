using System.Net;
using System.Threading.Channels;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Time.Testing;
using Raft.Client;
using Raft.Coordination;
using Xunit;

namespace Raft.Aspire.Tests;

/// <summary>Leases and locks among the nodes a, b and c, which answer when the test says so, on a clock that it moves.</summary>
public sealed class LeaseFailoverTests : IDisposable
{
    private const string Renewed = """{"id":7,"ttlMs":1000}""";
    private const string Held = """{"status":"held","fencingToken":9,"holder":null}""";

    private static readonly TimeSpan HedgeDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(20);

    private readonly FakeTimeProvider _time = new();
    private readonly Channel<Request> _requests = Channel.CreateUnbounded<Request>();
    private readonly RaftKeyValueClient _store;

    public LeaseFailoverTests() =>
        _store = new(new ConnectionSettings("Endpoints=https://a,https://b,https://c"), new Nodes(_requests.Writer), _time);

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task A_keep_alive_passes_two_silent_nodes_in_400_ms_and_the_next_one_starts_where_it_was_answered()
    {
        var renewal = _store.Leases.KeepAliveAsync(7);
        await NextAsync("a");
        _time.Advance(HedgeDelay);
        await NextAsync("b");
        _time.Advance(HedgeDelay);
        (await NextAsync("c")).Answer(Renewed);

        Assert.Equal(TimeSpan.FromSeconds(1), await renewal);
        _ = _store.Leases.KeepAliveAsync(7);
        await NextAsync("c");
    }

    [Fact]
    public async Task A_slow_node_may_still_answer_a_keep_alive_after_another_was_asked()
    {
        var renewal = _store.Leases.KeepAliveAsync(7);
        var slow = await NextAsync("a");
        _time.Advance(HedgeDelay);
        await NextAsync("b");

        slow.Answer(Renewed);

        Assert.NotNull(await renewal);
        _ = _store.Leases.KeepAliveAsync(7);
        await NextAsync("a");
    }

    [Theory]
    [InlineData("<h1>We are back soon</h1>")]
    [InlineData("""{"status":"ok"}""")]
    public async Task The_page_of_another_server_renews_nothing(string page)
    {
        var renewal = _store.Leases.KeepAliveAsync(7);

        (await NextAsync("a")).Answer(page);
        (await NextAsync("b")).Answer("""{"title":"No such lease"}""", HttpStatusCode.NotFound);

        Assert.Null(await renewal);
    }

    [Fact]
    public async Task A_wait_outlasts_the_timeout_and_goes_on_for_its_rest_at_the_next_node()
    {
        var waiting = _store.Locks.WaitAsync("x", 7, Wait);
        var first = await NextAsync("a");
        _time.Advance(TimeSpan.FromSeconds(15));

        first.Answer("""{"title":"Stopping"}""", HttpStatusCode.ServiceUnavailable);
        var second = await NextAsync("b");
        second.Answer(Held);

        Assert.Equal("?lease=7&waitMs=5000", second.Message.RequestUri!.Query);
        Assert.Equal(LockStatus.Held, (await waiting).Status);
    }

    [Fact]
    public async Task A_wait_leaves_a_node_that_a_keep_alive_finds_silent()
    {
        var waiting = _store.Locks.WaitAsync("x", 7, Wait);
        await NextAsync("a");
        _ = _store.Leases.KeepAliveAsync(7);
        await NextAsync("a");
        _time.Advance(HedgeDelay);

        (await NextAsync("b")).Answer(Renewed);
        (await NextAsync("b")).Answer(Held);

        Assert.Equal(LockStatus.Held, (await waiting).Status);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_grant_and_a_transaction_move_on_with_their_idempotency_key(bool isGrant)
    {
        Task call = isGrant ? _store.Leases.GrantAsync(Wait) : _store.DeletePrefixAsync("p");

        var first = await NextAsync("a");
        first.Answer("""{"title":"Outcome unknown"}""", HttpStatusCode.GatewayTimeout);
        var second = await NextAsync("b");
        second.Answer("""{"title":"Forbidden"}""", HttpStatusCode.Forbidden);

        Assert.True((await Assert.ThrowsAsync<RaftRequestException>(() => call)).IsOutcomeUnknown);
        Assert.Equal(first.Message.Headers.GetValues("Idempotency-Key"), second.Message.Headers.GetValues("Idempotency-Key"));
    }

    [Theory]
    [InlineData("No such lease", HttpStatusCode.NotFound, HealthStatus.Healthy)]
    [InlineData("Forbidden", HttpStatusCode.Forbidden, HealthStatus.Unhealthy)]
    public async Task The_health_check_of_a_limited_token_asks_for_a_lease(string title, HttpStatusCode code, HealthStatus health)
    {
        var check = new Raft.Aspire.Client.ReadHealthCheck(_store);
        var result = check.CheckHealthAsync(new() { Registration = new("raft", check, failureStatus: null, tags: null) });

        (await NextAsync("a")).Answer("""{"title":"Forbidden"}""", HttpStatusCode.Forbidden);
        (await NextAsync("a")).Answer($$"""{"title":"{{title}}"}""", code);

        Assert.Equal(health, (await result).Status);
    }

    private async Task<Request> NextAsync(string node)
    {
        var request = await _requests.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(node, request.Message.RequestUri!.Host);
        return request;
    }

    private sealed record Request(HttpRequestMessage Message, TaskCompletionSource<HttpResponseMessage> Response)
    {
        public void Answer(string body, HttpStatusCode status = HttpStatusCode.OK) =>
            Response.SetResult(new HttpResponseMessage(status) { Content = new StringContent(body) });
    }

    private sealed class Nodes(ChannelWriter<Request> requests) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = new TaskCompletionSource<HttpResponseMessage>();
            requests.TryWrite(new Request(request, response));
            return response.Task.WaitAsync(cancellationToken);
        }
    }
}
