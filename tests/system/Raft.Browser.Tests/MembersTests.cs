using Raft.Browser.Tests.Browser;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>
/// How the page shows and changes the members. Most tests say what the nodes report, because a change of a small cluster takes
/// only a moment, and record what the page requests.
/// </summary>
[Collection(DashboardTestGroup.Name)]
public sealed class MembersTests(Dashboard dashboard)
{
    /// <summary>Reports the nodes of <c>report</c> every second, as <c>api/events</c> does.</summary>
    private const string Events = """
        const node = (nodeId, status, more) => ({
          nodeId, address: `10.0.0.${nodeId[1]}:4053`, reachable: true, problem: null, halted: false, ...more,
          status: status && {
            nodeId, clusterId: "c", term: 2, role: "follower", leaderId: "n1", commitIndex: 9, lastLogIndex: 9, lastApplied: 9,
            firstLogIndex: 1, members: members("n1", "n2", "n3"), learners: [], followers: [], changingMembers: false, ...status,
          },
        });
        const members = (...names) => names.map(nodeId => ({ nodeId, phase: "stable" }));
        const reached = (...names) => names.map(nodeId => ({ nodeId, reached: true, matchIndex: 9, stalledSeconds: 0 }));
        const fetchOther = window.fetch;
        window.fetch = async (url, options) => !url.endsWith("/events") ? fetchOther(url, options) : new Response(
          new ReadableStream({
            start(stream) {
              const data = JSON.stringify({ seenFrom: "n1", nodes: report(), history: [], events: [] });
              const tell = () => stream.enqueue(new TextEncoder().encode(`event: cluster\ndata: ${data}\n\n`));
              const timer = setInterval(tell, 1000);
              options.signal.onabort = () => clearInterval(timer);
              tell();
            },
          }));
        """;

    private const string Waiting = Events + """
        const report = () => [
          node("n1", { role: "leader", followers: reached("n2", "n3") }), node("n2", {}), node("n3", {}),
          node("n4", null, { problem: "it has no cluster yet" }),
        ];
        """;

    private const string Learner = Events + """
        const learner = { nodeId: "n4", willVote: true, replaces: "n3", reached: true, caughtUpPercent: 40 };
        const report = () => [
          node("n1", { role: "leader", followers: reached("n2", "n3"), learners: [learner], changingMembers: true }),
          node("n2", {}), node("n3", {}), node("n4", { learners: [{ ...learner, caughtUpPercent: null }] }),
        ];
        """;

    private const string Joint = Events + """
        const voters = [...members("n1", "n2"), { nodeId: "n3", phase: "leaving" }, { nodeId: "n4", phase: "joining" }];
        const report = () => [
          node("n1", { role: "leader", followers: reached("n2", "n3", "n4"), members: voters, changingMembers: true }),
          node("n2", {}), node("n3", {}), node("n4", {}),
        ];
        """;

    private readonly List<string> _requests = [];

    /// <summary>Whether too few voters answer, so that the leader refuses each change that is not forced.</summary>
    private bool _isQuorumMissing;

    [BrowserFact]
    public async Task A_waiting_node_is_added_after_a_confirmation()
    {
        await using var page = await OpenAsync(Waiting);

        await Expect(page.Card("n4").Locator(".role")).ToHaveTextAsync("not a member");
        await page.Button("Add n4 …").ClickAsync();
        await page.Button("Cancel").ClickAsync();
        Assert.Empty(_requests);
        await page.Button("Add n4 …").ClickAsync();
        await page.Button("Add n4").ClickAsync();

        await Expect(page.Page.Locator("#action-answer")).ToContainTextAsync("request to add n4.");
        Assert.Equal(["POST /api/members {\"node\":\"n4\"}"], _requests);
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_voter_is_replaced_by_the_chosen_node_or_removed()
    {
        await using var page = await OpenAsync(Waiting);

        await page.Button("Replace n3 …").ClickAsync();
        await page.Page.GetByLabel("New node").SelectOptionAsync("n4");
        await page.Button("Replace n3").ClickAsync();
        await Expect(page.Page.Locator("#action-answer")).ToContainTextAsync("request to replace n3 by n4.");
        await page.Button("Remove n2 …").ClickAsync();
        await Expect(page.Page.Locator("#confirm-text")).ToContainTextAsync("2 voters remain, and 2 of them must be up.");
        await Expect(page.Page.Locator("#confirm-choice")).ToBeHiddenAsync();
        await page.Button("Remove n2").ClickAsync();

        await Expect(page.Page.Locator("#action-answer")).ToContainTextAsync("request to remove n2.");
        Assert.Equal(["POST /api/members/n3/replace {\"by\":\"n4\"}", "DELETE /api/members/n2 "], _requests);
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_change_after_which_too_few_voters_answer_needs_a_second_confirmation()
    {
        _isQuorumMissing = true;
        await using var page = await OpenAsync(Waiting);
        page.Expected = "409";

        await page.Button("Remove n2 …").ClickAsync();
        await page.Button("Remove n2").ClickAsync();
        await Expect(page.Page.Locator("#confirm-text")).ToContainTextAsync("Too few answer. If you continue, the cluster stops");
        await page.Button("Cancel").ClickAsync();
        await Expect(page.Page.Locator("#action-answer")).ToContainTextAsync("Too few answer.");
        Assert.Equal(["DELETE /api/members/n2 "], _requests);

        await page.Button("Remove n2 …").ClickAsync();
        await page.Button("Remove n2").ClickAsync();
        await page.Button("Change them anyway").ClickAsync();
        await Expect(page.Page.Locator("#action-answer")).ToContainTextAsync("request to remove n2.");
        Assert.Equal("DELETE /api/members/n2?force=true ", _requests[^1]);
    }

    [BrowserFact]
    [Trait("Category", Pictures.Trait)]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_learner_is_shown_with_its_progress_and_can_be_removed_to_cancel_the_change()
    {
        await using var page = await OpenAsync(Learner);

        await Expect(page.Card("n4").Locator(".role")).ToHaveTextAsync("learner, 40 %");
        await Expect(page.Page.Locator("#headline")).ToHaveTextAsync("n1 leads in term 2; 3 of 3 nodes take part.");
        await Expect(page.Page.Locator("#remarks")).ToContainTextAsync(
            "n4 is catching up (40 %). Then it takes the place of n3.");
        await page.ResizeAsync(1600);
        await Pictures.TakeAsync(page.Page, "dashboard-members", "#nodes");
        await Expect(page.Button("Remove n4 …")).ToBeVisibleAsync();
        await Expect(page.Button("Remove n3 …")).ToBeHiddenAsync();
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task While_the_voters_change_the_page_says_who_joins_and_who_leaves()
    {
        await using var page = await OpenAsync(Joint);

        await Expect(page.Page.Locator("#remarks")).ToContainTextAsync("The voters are changing: n4 joins, n3 leaves.");
        await Expect(page.Card("n3").Locator(".role")).ToHaveTextAsync("follower, leaving");
        await Expect(page.Card("n4").Locator(".role")).ToHaveTextAsync("follower, joining");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_node_of_a_real_cluster_is_removed_and_added_again()
    {
        var node = await dashboard.Cluster.FollowerAsync();
        await using var page = await dashboard.OpenAsync();

        await page.Button($"Remove {node} …").ClickAsync();
        await page.Button($"Remove {node}").ClickAsync();
        await Expect(page.Card(node).Locator(".role")).ToHaveTextAsync("removed");
        await Expect(page.Page.Locator("#action-answer")).ToHaveTextAsync($"The leader accepted the request to remove {node}.");
        await Expect(page.Page.Locator("#headline")).ToContainTextAsync("2 of 2 nodes take part.");
        await page.Button($"Add {node} …").ClickAsync();
        await page.Button($"Add {node}").ClickAsync();

        await Expect(page.Page.Locator("#headline")).ToContainTextAsync("3 of 3 nodes take part.");
        await Expect(page.Card(node).Locator(".role")).ToHaveTextAsync("follower");
    }

    private Task<DashboardPage> OpenAsync(string script) => dashboard.OpenAsync(dashboard.Cluster, before: async context =>
    {
        await context.AddInitScriptAsync(script);
        await context.RouteAsync("**/api/log?*", route => route.FulfillAsync(new()
        {
            ContentType = "application/json",
            Body = """{ "entries": [], "commitIndex": 9, "lastApplied": 9, "lastIndex": 9, "firstIndex": 10 }""",
        }));
        await context.RouteAsync("**/api/members**", route =>
        {
            _requests.Add($"{route.Request.Method} {new Uri(route.Request.Url).PathAndQuery} {route.Request.PostData}");
            var isRefused = _isQuorumMissing && !route.Request.Url.Contains("force=true", StringComparison.Ordinal);
            return route.FulfillAsync(new()
            {
                Status = isRefused ? 409 : 202,
                ContentType = "application/json",
                Body = isRefused ? """{ "title": "No quorum", "detail": "Too few answer." }""" : "{}",
            });
        });
    });
}
