using System.Diagnostics;
using Raft.Actors.Clients;
using Raft.Host.Client;
using Raft.Host.Tests.Hooks;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Coordination;

/// <summary><c>raft lock</c> as a real process in a pseudo-terminal, which <c>script</c> provides.</summary>
[Trait(Lane.Name, Lane.CI)]
public sealed class LockTerminalTests(SharedNode shared) : IClassFixture<SharedNode>, IDisposable
{
    /// <summary>Leaves an orphan without variables in another process group, notes its id and that of raft, and waits.</summary>
    private const string WithOrphan =
        """(env -i timeout 600 sh -c 'echo $$ $1 >"$0"; exec sleep 600' "$NOTE" $PPID &); sleep 600""";

    private readonly KeyValueClient _store = new(shared.Node.Client);
    private readonly TempFolder _folder = new();
    private Process? _terminal;

    public void Dispose()
    {
        _terminal?.Kill(entireProcessTree: true);
        _terminal?.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_command_reads_from_the_terminal_and_so_does_the_rest_of_its_pipeline()
    {
        Start(
            "prompt",
            """read -r word </dev/tty; echo "$word"; until [ -e "$NOTE" ]; do sleep 0.02; done""",
            """| { read -r first; read -r second </dev/tty; echo "$first $second" >"$NOTE"; }""");

        await TypeAsync("one\ntwo\n");

        Assert.Equal("one two", await NoteAsync("note"));
    }

    [Fact]
    public async Task Ctrl_C_reaches_the_command_which_keeps_the_lock_until_it_has_ended()
    {
        Start("interrupted", """
            trap 'echo told >"$NOTE.told"' INT; echo ready >"$NOTE"
            until [ -e "$NOTE.go" ]; do sleep 0.02; done; exit 7
            """);
        await NoteAsync("note");

        await TypeAsync("\u0003");

        await NoteAsync("note.told");
        Assert.NotNull(await _store.Locks.GetHolderAsync("interrupted"));
        await File.WriteAllTextAsync(_folder.File("note.go"), "");
        Assert.Equal("7", await NoteAsync("note.exit"));
    }

    [Fact]
    public async Task The_loss_of_the_lock_ends_the_orphans_of_the_command_and_spares_its_caller()
    {
        Start("revoked", WithOrphan);
        var orphan = (await NoteAsync("note")).Split(' ')[0];

        await _store.Leases.RevokeAsync((await _store.Locks.GetHolderAsync("revoked"))!.Lease);

        Assert.Equal($"{ExitCode.LockLost}", await NoteAsync("note.exit"));
        await Eventually.TrueAsync(() => HookScript.HasEnded(orphan));
    }

    [Fact]
    public async Task The_death_of_raft_ends_the_orphans_of_the_command_and_spares_its_caller()
    {
        Start("killed", WithOrphan);
        var ids = (await NoteAsync("note")).Split(' ');

        using (var raft = Process.GetProcessById(int.Parse(ids[1], provider: null))) raft.Kill();

        await Eventually.TrueAsync(() => HookScript.HasEnded(ids[0]));
        Assert.Equal("137", await NoteAsync("note.exit"));
    }

    /// <summary>The caller stays, because its end would hang up on what is left.</summary>
    private void Start(string name, string script, string pipeline = "")
    {
        var line = $"""
            trap : INT; dotnet "$PROGRAM" lock {name} --ttl 1h --node {shared.Node.Url} -- sh -c "$CODE" {pipeline}
            echo $? >"$NOTE.exit"; sleep 600
            """;

        // Tests in a background job inherit an ignored SIGINT, which no shell can trap.
        _terminal = Process.Start(new ProcessStartInfo("env", ["--default-signal=INT", "script", "-qec", line, "/dev/null"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment =
            {
                ["SHELL"] = "/bin/sh",
                ["PROGRAM"] = Path.Combine(AppContext.BaseDirectory, "raft.dll"),
                ["CODE"] = script,
                ["NOTE"] = _folder.File("note"),
            },
        });
    }

    private Task TypeAsync(string keys) => _terminal!.StandardInput.WriteAsync(keys);

    private async Task<string> NoteAsync(string name) => (await Eventually.GetAsync(
        async () => File.Exists(_folder.File(name)) ? await File.ReadAllTextAsync(_folder.File(name)) : "",
        text => text.EndsWith('\n'))).TrimEnd();
}
