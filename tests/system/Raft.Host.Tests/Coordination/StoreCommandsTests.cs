using System.Text;
using System.Text.Json;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Coordination;

/// <summary><c>raft lease</c>, and what <c>raft kv</c> does with leases, prefixes and transactions.</summary>
public sealed class StoreCommandsTests(SharedNode shared) : IClassFixture<SharedNode>
{
    private readonly TestNode _node = shared.Node;

    [Fact]
    public async Task A_lease_is_granted_used_shown_renewed_and_revoked()
    {
        var lease = (await DoAsync("lease", "grant", "10m")).Trim();
        var put = await DoAsync("kv", "put", "a\u001b[2J", "1", "--lease", lease);

        Assert.EndsWith($", lease {lease}\n", put, StringComparison.Ordinal);
        var read = JsonElement.Parse(await DoAsync("kv", "get", "a\u001b[2J", "--json"));
        Assert.Equal($"1 {lease}", $"{read.GetProperty("version")} {read.GetProperty("lease")}");
        Assert.EndsWith("left, and 1 key:\na\\u001b[2J\n", await DoAsync("lease", "show", lease), StringComparison.Ordinal);
        Assert.Matches($@"(?m)^ *{lease} +10 min .* 1$", await DoAsync("lease", "list"));
        Assert.Equal($"Lease {lease} is renewed for 10 min.\n", await DoAsync("lease", "keep-alive", lease, "--once"));
        Assert.Equal($"Lease {lease} is revoked.\n", await DoAsync("lease", "revoke", lease));

        foreach (var line in new[] { "lease keep-alive", "lease show", "lease revoke", "kv put a 1 --lease" })
            Assert.Contains("has ended", await FailAsync([.. line.Split(' '), lease]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("90", 90_000)]
    [InlineData("1.5", 1500)]
    [InlineData("250ms", 250)]
    [InlineData(" 1H 30 min", 5_400_000)]
    [InlineData("00:02:00", 120_000)]
    public async Task A_time_to_live_may_be_written_in_the_usual_ways(string text, long milliseconds) => Assert.Equal(
        milliseconds, JsonElement.Parse(await DoAsync("lease", "grant", text, "--json")).GetProperty("ttlMs").GetInt64());

    [Fact]
    public async Task A_key_with_a_time_to_live_expires()
    {
        await DoAsync("kv", "put", "brief", "1", "--ttl", "100ms");

        await Eventually.TrueAsync(async () => (await CommandLine.RunAsync(_node, "kv", "get", "brief")).ExitCode == 1);
    }

    [Fact]
    public async Task A_put_with_a_time_to_live_that_is_repeated_or_refused_leaves_no_lease()
    {
        string[] put = ["kv", "put", "one", "1", "--ttl", "77h", "--if-absent"];

        var first = await DoAsync([.. put, "--idempotency-key", "one"]);

        Assert.Equal(first, await DoAsync([.. put, "--idempotency-key", "one"]));
        Assert.Contains("The key 'one' has revision ", await FailAsync(put), StringComparison.Ordinal);
        Assert.DoesNotContain(" 77 h ", await DoAsync("lease", "list"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_put_with_a_time_to_live_names_a_lease_that_works_until_the_key_is_put_again()
    {
        var put = JsonElement.Parse(await DoAsync("kv", "put", "beat", "1", "--ttl", "1h", "--json"));
        string[] renew = ["lease", "keep-alive", $"{put.GetProperty("lease")}", "--once"];

        Assert.True(put.GetProperty("term").GetInt64() > 0);
        Assert.Equal(3_600_000, JsonElement.Parse(await DoAsync("kv", "get", "beat", "--json")).GetProperty("ttlMs").GetInt64());
        await DoAsync(renew);
        await DoAsync("kv", "put", "beat", "2");
        await FailAsync(renew);
    }

    [Theory]
    [InlineData("--ttl", "1h")]
    [InlineData("--lease", "5")]
    public async Task A_put_fails_if_the_node_has_ignored_when_the_key_ends(string option, string value)
    {
        using var old = new StrangeServer("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n"
            + """{"key":"a","revision":2,"index":2,"term":1}""");

        var output = await CommandLine.ExpectAsync(
            ExitCode.Failed, ["kv", "put", "a", "1", option, value, "--node", $"http://{old.Address}"]);

        Assert.Contains("the key is set, but will not end", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--prefix p/")]
    [InlineData("--prefix=p/")]
    [InlineData("p/ --prefix")]
    public async Task The_keys_with_a_prefix_are_deleted_together(string words)
    {
        foreach (var key in new[] { "p/1", "p/2", "p" }) await _node.PutAsync($"/api/kv/{key}", "x");

        var output = await DoAsync(["kv", "delete", .. words.Split(' ')]);

        Assert.StartsWith("Deleted 2 keys with the prefix p/: index ", output, StringComparison.Ordinal);
        Assert.Equal("x", await DoAsync("kv", "get", "p"));
    }

    [Fact]
    public async Task A_transaction_comes_from_an_argument_or_in_any_Unicode_and_its_exit_code_tells_the_branch()
    {
        const string Create = """{"if":[{"key":"t","version":0}],"then":[{"put":"t","text":"ä\u0007"}],"else":[{"get":"t"}]}""";

        Assert.StartsWith("Succeeded: index ", await DoAsync("kv", "txn", Create), StringComparison.Ordinal);

        foreach (var encoding in new[] { Encoding.UTF8, Encoding.Unicode })
        {
            var again = await CommandLine.RunAsync(_node, [.. encoding.Preamble, .. encoding.GetBytes(Create)], "kv", "txn");
            Assert.EndsWith(" ä\\u0007", again.EndedWith(ExitCode.Failed).Lines[^1], StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_watch_prints_the_ids_of_changes_and_begins_after_one()
    {
        var puts =
            """{"then":[{"put":"w/1","text":"a"},{"put":"w/2","text":"b"},{"put":"w/3","text":"c"},{"put":"x","text":""}]}""";
        var index = JsonElement.Parse(await DoAsync("kv", "txn", puts, "--json")).GetProperty("index");

        await using var watch = new RunningCommand(_node, "kv", "watch", "w/", "--after", $"{index}.1");

        Assert.Equal([$"{index}.2 put w/2 b", $"{index} put w/3 c"], await watch.LinesAsync(2));
    }

    [Theory]
    [InlineData("lease grant 50ms", "from 100ms to 3650d")]
    [InlineData("lease grant 1,5", "such as 15s")]
    [InlineData("lease revoke 1a", "decimal")]
    [InlineData("kv put a 1 --ttl 0", "--ttl is '0'")]
    [InlineData("kv put a 1 --ttl 1s --lease 5", "either")]
    [InlineData("kv delete", "needs the argument KEY")]
    [InlineData("kv delete --prefix", "must not be empty")]
    [InlineData("kv delete --prefix ", "must not be empty")]
    [InlineData("kv delete a --prefix b", "exactly one")]
    [InlineData("kv delete --prefix a --if-revision 3", "can't be used with --prefix")]
    [InlineData("kv watch --after 12.0", "such as 12.3")]
    [InlineData("lock a true", "raft lock NAME [OPTIONS] -- COMMAND")]
    [InlineData("lock -- true", "raft lock NAME [OPTIONS] -- COMMAND")]
    [InlineData("lock a --tll 5s -- true", "Did you mean --ttl?")]
    [InlineData("lock a --no-wait --timeout 1s", "either")]
    [InlineData("lock ..", "every URL drops it")]
    [InlineData("elect a", "either VALUE")]
    [InlineData("elect a -- echo b", "raft elect NAME VALUE [OPTIONS] -- COMMAND")]
    public async Task A_mistake_is_named_and_nothing_is_sent(string line, string error)
    {
        var words = line.Split(' ');
        var at = words[0] is "kv" or "lease" ? 2 : 1;
        using var server = new StrangeServer("");

        var output = await CommandLine.ExpectAsync(ExitCode.BadUsage, [.. words[..at], "--node", server.Address, .. words[at..]]);

        Assert.Contains(error, output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("lease grant 5s")]
    [InlineData("lease keep-alive 5")]
    [InlineData("kv put a 1 --lease 5")]
    [InlineData("kv put a 1 --ttl 5")]
    [InlineData("kv delete --prefix a")]
    [InlineData("locks")]
    [InlineData("lock a")]
    public async Task A_server_without_the_route_is_named_in_one_line(string line)
    {
        using var old = new StrangeServer("HTTP/1.1 404 Not Found\r\nContent-Type: application/problem+json\r\n"
            + "X-Content-Type-Options: nosniff\r\nConnection: close\r\nContent-Length: 24\r\n\r\n{\"title\":\"Unknown path\"}");

        var output = await CommandLine.ExpectAsync(ExitCode.Failed, [.. line.Split(' '), "--node", old.Address]);

        Assert.Matches(@"\Araft: [^\n]* (offers no leases|does not offer this)[^\n]*\n\z", output);
    }

    private async Task<string> DoAsync(params string[] args) => (await CommandLine.DoAsync(_node, args)).Output;

    private async Task<string> FailAsync(string[] args) =>
        (await CommandLine.RunAsync(_node, args)).EndedWith(ExitCode.Failed).Error;
}
