using System.Net;
using System.Text;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>A request as other tools send it has the result of its clean form, or is refused with the cause.</summary>
public sealed class TypedRequestTests(SharedNode shared) : IClassFixture<SharedNode>
{
    private readonly TestNode _node = shared.Node;

    /// <summary>The answer names n9 only if the body was understood. Each character of a body stands for one byte.</summary>
    [Theory]
    [InlineData("\u00ef\u00bb\u00bf{\"to\":\"n9\"}", "application/json", "n9")]
    [InlineData("{\"to\":\"n9\"}", "application/json; charset=\"utf-8\"", "n9")]
    [InlineData("{\"to\":\"n9\"}", "application/json; charset=ISO-8859-1", "n9")]
    [InlineData("{\"To\":\"n9\"}", "application/json", "n9")]
    [InlineData("{\"to\":\"n9\",\"To\":\"n1\"}", "application/json", "twice")]
    [InlineData("{\"t\u00f6\":\"n9\"}", "application/json", "not UTF-8")]
    [InlineData("\u00ff\u00fe{\0}\0", "application/json", "not UTF-8")]
    [InlineData("{\"\\ud800\":\"n9\"}", "application/json", "not valid JSON")]
    public async Task JSON_is_understood_or_refused_with_the_cause(string body, string type, string expected)
    {
        using var content = new ByteArrayContent(Encoding.Latin1.GetBytes(body));
        content.Headers.TryAddWithoutValidation("Content-Type", type);

        using var answer = await _node.Http.PostAsync("/api/leadership/transfer", content);

        Assert.Contains(expected, await Problems.DetailOf(answer, 400), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("bytes 0-2/10", 400, "whole")]
    [InlineData("bytes 7-9/*", 400, "whole")]
    [InlineData("bytes 0-2/3", 200, "new")]
    public async Task A_part_of_a_value_never_replaces_the_whole(string range, int status, string expected)
    {
        await _node.PutAsync("/api/kv/ranged", "whole");

        var answer = await RawHttp.SendAsync(
            _node,
            $"PUT /api/kv/ranged HTTP/1.1\r\nHost: localhost\r\nContent-Range: {range}\r\n"
            + "Content-Length: 3\r\nConnection: close\r\n\r\nnew");

        Assert.StartsWith($"HTTP/1.1 {status}", answer, StringComparison.Ordinal);
        Assert.Equal(expected, await _node.Http.GetStringAsync("/api/kv/ranged"));
    }

    [Theory]
    [InlineData("PUT", "*", 200)]
    [InlineData("PUT", "\"999999\", \"{0}\"", 200)]
    [InlineData("PUT", "999998, 999999", 412)]
    [InlineData("DELETE", "*", 200)]
    [InlineData("DELETE", "\"999999\",\"{0}\"", 200)]
    [InlineData("DELETE", "999998, 999999", 412)]
    [InlineData("GET", "999999", 412)]
    public async Task If_Match_takes_a_star_and_a_list(string method, string condition, int status)
    {
        var revision = await _node.PutAsync("/api/kv/matched", "old");

        using var answer = await _node.SendAsync(
            new HttpMethod(method),
            "/api/kv/matched",
            method == "PUT" ? "new" : null,
            ("If-Match", condition.Replace("{0}", $"{revision}", StringComparison.Ordinal)));

        using var after = await _node.Http.GetAsync("/api/kv/matched");
        Assert.Equal((status, status != 200), ((int)answer.StatusCode, await after.Content.ReadAsStringAsync() == "old"));
    }

    [Theory]
    [InlineData("PUT")]
    [InlineData("DELETE")]
    public async Task If_Match_star_fails_for_a_key_that_does_not_exist(string method)
    {
        using var answer = await _node.SendAsync(new HttpMethod(method), "/api/kv/absent", null, ("If-Match", "*"));

        Assert.Contains("does not exist", await Problems.DetailOf(answer, 412), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_idempotency_key_needs_a_condition_that_is_one_command()
    {
        using var answer = await _node.SendAsync(
            HttpMethod.Put, "/api/kv/absent", "x", ("If-Match", "*"), ("Idempotency-Key", "star"));

        Assert.Contains("Idempotency-Key", await Problems.DetailOf(answer, 400), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_idempotency_key_is_the_same_with_and_without_quotes()
    {
        using var first = await _node.SendAsync(HttpMethod.Put, "/api/kv/quoted", "x", ("Idempotency-Key", "\"a\\\\b\""));
        using var again = await _node.SendAsync(HttpMethod.Put, "/api/kv/quoted", "x", ("Idempotency-Key", "a\\b"));

        Assert.Equal((HttpStatusCode.OK, first.Headers.ETag), (again.StatusCode, again.Headers.ETag));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("HTTP/1.1 503 X\r\nContent-Type: application/problem+json\r\nContent-Length: 2\r\n\r\n{}")]
    public async Task A_command_goes_on_to_the_next_node_if_one_has_done_nothing(string? answer)
    {
        using var first = new StrangeServer(answer ?? "");
        var nodes = $"{(answer is null ? "127.0.0.1:1" : first.Address)},{_node.Url}";

        await CommandLine.ExpectAsync(0, ["kv", "put", "second", nodes, "--node", nodes]);

        Assert.Equal(nodes, await _node.Http.GetStringAsync("/api/kv/second"));
    }

    [Fact]
    public async Task A_write_that_may_have_been_applied_is_not_sent_to_the_next_node()
    {
        using var silent = new StrangeServer("");

        await CommandLine.ExpectAsync(
            Client.ExitCode.OutcomeUnknown, ["kv", "put", "unsure", "x", "--node", $"{silent.Address},{_node.Url}"]);

        using var read = await _node.Http.GetAsync("/api/kv/unsure");
        Assert.Equal(HttpStatusCode.NotFound, read.StatusCode);
    }
}
