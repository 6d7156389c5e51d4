using System.Globalization;
using System.Text.Json;
using Raft.Client;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Processes;
using Xunit;

namespace Raft.Host.Tests.Coordination;

/// <summary>Real nodes and processes of <c>raft lock</c>, whose commands append their fencing tokens to one file.</summary>
[Trait(Lane.Name, Lane.Soak)]
[Collection(nameof(ProcessTests))]
public sealed class LockHandOverTests : IAsyncLifetime, IDisposable
{
    /// <summary>A child does the work, and ignores SIGTERM.</summary>
    private const string Work = """
        (trap '' TERM; while echo "$RAFT_LOCK_FENCING_TOKEN" >>"$0"; do sleep 0.05; done) & trap 'exit 33' HUP; wait
        """;

    private readonly TempFolder _data = new();
    private readonly List<RaftProcess> _contenders = [];

    private string Log => _data.File("tokens");

    private long[] Tokens => [.. File.ReadAllLines(Log).Select(line => long.Parse(line, CultureInfo.InvariantCulture))];

    public Task InitializeAsync() => File.WriteAllTextAsync(Log, "");

    public async Task DisposeAsync()
    {
        foreach (var contender in _contenders) await contender.DisposeAsync();
    }

    public void Dispose() => _data.Dispose();

    [Fact]
    public async Task A_lock_outlasts_its_leader_and_is_handed_over_without_overlap_whatever_ends_its_holder()
    {
        await using var cluster = await NodeCluster.StartAsync(ProcessRunner.Instance, _data);
        using var store = new RaftKeyValueClient($"Endpoints={string.Join(',', cluster.Urls)};Timeout=30");
        var leader = await LeaderAsync(cluster);
        var tokens = await ContendAsync(store, string.Join(',', cluster.Urls.OrderBy(url => url != cluster.Url(leader))), 4);

        // A frozen leader accepts connections and answers nothing, like one that is cut off.
        await cluster.ProcessOf(leader).SendAsync("STOP");
        await OutlastAsync(store, tokens[0]);
        await cluster.ProcessOf(leader).SendAsync("CONT");
        var killed = await LeaderAsync(cluster);
        await cluster.KillAsync(killed);
        await OutlastAsync(store, tokens[0]);

        await _contenders[0].KillAsync();
        await Eventually.TrueAsync(() => Tokens.Contains(tokens[1]));

        await _contenders[1].SendAsync("STOP");
        await Eventually.TrueAsync(() => Tokens.Contains(tokens[2]));
        Assert.Equal(ExitCode.LockLost, await _contenders[1].SignalAsync("CONT"));

        Assert.Equal(33, await _contenders[2].SignalAsync("HUP"));
        await Eventually.TrueAsync(() => Tokens.Contains(tokens[3]));

        await cluster.KillAsync((killed + 1) % 3);
        await _contenders[3].WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Contains("was lost and the command was ended", _contenders[3].Output, StringComparison.Ordinal);
        Assert.Equal(Tokens.Order(), Tokens);
    }

    /// <summary>Starts contenders one after the other.</summary>
    /// <returns>Their fencing tokens.</returns>
    private async Task<long[]> ContendAsync(RaftKeyValueClient store, string nodes, int count)
    {
        while (_contenders.Count < count)
        {
            _contenders.Add(RaftProcess.Launch(["lock", "job", "--ttl", "10s", "--node", nodes, "--", "sh", "-c", Work, Log]));
            await Eventually.TrueAsync(
                async () => (await store.Locks.GetContendersAsync("job")).Contenders.Count == _contenders.Count);
        }

        return [.. (await store.Locks.GetContendersAsync("job")).Contenders.Select(contender => contender.FencingToken)];
    }

    /// <summary>Waits until a lease that nobody renews has expired, and requires that the holder is still at work.</summary>
    private async Task OutlastAsync(RaftKeyValueClient store, long token)
    {
        var lease = await store.Leases.GrantAsync(TimeSpan.FromSeconds(10));
        await Eventually.TrueAsync(async () => await store.Leases.GetAsync(lease) is null);
        var lines = Tokens.Length;
        await Eventually.TrueAsync(() => Tokens.Length > lines);
        Assert.Equal([token], Tokens.Distinct());
    }

    private static async Task<int> LeaderAsync(NodeCluster cluster)
    {
        var turn = 0;
        await Eventually.TrueAsync(async () =>
        {
            var url = cluster.Url(++turn % 3);
            await CommandLine.WhenServedAsync("kv", "get", "first", "--node", url);
            var status = JsonElement.Parse(await CommandLine.WhenServedAsync("status", "--json", "--node", url));
            return status.GetProperty("role").GetString() == "leader";
        });
        return turn % 3;
    }
}
