using System.Diagnostics;
using Raft.Actors.Clients;
using Raft.Host.Client;
using Raft.Host.Locking;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Hooks;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Coordination;

/// <summary><c>raft lock</c>, <c>raft elect</c> and <c>raft locks</c>, with real commands.</summary>
public sealed class LockCommandTests(SharedNode shared) : IClassFixture<SharedNode>, IDisposable
{
    /// <summary>Leaves an orphan in another process group, as timeout does, notes its id, and waits.</summary>
    private const string WithOrphan = """(timeout 600 sh -c 'echo $$ >"$0"; exec sleep 600' "$0" &); sleep 600""";

    private readonly TestNode _node = shared.Node;
    private readonly KeyValueClient _store = new(shared.Node.Client);
    private readonly TempFolder _folder = new();

    private string Note => _folder.File("note");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_command_gets_its_arguments_and_the_lock_which_is_released_with_its_exit_code()
    {
        const string Script = """
            echo "$RAFT_LOCK_NAME $RAFT_LOCK_KEY $RAFT_LOCK_LEASE $RAFT_LOCK_FENCING_TOKEN $*" >"$0"
            until [ -e "$0.go" ]; do sleep 0.02; done; exit 42
            """;
        await using var run = Lock("env", Script, "--help", "$x;", "--ttl");

        var noted = await NoteAsync();
        var holder = (await _store.Locks.GetHolderAsync("env"))!;
        await File.WriteAllTextAsync($"{Note}.go", "");

        Assert.Equal($"env {holder.Key} {holder.Lease} {holder.FencingToken} --help $x; --ttl", noted);
        Assert.Equal((42, ""), (await run.ExitCodeAsync(), run.Output));
        Assert.Null(await _store.Leases.GetAsync(holder.Lease));
    }

    [Fact]
    public async Task The_children_of_a_command_that_ends_by_itself_finish_their_output()
    {
        await using var run = Lock(
            "filter", """echo out | timeout 60 sh -c 'until [ -e "$0.go" ]; do sleep 0.02; done; cat >"$0"' "$0" & exit 3""");
        Assert.Equal(3, await run.ExitCodeAsync());

        await File.WriteAllTextAsync($"{Note}.go", "");

        Assert.Equal("out", await NoteAsync());
    }

    [Theory]
    [InlineData("kill -KILL $$")]
    [InlineData("wait")]
    public async Task The_children_of_a_command_that_is_killed_or_stopped_end_with_it(string end)
    {
        await using var run = Lock("workers", $"""trap 'exit 0' TERM; timeout 600 sleep 600 & echo $! >"$0"; {end}""");
        var worker = await NoteAsync();

        await (end == "wait" ? run.StopAsync() : run.ExitCodeAsync());

        await Eventually.TrueAsync(() => HookScript.HasEnded(worker));
    }

    [Fact]
    public async Task A_command_gets_its_arguments_unchanged()
    {
        await using var run = Lock("words", """printf '%s|' "$@" >"$0" """, "ü😀\\c\n'", "", "--", "--a=b");

        Assert.Equal(0, await run.ExitCodeAsync());
        Assert.Equal("ü😀\\c\n'||--|--a=b|", await File.ReadAllTextAsync(Note));
    }

    [Theory]
    [InlineData("kv put caf? v")]
    [InlineData("kv put k -- caf?")]
    [InlineData("lock caf? -- true")]
    [InlineData("lock job --value=caf? -- true")]
    [InlineData("lock job -- echo caf?")]
    [InlineData("backup caf?")]
    public async Task Arguments_that_are_not_UTF8_are_refused(string line)
    {
        await using var run = new RunningCommand(_node, line.Replace('?', '\uFFFD').Split(' '));

        Assert.Equal(ExitCode.BadUsage, await run.ExitCodeAsync());
        Assert.StartsWith("'caf\uFFFD' is not valid UTF-8", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_transaction_with_half_a_character_of_UTF16_is_refused()
    {
        var run = await CommandLine.RunAsync(_node, [0xff, 0xfe, 0x00, 0xd8], "kv", "txn");

        Assert.Contains("not in the encoding", run.EndedWith(ExitCode.Failed).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_broken_pipe_ends_a_command_as_it_does_in_a_shell()
    {
        await using var run = Lock("pipe", "kill -PIPE $$");

        Assert.Equal(128 + 13, await run.ExitCodeAsync());
    }

    [Fact]
    public async Task A_signal_goes_to_the_command_which_keeps_the_lock_until_it_has_ended()
    {
        const string Script = """
            exec 2>/dev/null; trap 'echo told >"$0.told"' TERM; echo ready >"$0"
            until [ -e "$0.go" ]; do sleep 0.02; done; exit 7
            """;
        await using var run = Lock("signal", Script);
        await NoteAsync();

        var stopped = run.StopAsync();
        await Eventually.TrueAsync(() => File.Exists($"{Note}.told"));

        Assert.NotNull(await _store.Locks.GetHolderAsync("signal"));
        await File.WriteAllTextAsync($"{Note}.go", "");
        Assert.Equal(7, await stopped);
    }

    [Fact]
    public async Task A_command_whose_lease_is_revoked_is_killed_with_its_orphans()
    {
        await using var run = Lock("revoked", WithOrphan);
        var orphan = await NoteAsync();

        await _store.Leases.RevokeAsync((await _store.Locks.GetHolderAsync("revoked"))!.Lease);

        Assert.Equal(ExitCode.LockLost, await run.ExitCodeAsync());
        Assert.Contains("was lost and the command was ended", run.Output, StringComparison.Ordinal);
        await Eventually.TrueAsync(() => HookScript.HasEnded(orphan));
    }

    [Theory]
    [InlineData("ends")]
    [InlineData("is suspended")]
    [InlineData("ends before it has named the command")]
    [InlineData("is suspended before it has named the command")]
    public async Task The_guard_kills_a_command_with_its_orphans_when_raft(string fate)
    {
        var start = Posix.InOwnSession("sh", ["-c", WithOrphan, Note]);
        start.Environment["MARK"] = Note;
        await using var guard = CommandGuard.Start($"MARK={Note}")!;
        using var command = Process.Start(start)!;
        var orphan = await NoteAsync();

        var named = fate is "ends" or "is suspended" ? command : null;
        guard.Extend(() => TimeSpan.FromHours(1), named);

        if (fate.StartsWith("is suspended", StringComparison.Ordinal)) guard.Extend(() => TimeSpan.Zero, named);
        else guard.Close();

        await Eventually.TrueAsync(() => command.HasExited && HookScript.HasEnded(orphan));
    }

    [Fact]
    public async Task Contenders_are_listed_and_observed_and_lead_in_turn()
    {
        await using var observer = new RunningCommand(_node, "elect", "vote", "--observe");
        await observer.LinesAsync(1);
        await using var first = new RunningCommand(_node, "elect", "vote", "one\u001b", "--ttl", "1h");
        var held = (await observer.LinesAsync(2))[1];
        await using var second = new RunningCommand(_node, "lock", "vote", "--value", "two", "--ttl", "1h");
        await Eventually.TrueAsync(async () => (await _store.Locks.GetContendersAsync("vote")).Contenders.Count == 2);

        Assert.StartsWith("vote is held by one\\u001b: fencing token ", held, StringComparison.Ordinal);
        Assert.Equal([held], await first.LinesAsync(1));
        Assert.Matches(@"\nholds .* one\\u001b\nwaits .* two\n\z", (await CommandLine.DoAsync(_node, "locks", "vote")).Output);
        Assert.Matches(@"\nvote +1 .* one\\u001b\n", (await CommandLine.DoAsync(_node, "locks", "--prefix", "vo")).Output);
        Assert.Equal(ExitCode.Interrupted, await first.StopAsync());
        Assert.Equal([(await observer.LinesAsync(3))[2]], await second.LinesAsync(1));
        await _store.DeletePrefixAsync("vote/");
        Assert.Equal(ExitCode.LockLost, await second.ExitCodeAsync());
        Assert.Equal("vote is free", (await observer.LinesAsync(4))[3]);
    }

    [Theory]
    [InlineData(ExitCode.LockHeld, "--no-wait -- touch")]
    [InlineData(ExitCode.LockHeld, "--timeout 50ms -- touch")]
    [InlineData(ExitCode.NoSuchProgram, "-- no-such-program")]
    public async Task A_command_that_can_t_have_the_lock_or_does_not_exist_leaves_the_queue(int exitCode, string words)
    {
        await using var held = await _store.Coordinator.AcquireAsync("taken", new() { TimeToLive = TimeSpan.FromHours(1) });

        await using var run = new RunningCommand(_node, ["lock", "taken", "--ttl", "1h", .. words.Split(' '), Note]);

        Assert.Equal(exitCode, await run.ExitCodeAsync());
        Assert.False(File.Exists(Note));
        Assert.Single((await _store.Locks.GetContendersAsync("taken")).Contenders);
    }

    private RunningCommand Lock(string name, string script, params string[] arguments) =>
        new(_node, ["lock", name, "--ttl", "1h", "--", "sh", "-c", script, Note, .. arguments]);

    private async Task<string> NoteAsync() => (await Eventually.GetAsync(
        async () => File.Exists(Note) ? await File.ReadAllTextAsync(Note) : "", text => text.EndsWith('\n'))).TrimEnd();
}
