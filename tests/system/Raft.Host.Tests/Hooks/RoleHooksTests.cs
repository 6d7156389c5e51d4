using System.Globalization;
using Raft.Actors.Clients;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Commands.Testing;
using Raft.Host.Hooks;
using Raft.Host.Hosting;
using Xunit;

namespace Raft.Host.Tests.Hooks;

/// <summary>Scripts that real nodes run: each appends a line to one file, such as <c>leader n1 term 3 leader n1</c>.</summary>
public sealed class RoleHooksTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly TempFolder _folder = new();

    private string Log => _folder.File("log");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_node_that_starts_leads_and_stops_says_so_in_order()
    {
        await using (var cluster = await StartAsync(nodes: 1))
        {
            await LinesAsync(lines => lines.Any(l => l.Role == "leader"));
        }

        var lines = await LinesAsync(_ => true);
        Assert.Equal(["follower", "leader", "follower"], lines.Select(l => l.Role));
        Assert.Equal(["", "n1", ""], lines.Select(l => l.Leader));
        Assert.Equal(lines[1].Term, lines[2].Term);
    }

    [Fact]
    [Trait(Lane.Name, Lane.CI)]
    public async Task A_script_and_what_it_started_end_with_a_node_that_is_killed()
    {
        var ports = RaftProcess.FreePorts(2);
        var script = HookScript.Write(_folder, "hook", "sleep 1000 & echo \"pids $$ $! \"; wait; sleep 1000");
        await using var node = await RaftProcess.StartAsync("RAFT_ON_LEADER: pids", ["node"], new()
        {
            ["RAFT_NODE_ID"] = "n1",
            ["RAFT_DATA"] = _folder.File("n1"),
            ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{ports}",
            ["RAFT_HTTP"] = $"127.0.0.1:{ports + 1}",
            ["RAFT_ON_LEADER"] = script,
        });
        var line = node.Output.Split('\n').Single(l => l.Contains("RAFT_ON_LEADER: pids", StringComparison.Ordinal));
        var pids = line[(line.IndexOf("pids", StringComparison.Ordinal) + 5)..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var ended = pids.Select(HookScript.WaitForEndAsync).ToArray();

        await node.KillAsync();

        Assert.Equal(2, ended.Length);
        await Task.WhenAll(ended).WaitAsync(Patience);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task No_two_leaders_run_their_hook_for_one_term_and_a_leader_that_goes_ends_what_it_began()
    {
        await using var cluster = await StartAsync(nodes: 3);
        async Task<Line[]> TransferAsync()
        {
            var leader = await cluster.WaitForLeaderAsync(CancellationToken.None);
            // A leader that was just elected may refuse, so the hooks are counted and not the requests.
            await Record.ExceptionAsync(() => leader.Group.TransferLeadershipAsync(null, Patience));
            return await LinesAsync(_ => true);
        }

        var lines = await Eventually.GetAsync(TransferAsync, lines => lines.Count(l => l.Role == "leader") >= 4);

        var led = lines.Where(l => l.Role == "leader").ToArray();
        Assert.Equal(led.Length, led.Select(l => l.Term).Distinct().Count());
        Assert.All(led, l => Assert.Equal(l.Node, l.Leader));
        foreach (var node in lines.GroupBy(l => l.Node))
        {
            Assert.Equal(node.Select(l => l.Term).Order(), node.Select(l => l.Term));
            var roles = node.Select(l => l.Role).ToArray();
            Assert.DoesNotContain(roles.Zip(roles.Skip(1)), pair => pair is ("leader", "leader"));
        }
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task At_a_transfer_the_follower_script_of_the_old_leader_runs_while_it_still_leads()
    {
        await using var cluster = await StartAsync(nodes: 3);
        var old = await cluster.WaitForLeaderAsync(CancellationToken.None);
        await LinesAsync(lines => lines.Any(l => l.Role == "leader"));

        var done = await old.Group.TransferLeadershipAsync(null, Patience);

        var lines = await LinesAsync(lines => lines.Any(l => l.Role == "leader" && l.Term == done.Term.Value));
        Assert.Contains(
            new Line("follower", done.From.Value, done.Term.Value - 1, Leader: ""),
            lines.SkipWhile(l => l.Role != "leader").TakeWhile(l => l.Term < done.Term.Value));
    }

    [Fact]
    public async Task A_stop_kills_a_slow_script_of_the_leader_and_runs_that_of_the_follower()
    {
        await using (await StartAsync(nodes: 1, "echo $RAFT_ROLE n1 0 x >> $LOG; [ $RAFT_ROLE = follower ] || sleep 1000"))
            await LinesAsync(lines => lines.Any(l => l.Role == "leader"));

        Assert.Equal(["follower", "leader", "follower"], (await LinesAsync(_ => true)).Select(l => l.Role));
    }

    [Fact]
    public async Task A_script_that_fails_is_named_by_the_status()
    {
        await using var cluster = await StartAsync(nodes: 1, "[ $RAFT_ROLE = follower ]");

        var status = await Eventually.GetAsync(
            () => cluster.Nodes[0].Group.GetStatusAsync(Patience), seen => seen.LeaderWorkAlarm is not null);

        Assert.Equal("RAFT_ON_LEADER exited with code 1.", status.LeaderWorkAlarm);
    }

    [Theory, Trait(Lane.Name, Lane.Soak)]
    [InlineData("HUP")]
    [InlineData("QUIT")]
    public async Task Each_signal_that_asks_a_leader_to_end_runs_its_follower_script(string signal)
    {
        var ports = RaftProcess.FreePorts(2);
        var script = HookScript.Write(_folder, "hook", $"echo $RAFT_ROLE >> {Log}; echo done");
        await using var node = await RaftProcess.StartAsync("RAFT_ON_LEADER: done", ["node"], new()
        {
            ["RAFT_NODE_ID"] = "n1",
            ["RAFT_DATA"] = _folder.File("n1"),
            ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{ports}",
            ["RAFT_HTTP"] = $"127.0.0.1:{ports + 1}",
            ["SCRIPT_LEADER_PATH"] = script,
            ["SCRIPT_FOLLOWER_PATH"] = script,
        }, launcher: ["env", $"--default-signal={signal}"]);

        Assert.Equal(0, await node.SignalAsync(signal));

        Assert.Equal(["leader", "follower"], (await File.ReadAllLinesAsync(Log)).TakeLast(2));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_leader_that_can_not_write_its_output_stops_in_order()
    {
        var ports = RaftProcess.FreePorts(2);
        var script = HookScript.Write(_folder, "hook", $"echo $RAFT_ROLE >> {Log}; [ $RAFT_ROLE = follower ] || kill $NODE_PID");
        var (exitCode, errors) = await RaftProcess.RunAsync(["node"], new()
        {
            ["RAFT_NODE_ID"] = "n1",
            ["RAFT_DATA"] = _folder.File("n1"),
            ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{ports}",
            ["RAFT_HTTP"] = $"127.0.0.1:{ports + 1}",
            ["RAFT_ON_LEADER"] = script,
            ["RAFT_ON_FOLLOWER"] = script,
        }, launcher: ["sh", "-c", "NODE_PID=$$ exec \"$@\" >/dev/full", "sh"]);

        Assert.Equal((0, ""), (exitCode, errors.Trim()));
        Assert.Equal(["leader", "follower"], (await File.ReadAllLinesAsync(Log)).TakeLast(2));
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_stop_waits_for_a_follower_script_for_as_long_as_the_timeout_allows()
    {
        var ports = RaftProcess.FreePorts(2);
        var lead = HookScript.Write(_folder, "lead", $"touch {Log}; echo done");
        var follow = HookScript.Write(_folder, "follow", $"[ -f {Log} ] || exit 0; sleep 11; echo ended >> {Log}");
        await using var node = await RaftProcess.StartAsync("RAFT_ON_LEADER: done", ["node"], new()
        {
            ["RAFT_NODE_ID"] = "n1",
            ["RAFT_DATA"] = _folder.File("n1"),
            ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{ports}",
            ["RAFT_HTTP"] = $"127.0.0.1:{ports + 1}",
            ["RAFT_ON_LEADER"] = lead,
            ["RAFT_ON_FOLLOWER"] = follow,
            ["RAFT_LEADER_WORK_TIMEOUT"] = "1min",
        });

        Assert.Equal(0, await node.SignalAsync("TERM"));

        Assert.Equal(["ended"], await File.ReadAllLinesAsync(Log));
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_script_that_hangs_delays_neither_an_election_nor_a_write_and_ends_with_the_node()
    {
        int script;
        await using (var cluster = await StartAsync(nodes: 1, "echo hangs $$ 0 x >> $LOG; sleep 1000"))
        {
            var store = new KeyValueClient(cluster.Nodes[0].Client);
            var write = await store.PutAsync("colour", "red"u8.ToArray(), WriteCondition.None);
            Assert.Equal(WriteOutcome.Done, write.Outcome);
            script = int.Parse(Assert.Single(await LinesAsync(lines => lines.Length > 0)).Node, CultureInfo.InvariantCulture);
        }

        Assert.True(HookScript.HasEnded($"{script}"));
    }

    private async Task<LocalCluster> StartAsync(
        int nodes, string body = "echo \"$RAFT_ROLE $RAFT_NODE_ID $RAFT_TERM $RAFT_LEADER_ID\" >> $LOG")
    {
        var script = HookScript.Write(_folder, "hook", $"LOG={Log}\n{body}");
        var hooks = new RoleHookOptions { OnLeader = script, OnFollower = script };
        var cluster = await LocalCluster.StartAsync(
            [.. Enumerable.Range(1, nodes).Select(i => BenchNode.Options(_folder.Path, i) with { Hooks = hooks })]);
        await cluster.WaitForLeaderAsync(CancellationToken.None);
        return cluster;
    }

    private async Task<Line[]> LinesAsync(Predicate<Line[]> isComplete)
    {
        using var timeout = new CancellationTokenSource(Patience);
        while (true)
        {
            Line[] lines = File.Exists(Log) ? [.. (await File.ReadAllLinesAsync(Log, timeout.Token)).Select(Read)] : [];
            if (isComplete(lines)) return lines;
            await Task.Delay(10, timeout.Token);
        }
    }

    private static Line Read(string text) =>
        text.Split(' ') is [var role, var node, var term, var leader]
            ? new Line(role, node, long.Parse(term, CultureInfo.InvariantCulture), leader)
            : throw new FormatException(text);

    private sealed record Line(string Role, string Node, long Term, string Leader);
}
