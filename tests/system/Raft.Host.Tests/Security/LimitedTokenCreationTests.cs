using System.Text.Json;
using System.Text.RegularExpressions;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Security;

public sealed class LimitedTokenCreationTests
{
    [Fact]
    [Trait(Lane.Name, Lane.CI)]
    public async Task The_commands_create_list_and_use_a_limited_token()
    {
        await using var node = await GuardedNode.StartAsync();

        var created = await SaysAsync(node, node.Root, "token create ann --role write --prefix b/ --prefix a/ --expires 1h");
        var token = Regex.Match(created, "raft_[0-9a-f]+").Value;

        Assert.Contains("for the keys that start with 'a/', 'b/', valid until", created, StringComparison.Ordinal);
        Assert.Contains("Z 'a/', 'b/'", await SaysAsync(node, node.Root, "token list"), StringComparison.Ordinal);
        await SaysAsync(node, token, "kv put b/1 x");
        Assert.Contains(
            "The key 'c/1' is outside the token's prefixes 'a/', 'b/'. Nothing was done.",
            await SaysAsync(node, token, "kv put c/1 x", ExitCode.Failed),
            StringComparison.Ordinal);
    }

    /// <summary>An unset variable in a script must not give a token for all keys.</summary>
    [Fact]
    public async Task Bad_prefixes_create_no_token()
    {
        await using var node = await GuardedNode.StartAsync();
        object[] lists =
        [
            "a/", Array.Empty<string>(), new[] { "a/", "" }, new string?[] { null }, new object[] { 1 },
            new List<string> { "a/*" }, new[] { new string('é', 129) }, Enumerable.Range(0, 17).Select(i => $"{i}/"),
        ];
        object[] bodies =
        [
            .. lists.Select(prefixes => new { name = "a", role = "read", prefixes }),
            new { name = "a", role = "read", prefix = "a/" },
            new { name = "a", role = "admin", prefixes = new List<string> { "a/" } },
        ];

        foreach (var body in bodies) Assert.Equal(400, await node.StatusAsync(node.Root, "POST /api/tokens", body));
        foreach (var rest in (string[])["--prefix", "--prefix ", "--prefix=", "--prefix a/ b/", "--prefix a/ --role admin"])
            await CommandLine.ExpectAsync(ExitCode.BadUsage, $"token create a --node {node.Node.Url} {rest}".Split(' '));

        Assert.Empty((await node.JsonAsync(node.Root, "GET /api/tokens")).GetProperty("tokens").EnumerateArray());
    }

    [Fact]
    public async Task The_largest_limited_token_expires_and_has_no_hash_where_an_earlier_release_looks_for_it()
    {
        await using var node = await GuardedNode.StartAsync();
        string[] prefixes = [new string('z', 211), .. Enumerable.Range(10, 15).Select(i => $"{i}/")];
        var wanted = new { name = new string('a', 64), role = "read", expiresIn = "3650d", prefixes };
        var token = (await node.JsonAsync(node.Root, "POST /api/tokens", wanted)).GetProperty("token").GetString()!;

        var read = await new AccessClient(() => node.Node.Client)
            .QueryAsync(new AccessQuery { Tokens = true }, ReadConsistency.Linearizable, CancellationToken.None);
        var caller = await node.JsonAsync(token, "GET /api/whoami");

        var stored = Assert.Single(TokenList.Parser.ParseFrom(read.Answer.Span).Tokens);
        Assert.Empty(stored.Hash.Concat(stored.ExpiringHash));
        Assert.Equal(JsonValueKind.String, caller.GetProperty("expiresAt").ValueKind);
        Assert.Equal(prefixes.Order(StringComparer.Ordinal), caller.GetProperty("prefixes").Deserialize<string[]>()!);
    }

    /// <summary>A command reads its token from the environment of its process.</summary>
    private static async Task<string> SaysAsync(GuardedNode node, string token, string line, int exitCode = ExitCode.Done)
    {
        var run = await RaftProcess.RunAsync($"{line} --node {node.Node.Url}".Split(' '), new() { ["RAFT_TOKEN"] = token });
        return new CommandRun(run.ExitCode, run.Output, "").EndedWith(exitCode).Output;
    }
}
