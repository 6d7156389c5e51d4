using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>What scripts and probes may send, and browsers may not.</summary>
public sealed class ProgramRequestTests(SharedNode shared) : IClassFixture<SharedNode>
{
    private const string Form = "application/x-www-form-urlencoded";

    private readonly TestNode _node = shared.Node;

    [Theory]
    [InlineData(null, "User-Agent", "curl/8.5.0", 200)]
    [InlineData(Form, "User-Agent", "Python-urllib/3.12", 200)]
    [InlineData(null, "Accept-Language", "*", 200)]
    [InlineData(Form, "User-Agent", "Mozilla/5.0", 415)]
    [InlineData("text/plain", "Accept-Language", "en", 415)]
    [InlineData(null, "Sec-Fetch-Site", "same-origin", 415)]
    [InlineData(null, "Origin", "null", 403)]
    public async Task Only_a_program_may_post_nothing_without_calling_it_JSON(string? type, string name, string value, int status)
    {
        await _node.PutAsync("/api/kv/news", "for the snapshot");
        using var request = new HttpRequestMessage(HttpMethod.Post, "/api/snapshot") { Content = new ByteArrayContent([]) };
        if (type is not null) request.Content.Headers.Add("Content-Type", type);
        request.Headers.Add(name, value);

        using var answer = await _node.Http.SendAsync(request);

        Assert.Equal(status, (int)answer.StatusCode);
    }

    [Fact]
    public async Task A_POST_without_a_length_has_no_body() => Assert.StartsWith(
        "HTTP/1.1 409",
        await RawHttp.SendAsync(_node, "POST /api/leadership/transfer HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("User-Agent: Prometheus/3.0", 200)]
    [InlineData("User-Agent: Mozilla/5.0", 421)]
    [InlineData("User-Agent: Prometheus/3.0\r\nAccept-Language:", 421)]
    [InlineData("Sec-Fetch-Site: same-origin", 421)]
    [InlineData("Origin: http://node-7", 421)]
    public async Task Only_a_program_gets_metrics_and_health_by_any_host_name_and_nothing_else(string headers, int status)
    {
        Task<string> GetAsync(string path) =>
            RawHttp.SendAsync(_node, $"GET {path} HTTP/1.1\r\nHost: node-7\r\n{headers}\r\nConnection: close\r\n\r\n");
        await _node.PutAsync("/api/kv/ready", "now");

        foreach (var path in new[] { "/metrics", "/health/live", "/health/ready" })
            Assert.StartsWith($"HTTP/1.1 {status}", await GetAsync(path), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 421", await GetAsync("/api/kv/ready"), StringComparison.Ordinal);
    }
}
