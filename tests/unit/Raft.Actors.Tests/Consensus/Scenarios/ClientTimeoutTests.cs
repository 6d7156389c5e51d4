using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A request on which a node still works costs no other request.</summary>
public sealed class ClientTimeoutTests : ClientScenario
{
    private static readonly TimeSpan BetweenNews = FailoverAfter / 4;

    [Fact]
    public async Task A_slow_command_outlasts_the_timeout_without_a_repetition_or_a_search()
    {
        var slow = Propose(ClientOfA(), "slow");
        A.ExpectsCommands("slow");

        Works(RequestTimeout + FailoverAfter);

        NobodyHasAnything();
        A.Applies("");
        await End(slow);
    }

    [Fact]
    public void A_slow_query_stays_with_the_nearest_node()
    {
        _ = Ask(Client(), "slow", ReadConsistency.Follower);
        A.ExpectsQueries(ReadConsistency.Follower, "slow");

        Works(2 * FailoverAfter);

        NobodyHasAnything();
    }

    [Fact]
    public void When_the_news_of_a_slow_command_end_it_goes_to_the_next_leader()
    {
        _ = Propose(ClientOfA(), "slow");
        A.ExpectsCommands("slow");
        Works(FailoverAfter);

        AdvanceInSilence(A, 2 * FailoverAfter);
        B.Leads(term: 2);

        B.ExpectsCommands(session: 2, acknowledged: 1, (2, "slow"));
    }

    [Fact]
    public async Task A_command_that_never_ends_fails_before_its_session_could_expire_and_says_why()
    {
        var slow = Propose(ClientOfA("raft { session-timeout = 4s, client.request-timeout = 1500ms }"), "slow");
        A.ExpectsCommands("slow");

        Works(4 * FailoverAfter);

        Assert.Contains("still working", (await Fails<OutcomeUnknownException>(slow)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Other_commands_leave_a_session_that_a_slow_one_holds_up_and_return_to_it_later()
    {
        var client = ClientOfA("raft.max-session-replies = 1");
        _ = Propose(client, "slow");
        A.ExpectsCommands("slow");
        var endSlow = A.AppliesLater();
        _ = Propose(client, "a");
        A.StillWorks();
        A.OpensSession(session: 70);
        A.ExpectsCommands(session: 70, acknowledged: 0, (1, "a"));

        endSlow();
        A.StillWorks();
        _ = Propose(client, "b");

        A.ExpectsCommands(session: 2, acknowledged: 2, (3, "b"));
    }

    [Fact]
    public async Task A_query_that_waits_at_the_node_takes_no_room_from_other_requests()
    {
        var client = ClientOfA("raft.client.max-pending-requests = 1");
        var waiting = Ask(client, "wait");
        A.ExpectsQueries("wait");
        A.StillWorks();
        A.StillWorks();
        A.AnswersQueries("free");
        await End(waiting);
        _ = Ask(client, "wait");
        A.ExpectsQueries("wait");
        A.StillWorks();

        _ = Ask(client, "keep alive");

        A.ExpectsQueries("keep alive");
        await Fails<OverloadedException>(Ask(client, "too many"));
    }

    private void Works(TimeSpan time)
    {
        for (var passed = TimeSpan.Zero; passed < time; passed += BetweenNews)
        {
            A.StillWorks();
            Advance(A, BetweenNews);
        }
    }
}
