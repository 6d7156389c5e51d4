using System.Text.Json;
using Raft.Actors.AspNetCore.Answers;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Compatibility;

/// <summary>Today's command line at a node of release f196415, whose responses are recorded here.</summary>
public sealed class FormerNodeTests
{
    private const string Members = """
        {"seenFrom":"n1","leaderId":"n1","nodes":[{"nodeId":"n1","member":true,"address":"127.0.0.1:4053","reachable":true,
        "role":"leader","term":1,"lastLogIndex":5,"behind":0,"lastHeardMs":0,"problem":null,"akka":null}],"others":[]}
        """;

    private const string Status = """
        {"nodeId":"n1","clusterId":"2bc86e3061935699","groupId":"default","role":"leader","term":1,"leaderId":"n1",
        "commitIndex":5,"lastApplied":5,"lastLogIndex":5,"lastLogTerm":1,"durableIndex":5,"snapshotIndex":3,"votedFor":"n1",
        "members":[{"nodeId":"n1","address":"127.0.0.1:4053"}],"firstLogIndex":1}
        """;

    [Fact]
    public async Task Its_members_are_listed_as_voters()
    {
        var run = await RunAsync(200, "application/json", Members, "members");

        Assert.Equal((ExitCode.Done, ""), (run.ExitCode, run.Error));
        Assert.Matches("n1 .*voter", run.Output);
    }

    [Fact]
    public void Its_status_has_no_learners_and_stable_members()
    {
        var status = JsonSerializer.Deserialize<StatusAnswer>(Status, NodeApi.Json)!;

        Assert.Equal((0, 0, "stable"), (status.Learners.Count, status.Followers.Count, status.Members[0].Phase));
    }

    [Theory]
    [InlineData("token list", 404, "There is nothing at /api/tokens; /openapi.json lists every path.")]
    [InlineData("kv watch a", 404, "There is nothing at /api/changes; /openapi.json lists every path.")]
    [InlineData("members add n2", 405, "/api/members does not take POST; it takes GET.")]
    public async Task What_it_lacks_is_explained_by_its_release(string command, int status, string detail)
    {
        var run = await RunAsync(status, "application/problem+json", $$"""{"detail":"{{detail}}"}""", command);

        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.Matches(@"\Araft: \S+ runs an earlier release, which can't do this; upgrade all nodes first\.\s*\z", run.Error);
    }

    private static async Task<CommandRun> RunAsync(int status, string type, string body, string command)
    {
        using var node = new StrangeServer(
            $"HTTP/1.1 {status} X\r\nContent-Type: {type}\r\nContent-Length: {body.Length}\r\n\r\n{body}");
        return await CommandLine.RunAsync([], [.. command.Split(' '), "--node", node.Address]);
    }
}
