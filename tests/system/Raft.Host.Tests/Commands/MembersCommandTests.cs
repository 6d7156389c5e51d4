using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Commands;
using Raft.Host.Commands.Operating;
using Raft.Host.Commands.Shared;
using Raft.Host.Tests.Http;
using Xunit;
using static Raft.Host.Tests.Http.Statuses;

namespace Raft.Host.Tests.Commands;

/// <summary><c>raft members</c> changes the members, and says how far the change is.</summary>
public sealed class MembersCommandTests
{
    private static readonly NodeStatus Three = Leader("n1", "n2", "n3");

    private static readonly NodeStatus WithLearner = Three with
    {
        Learners = [Learner("n4", percent: 40)],
        IsChangingMembers = true,
    };

    private static readonly NodeStatus Joint = Leader("n1", "n2", "n3") with
    {
        Members = [.. Three.Members, Member("n4", MemberPhase.Joining)],
        IsChangingMembers = true,
    };

    [Fact]
    public async Task An_added_node_is_followed_until_it_has_its_vote()
    {
        await using var node = await StartAsync(WithLearner, Joint, Leader("n1", "n2", "n3", "n4"));

        var run = await CommandLine.RunAsync(node, "members", "add", "n4");

        Assert.Equal(
            (0, "n4 has a vote. The voters are n1, n2, n3, n4.\n"), (run.ExitCode, run.Output.ReplaceLineEndings("\n")));
        Assert.Equal(
            "n4 is catching up: 40 %\nThe old and the new voters decide together.\n", run.Error.ReplaceLineEndings("\n"));
    }

    [Theory]
    [InlineData("n3 is no longer a member. The voters are n1, n2.", "remove", "n3")]
    [InlineData("n2 has a vote. The voters are n1, n2.", "promote", "n2")]
    [InlineData("n2 has a vote. The voters are n1, n2.", "replace", "n3", "n2")]
    public async Task A_change_ends_with_a_sentence_that_names_the_voters(string said, params string[] change)
    {
        await using var node = await StartAsync(Leader("n1", "n2"));

        var run = await CommandLine.RunAsync(node, ["members", .. change]);

        Assert.Equal((0, said, ""), (run.ExitCode, run.Output.Trim(), run.Error));
    }

    [Theory]
    [InlineData("add", "n4")]
    [InlineData("replace", "n3", "n4")]
    public async Task A_node_that_has_just_been_started_is_awaited(params string[] change)
    {
        var refusals = 2;
        await using var node = await TestNode.StartAsync(served: group => new ChangingGroup(group)
        {
            Seen = [Leader("n1", "n2", "n3", "n4")],
            OnChange = asked => refusals-- > 0
                ? throw new MembersRefusedException(MembersRefusal.NoSuchNode, $"{asked.Node} has not contacted the leader.")
                : Three,
        });

        var run = await CommandLine.RunAsync(node, ["members", .. change]);

        Assert.Equal(
            (0, "n4 has not contacted the leader yet."), (run.ExitCode, run.Error.Trim()));
    }

    [Theory]
    [InlineData(MembersRefusal.NoLeader)]
    [InlineData(MembersRefusal.Conflict)]
    [InlineData(MembersRefusal.Undecided)]
    public async Task A_change_that_a_change_of_leader_prevents_is_requested_again(MembersRefusal refusal)
    {
        var requests = 0;
        await using var node = await TestNode.StartAsync(served: group => new ChangingGroup(group)
        {
            Seen = [Three, Leader("n1", "n2", "n4")],
            OnChange = _ => ++requests == 1 ? throw new MembersRefusedException(refusal, "The leader changes.") : Three,
        });

        var run = await CommandLine.RunAsync(node, "members", "replace", "n3", "n4");

        Assert.Equal((0, "n4 has a vote. The voters are n1, n2, n4.", 2), (run.ExitCode, run.Output.Trim(), requests));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_change_that_the_next_leader_continues_is_followed(bool isSeenAtOnce)
    {
        var requests = 0;
        NodeStatus[] seen = [Three, WithLearner, Leader("n1", "n2", "n3", "n4")];
        await using var node = await TestNode.StartAsync(served: group => new ChangingGroup(group)
        {
            Seen = isSeenAtOnce ? seen[1..] : seen,
            OnChange = _ => throw new MembersRefusedException(
                ++requests == 1 ? MembersRefusal.Undecided : MembersRefusal.Invalid, "Refused."),
        });

        var run = await CommandLine.RunAsync(node, "members", "add", "n4");

        Assert.Equal((0, isSeenAtOnce ? 1 : 2), (run.ExitCode, requests));
    }

    [Fact]
    public async Task The_removal_of_the_leader_is_done_when_another_node_leads()
    {
        var leaving = Leader("n2", "n3") with { IsRemoved = true };
        var next = Leader("n2", "n3") with { NodeId = new NodeId("n2"), LeaderId = new NodeId("n2") };
        await using var node = await StartAsync(leaving, leaving, next);

        var run = await CommandLine.DoAsync(node, "members", "remove", "n1", "--json");

        Assert.Equal("n2", JsonElement.Parse(run.Output).GetProperty("leaderId").GetString());
    }

    [Fact]
    public async Task A_token_that_may_not_list_the_groups_is_named_as_the_reason()
    {
        await using var node = await TestNode.StartAsync();
        await using var service = await TestService.StartAsync(node, app => app.MapGet(
            "/raft/api/groups", () => Results.Problem("The token is limited.", statusCode: StatusCodes.Status403Forbidden)));

        var said = await CommandLine.ExpectAsync(
            ExitCode.Failed, ["members", "list", "--group", "other", "--node", $"{service.Http.BaseAddress}raft"]);

        Assert.Contains("The token is limited.", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_does_not_wait_for_another_one()
    {
        var requests = 0;
        await using var node = await TestNode.StartAsync(served: group => new ChangingGroup(group)
        {
            Seen = [WithLearner],
            OnChange = _ => throw new MembersRefusedException(MembersRefusal.Conflict, $"Refusal {++requests}."),
        });

        var run = await CommandLine.RunAsync(node, "members", "remove", "n3");

        Assert.Equal((ExitCode.Failed, "raft: Refusal 1."), (run.ExitCode, run.Error.Trim()));
    }

    [Fact]
    public async Task A_group_of_several_that_has_the_change_is_left_alone_although_it_is_electing()
    {
        var four = Leader("n1", "n2", "n3", "n4");
        await using var node = await TestNode.StartAsync(served: group => new ChangingGroup(group)
        {
            Seen = [Leader("n2", "n3", "n4"), four],
            OnChange = ChangingGroup.Refuse,
        });
        using var api = new NodeApi([node.Url]);
        var request = new MembersRequest(MembersChange.Add(new("n4")));

        Assert.False(await new MembersChanging(CallOf(api), request).EnsureAsync(waits: true, CancellationToken.None));
    }

    /// <summary>Each request of an administrator is a record of the audit trail.</summary>
    [Fact]
    public async Task Waiting_for_a_node_takes_only_one_more_request()
    {
        var (refusals, requests) = (3, 0);
        await using var node = await TestNode.StartAsync();
        var group = new ChangingGroup(node.Group)
        {
            Seen = [Leader("n1", "n2", "n3", "n4")],
            OnChange = _ => refusals-- > 0 ? throw new MembersRefusedException(MembersRefusal.NoSuchNode, "Not yet.") : Three,
        };
        await using var service = await TestService.StartAsync(
            node,
            app => app.MapOpenRaft(configure: options => options.AllowChanges = true).AddEndpointFilter((context, next) =>
            {
                if (HttpMethods.IsPost(context.HttpContext.Request.Method)) requests++;
                return next(context);
            }),
            services => services.AddSingleton<IRaftGroup>(group));

        await CommandLine.ExpectAsync(0, ["members", "add", "n4", "--node", $"{service.Http.BaseAddress}raft"]);

        Assert.Equal(2, requests);
    }

    [Fact]
    public async Task For_programs_the_members_are_printed_when_the_change_is_done()
    {
        await using var node = await StartAsync(Joint, Leader("n1", "n2", "n3", "n4"));

        var run = await CommandLine.RunAsync([], ["members", "--json", "--node", $"{node.Url}", "add", "n4"]);

        Assert.Equal(0, run.ExitCode);
        Assert.False(JsonSerializer.Deserialize<JsonElement>(run.Output).GetProperty("changing").GetBoolean());
    }

    [Fact]
    public async Task Who_does_not_want_to_wait_is_told_where_to_look()
    {
        await using var node = await StartAsync(WithLearner);

        var run = await CommandLine.RunAsync(node, "members", "add", "n4", "--no-wait");

        Assert.Equal(
            (0, "The change has begun. raft members shows its progress.", ""), (run.ExitCode, run.Output.Trim(), run.Error));
    }

    [Fact]
    public async Task A_cancelled_change_has_failed()
    {
        await using var node = await StartAsync(WithLearner, Three);

        var run = await CommandLine.RunAsync(node, "members", "add", "n4");

        Assert.Equal((ExitCode.Failed, ""), (run.ExitCode, run.Output));
        Assert.Contains("another request cancelled the change", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_without_progress_is_not_awaited_for_ever()
    {
        await using var node = await StartAsync(WithLearner);
        using var api = new NodeApi([node.Url]);
        var request = new MembersRequest(MembersChange.Remove(new("n3")));
        var changing = new MembersChanging(CallOf(api), request) { Timeout = TimeSpan.Zero };

        var stuck = await Assert.ThrowsAsync<CommandFailedException>(
            () => changing.RunAsync(waits: true, CancellationToken.None));

        Assert.Equal(ExitCode.OutcomeUnknown, stuck.ExitCode);
        Assert.Contains("made no progress", stuck.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leader_is_not_awaited_for_ever()
    {
        await using var node = await TestNode.StartAsync(
            served: group => new ChangingGroup(group) { Seen = [Three], OnChange = ChangingGroup.Refuse });
        using var api = new NodeApi([node.Url]);
        var request = new MembersRequest(MembersChange.Remove(new("leaderless")));
        var changing = new MembersChanging(CallOf(api), request) { Timeout = TimeSpan.Zero };

        var failure = await Assert.ThrowsAsync<CommandFailedException>(
            () => changing.RunAsync(waits: true, CancellationToken.None));

        Assert.Equal((ExitCode.NotNow, "leaderless is refused."), (failure.ExitCode, failure.Message));
    }

    [Theory]
    [InlineData("missing", ExitCode.Failed)]
    [InlineData("busy", ExitCode.Failed)]
    [InlineData("small", ExitCode.Failed)]
    [InlineData("leaderless", ExitCode.NotNow)]
    [InlineData("undecided", ExitCode.OutcomeUnknown)]
    public async Task A_refusal_is_one_line_and_its_exit_code_says_what_became_of_the_change(string name, int code)
    {
        await using var node = await TestNode.StartAsync(
            served: group => new ChangingGroup(group) { OnChange = ChangingGroup.Refuse });

        var run = await CommandLine.RunAsync(node, "members", "remove", name, "--no-wait");

        Assert.Equal((code, "", $"raft: {name} is refused."), (run.ExitCode, run.Output, run.Error.Trim()));
    }

    [Fact]
    public async Task The_list_says_how_far_each_node_is_and_what_to_do_with_it()
    {
        await using var node = await TestNode.StartAsync(
            served: group => new ChangingGroup(group) { Seen = [WithLearner], Outside = [new NodeId("n5")] });

        var run = await CommandLine.DoAsync(node, "members", "list");

        Assert.Contains(run.Lines, line => line.StartsWith("n4   learner, 40 %", StringComparison.Ordinal));
        Assert.Contains("n4 gets a vote once it has caught up.", run.Lines);
        Assert.Contains("n5 is not a member of the group. raft members add n5 adds it.", run.Lines);
    }

    [Fact]
    public async Task The_status_names_the_learners_and_says_that_the_members_change()
    {
        await using var node = await StartAsync(WithLearner);

        var run = await CommandLine.DoAsync(node, "status");

        Assert.Equal("cluster c, group default, members n1, n2, n3, learners n4 (40 %)", run.Lines[1]);
        Assert.Contains("The members are changing. raft members shows the progress.", run.Lines);
    }

    [Fact]
    public async Task The_status_of_a_removed_node_says_so()
    {
        await using var node = await StartAsync(Leader("n2", "n3") with { Role = RaftRole.Follower, IsRemoved = true });

        var run = await CommandLine.DoAsync(node, "status");

        Assert.StartsWith("n1 is removed in term 7", run.Output, StringComparison.Ordinal);
        Assert.Contains("The node was removed from the members and gets no more entries.", run.Output, StringComparison.Ordinal);
    }

    private static ClientCall CallOf(NodeApi api)
    {
        var parsed = RaftCommandLine.Parse(RaftCommandLine.Create(), "members");
        parsed.InvocationConfiguration.Error = TextWriter.Null;
        return new ClientCall(parsed, api, IsJson: false);
    }

    private static Task<TestNode> StartAsync(params NodeStatus[] seen) =>
        TestNode.StartAsync(served: group => new ChangingGroup(group) { Seen = seen });
}
