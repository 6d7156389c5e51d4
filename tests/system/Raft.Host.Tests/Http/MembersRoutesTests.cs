using System.Text;
using System.Text.Json;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Host.Tests.Http.Documents;
using Xunit;
using static Raft.Host.Tests.Http.Statuses;

namespace Raft.Host.Tests.Http;

/// <summary>Which change each request asks for, and what is told of the members.</summary>
public sealed class MembersRoutesTests
{
    [Theory]
    [InlineData("POST", "/api/members", "{\"node\":\"n4\"}", "Add n4")]
    [InlineData("POST", "/api/members?learner=true", "{\"node\":\"n4\"}", "AddLearner n4")]
    [InlineData("POST", "/api/members?learner=false&force=true", "{\"node\":\"n4\"}", "Add n4 forced")]
    [InlineData("POST", "/api/members/n4/promote", "{}", "Promote n4")]
    [InlineData("POST", "/api/members/n3/replace", "{\"by\":\"n4\"}", "Replace n4 for n3")]
    [InlineData("DELETE", "/api/members/n3", null, "Remove n3")]
    [InlineData("DELETE", "/api/members/n3?force=true", null, "Remove n3 forced")]
    public async Task A_request_asks_the_leader_for_its_change(string method, string path, string? body, string asked)
    {
        ChangingGroup group = null!;
        await using var node = await TestNode.StartAsync(
            served: real => group = new ChangingGroup(real) { Seen = [Leader("n1", "n2", "n3")] });

        using var answer = await SendAsync(node, method, path, body);

        Assert.True((int)answer.StatusCode == 202, await answer.Content.ReadAsStringAsync());
        Assert.Equal("n1", (await TestNode.JsonOf(answer)).GetProperty("leaderId").GetString());
        var change = Assert.Single(group.Changes);
        var replaced = change.Replaced is { } old ? $" for {old}" : "";
        Assert.Equal(asked, $"{change.Kind} {change.Node}{replaced}{(change.IsForced ? " forced" : "")}");
    }

    [Theory]
    [InlineData("POST", "/api/members", "{}", "names no node")]
    [InlineData("POST", "/api/members", "{\"node\":null}", "node is null")]
    [InlineData("POST", "/api/members", "{\"to\":\"n4\"}", "unknown field 'to'")]
    [InlineData("POST", "/api/members?learner=yes", "{\"node\":\"n4\"}", "must be true or false")]
    [InlineData("POST", "/api/members/n3/replace", "", "names no node")]
    [InlineData("POST", "/api/members/n%203/replace", "{\"by\":\"n4\"}", "'n 3' is not a valid node id")]
    [InlineData("DELETE", "/api/members/n3?force=1", null, "must be true or false")]
    public async Task A_request_that_names_no_change_asks_nobody(string method, string path, string? body, string why)
    {
        ChangingGroup group = null!;
        await using var node = await TestNode.StartAsync(served: real => group = new ChangingGroup(real));

        using var answer = await SendAsync(node, method, path, body);

        Assert.Contains(why, await Problems.DetailOf(answer, 400), StringComparison.Ordinal);
        Assert.Empty(group.Changes);
    }

    [Theory]
    [InlineData(MembersRefusal.Invalid, 400, "Invalid change")]
    [InlineData(MembersRefusal.NoSuchNode, 404, "No such node")]
    [InlineData(MembersRefusal.Conflict, 409, "Not possible now")]
    [InlineData(MembersRefusal.NoQuorum, 409, "No quorum")]
    [InlineData(MembersRefusal.NoLeader, 503, "No leader")]
    [InlineData(MembersRefusal.Undecided, 504, "Outcome unknown")]
    public void Each_refusal_has_a_status_and_keeps_its_reason(MembersRefusal refusal, int status, string title)
    {
        var problem = KnownProblems.Of(new MembersRefusedException(refusal, "n4 sleeps."));

        Assert.Equal((status, title, "n4 sleeps."), (problem?.Status, problem?.Title, problem?.Detail));
    }

    [Fact]
    public async Task A_change_without_an_answer_may_still_be_made()
    {
        await using var node = await TestNode.StartAsync(served: real => new ChangingGroup(real)
        {
            OnChange = _ => throw new NoAnswerException("n1 did not answer."),
        });

        using var answer = await SendAsync(node, "DELETE", "/api/members/n3", body: null);

        Assert.Contains("may be changing", await Problems.DetailOf(answer, 504), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Everybody_is_listed_with_what_they_are_in_the_group()
    {
        var leader = Leader("n1", "n2", "n3") with
        {
            Members = [Member("n1"), Member("n2", MemberPhase.Leaving), Member("n3", MemberPhase.Joining)],
            Learners = [Learner("n4", percent: 40)],
            IsChangingMembers = true,
        };
        await using var node = await TestNode.StartAsync(
            served: real => new ChangingGroup(real) { Seen = [leader], Outside = [new NodeId("n5")] });

        var members = await node.GetJsonAsync("/api/members");

        Assert.True(members.GetProperty("changing").GetBoolean());
        var nodes = members.GetProperty("nodes").EnumerateArray().ToArray();
        Assert.Equal(
            ["n1 voter", "n2 leaving", "n3 joining", "n4 learner", "n5 waiting"],
            nodes.Select(n => $"{n.GetProperty("nodeId").GetString()} {n.GetProperty("membership").GetString()}"));
        Assert.Equal(40, nodes[3].GetProperty("learner").GetProperty("caughtUpPercent").GetInt32());
    }

    [Theory]
    [InlineData("/api/members")]
    [InlineData("/api/cluster")]
    public async Task A_node_that_is_no_member_and_gone_is_not_listed(string path)
    {
        await using var node = await TestNode.StartAsync(
            served: real => new ChangingGroup(real) { Seen = [Leader("n1")], Gone = [new NodeId("n4")] });

        var members = await node.GetJsonAsync(path);

        Assert.Equal("n1", Assert.Single(members.GetProperty("nodes").EnumerateArray()).GetProperty("nodeId").GetString());
    }

    [Fact]
    public async Task Before_there_is_a_cluster_nobody_waits_to_be_added_to_it()
    {
        await using var node = await TestNode.StartAsync(", \"n2=127.0.0.1:1\"");

        var members = await node.GetJsonAsync("/api/members");

        Assert.Equal(JsonValueKind.Null, members.GetProperty("changing").ValueKind);
        Assert.All(
            members.GetProperty("nodes").EnumerateArray(), n => Assert.Equal("none", n.GetProperty("membership").GetString()));
    }

    /// <summary><see cref="DocumentedCalls"/> leaves these out, because a real cluster would lose its members.</summary>
    [Fact]
    public async Task Every_change_does_by_its_example_what_the_document_says()
    {
        await using var node = await TestNode.StartAsync(
            served: real => new ChangingGroup(real) { Seen = [Leader("n1", "n2", "n3")] });
        var document = await ReadDocument.FetchAsync(node.Http, "/openapi.json");
        var changes = ReadDocument.Operations(document).Where(o => DocumentedCalls.ChangesMembers(o)).ToArray();

        var problems = new List<string>();
        foreach (var operation in changes)
        {
            using var request = DocumentedCall.Request(operation, $"{node.Url}".TrimEnd('/'), optional: null, value: null);
            problems.AddRange(await DocumentedCall.ProblemsAsync(node.Http, operation, request, status => status == 202));
        }

        Assert.Equal(4, changes.Length);
        Assert.Equal("", string.Join('\n', problems));
    }

    private static async Task<HttpResponseMessage> SendAsync(TestNode node, string method, string path, string? body)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        return await node.Http.SendAsync(request);
    }
}
