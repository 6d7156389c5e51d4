using System.Text.Json;
using Raft.Actors.Protocol;
using Xunit;

namespace Bank.Tests.Deploys;

/// <summary>What made replicas differ, or lost state, when every node ran every handler. Three processes.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class DeployTests : IDisposable
{
    private static readonly int[] Nodes = [0, 1, 2];

    private readonly HttpClient _http = new();
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(5));
    private readonly ServiceProcesses _service = new("Bank.Tests.dll", DeployedService.Release, "1");

    public void Dispose()
    {
        _service.Dispose();
        _patience.Dispose();
        _http.Dispose();
    }

    [Fact]
    public async Task A_rolling_deploy_changes_nothing_that_has_happened_and_all_nodes_agree()
    {
        await SendAsync("fixed", new Pay(100));
        for (var i = 0; i < 3; i++)
            Assert.StartsWith("ActorFailedException", await SendAsync("fixed", new Withdraw(30, Note: null)));
        await SendAsync("rule", new Pay(100));
        await SendAsync("since", new Pay(7));

        Deploy(0);
        await LeadAsync(0);
        Assert.Equal("done", await SendAsync("rule", new Pay(10)));
        Assert.Equal("done", await SendAsync("since", new AddBonus()));
        Assert.Equal("done", await SendAsync("moved", new Move("Elm Street")));
        await LeadAsync(1);
        Assert.Equal("done", await SendAsync("rule", new Pay(10)));
        Assert.Contains("does not handle AddBonus", await SendAsync("since", new AddBonus()));
        Assert.Equal("done", await SendAsync("moved", new Pay(3)));
        await AssertLedgersAsync();

        Deploy(1);
        Deploy(2);
        await AssertLedgersAsync();
        Assert.Equal("done", await SendAsync("fixed", new Withdraw(30, Note: null)));
        Assert.Equal(70, JsonSerializer.Deserialize<SecondLedgerState>(await AgreedAsync("Ledger/fixed"))!.Balance);
    }

    [Fact]
    public async Task A_state_is_kept_as_it_was_or_its_command_fails_with_the_remedy_and_a_hang_costs_one_actor()
    {
        foreach (var (node, word, shown) in new[] { (0, "B", "B 1 B"), (1, "a", "aB 11 aB"), (2, "b", "aB 21 baB") })
        {
            await LeadAsync(node);
            Assert.Equal(shown, await SendAsync("top", new Put(word)));
        }

        var before = await AgreedAsync("Shelf/top");
        var hang = SendAsync("stuck", new Misplace("hang"));
        Assert.Matches(@"^ActorFailed.*_seen.*\[NotStored\]", await SendAsync("top", new Misplace("actor")));
        Assert.Matches(@"^ActorFailed.*State\.Thing.*JsonDerivedType", await SendAsync("top", new Misplace("derived")));
        Assert.Matches(@"^ActorFailed.*State\.Anything.*JsonElement", await SendAsync("top", new Misplace("object")));
        Assert.False(hang.IsCompleted);
        Assert.Matches("^ActorFailed.*HandlerTimeout", await hang);
        Assert.Equal("x 1 x", await SendAsync("stuck", new Put("x")));

        foreach (var node in Nodes)
        {
            await LeadAsync(node);
            Assert.Equal(before, await AgreedAsync("Shelf/top"));
        }

        Assert.Equal("done", await SendAsync("top", new Misplace("state")));
        Assert.Equal("aB 22 AbaB", await SendAsync("top", new Put("A")));
    }

    private void Deploy(int node)
    {
        _service.Kill(node);
        _service.Restart(node, DeployedService.Release, "2");
    }

    private async Task AssertLedgersAsync()
    {
        (string Name, SecondLedgerState State)[] ledgers =
            [("fixed", new(100)), ("rule", new(119)), ("since", new(12)), ("moved", new(3, "Elm Street"))];
        foreach (var node in Nodes)
        {
            await LeadAsync(node);
            foreach (var (name, state) in ledgers)
                Assert.Equal(state, JsonSerializer.Deserialize<SecondLedgerState>(await AgreedAsync($"Ledger/{name}")));
        }
    }

    /// <summary>Returns an actor's stored state, which the leader and each node's own replica must have byte for byte.</summary>
    private async Task<string> AgreedAsync(string actor)
    {
        var state = await ReadAsync(0, $"{actor}?consistency={ReadConsistency.Linearizable}");
        foreach (var node in Nodes) Assert.Equal(state, await ReadAsync(node, $"{actor}?consistency={ReadConsistency.Follower}"));
        return state;
    }

    private Task LeadAsync(int node) => Eventually.TrueAsync(async () =>
    {
        if ((await ReadAsync(node, "raft/api/status")).Contains("\"role\":\"leader\"", StringComparison.Ordinal)) return true;
        var url = $"{_service.Urls[node]}/raft/api/leadership/transfer";
        using var answer = await _http.PostAsJsonAsync(url, new { To = $"n{node + 1}" }, _patience.Token);
        return false;
    });

    private Task<string> ReadAsync(int node, string path) =>
        AnswerAsync(node, url => _http.GetAsync($"{url}/{path}", _patience.Token));

    /// <summary>Sends through the first node, which gets the second release first.</summary>
    private Task<string> SendAsync<TCommand>(string name, TCommand command)
    {
        var key = $"{Guid.NewGuid()}";
        return AnswerAsync(0, async url =>
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"{url}/{name}/{typeof(TCommand).Name}");
            request.Content = JsonContent.Create(command);
            request.Headers.Add("Idempotency-Key", key);
            return await _http.SendAsync(request, _patience.Token);
        });
    }

    private async Task<string> AnswerAsync(int node, Func<string, Task<HttpResponseMessage>> send)
    {
        using var answer = await ServiceProcesses.AgainAsync([_service.Urls[node]], send, _patience.Token);
        var body = await answer.Content.ReadAsStringAsync(_patience.Token);
        Assert.True(answer.IsSuccessStatusCode, $"{answer.StatusCode} {body}");
        return body;
    }
}
