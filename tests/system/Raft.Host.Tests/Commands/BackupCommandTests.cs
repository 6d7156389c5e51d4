using System.IO.Pipelines;
using System.IO.Pipes;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Commands.Operating;
using Raft.Host.Hosting;
using Raft.Host.Rendering;
using Raft.Host.Tests.Http;
using Raft.Programs.Configuration;
using Xunit;

namespace Raft.Host.Tests.Commands;

/// <summary>The file of <c>raft backup</c>, and the folders into which <c>raft restore</c> writes it.</summary>
public sealed class BackupCommandTests(SharedNode shared) : IClassFixture<SharedNode>, IDisposable
{
    private readonly TempFolder _data = new();

    private string Backup => _data.File("backup");

    public void Dispose() => _data.Dispose();

    [Fact]
    public async Task Only_its_owner_can_read_a_backup()
    {
        var run = await CommandLine.DoAsync(shared.Node, "backup", Backup);

        Assert.Matches(@"\A(.+: \d+ s\r?\n)*\z", run.Error);
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Backup));
    }

    [Fact]
    public async Task A_backup_leaves_the_unfinished_file_of_an_overlapping_one_alone()
    {
        var other = $"{Backup}.part";
        await File.WriteAllTextAsync(other, "half");

        await CommandLine.DoAsync(shared.Node, "backup", Backup);

        Assert.Equal([Backup, other], Directory.GetFiles(_data.Path).Order(StringComparer.Ordinal));
        Assert.Equal("half", await File.ReadAllTextAsync(other));
    }

    [Fact]
    public async Task A_backup_can_have_the_longest_name_that_a_file_system_allows()
    {
        var file = _data.File(new string('b', 255));

        await CommandLine.DoAsync(shared.Node, "backup", file);

        Assert.Equal([file], Directory.GetFiles(_data.Path));
    }

    [Fact]
    public async Task A_long_step_says_what_it_does_and_how_far_it_is()
    {
        var pipe = new Pipe();
        await using var error = new StreamWriter(pipe.Writer.AsStream()) { AutoFlush = true };
        using var said = new StreamReader(pipe.Reader.AsStream());
        using var file = new MemoryStream(new byte[9]) { Position = 4 };

        var line = await new Progress(error) { Interval = TimeSpan.FromMilliseconds(20) }
            .GetAsync("Reading", said.ReadLineAsync, file);

        Assert.Matches(@"^Reading: \d+ s, 4 of 9 bytes$", line);
    }

    [Fact]
    public async Task A_download_ends_when_its_connection_is_silent()
    {
        var silent = new Pipe().Reader.AsStream();

        var failure = await Assert.ThrowsAsync<IOException>(
            () => BackupCommand.CopyAsync(silent, Stream.Null, TimeSpan.FromMilliseconds(1), _ => { }, CancellationToken.None));

        Assert.Contains("has sent nothing", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_fills_the_folder_that_a_link_names_and_leaves_what_the_file_system_keeps_there()
    {
        await CommandLine.DoAsync(shared.Node, "backup", Backup);
        var volume = Directory.CreateDirectory(_data.File("volume"));
        volume.CreateSubdirectory("lost+found");
        var link = Directory.CreateSymbolicLink(_data.File("link"), volume.FullName);

        await CommandLine.ExpectAsync(ExitCode.Done, ["restore", Backup, "--data", link.FullName, "--members", "n1"]);

        Assert.Equal(volume.FullName, new DirectoryInfo(link.FullName).LinkTarget);
        Assert.Equal(["lost+found"], volume.EnumerateDirectories().Select(folder => folder.Name));
        Assert.Equal("n1\n", await File.ReadAllTextAsync(Path.Combine(volume.FullName, "node-id")));
        Assert.Equal(3, Directory.GetFileSystemEntries(Path.GetDirectoryName(Backup)!).Length);
    }

    [Fact]
    public async Task A_backup_is_restored_from_a_pipe_and_no_copy_of_it_stays()
    {
        if (!OperatingSystem.IsLinux()) return;
        await CommandLine.DoAsync(shared.Node, "backup", Backup);
        var pipe = new AnonymousPipeServerStream(PipeDirection.Out);
        using var end = pipe.ClientSafePipeHandle;
        var path = $"/dev/fd/{pipe.GetClientHandleAsString()}";
        await using (pipe) await pipe.WriteAsync(await File.ReadAllBytesAsync(Backup));

        await CommandLine.ExpectAsync(ExitCode.Done, ["restore", path, "--data", _data.File("n1"), "--members", "n1"]);

        Assert.False(File.Exists(Path.Combine(_data.File("n1"), "backup")));
    }

    [Fact]
    public void A_restore_does_not_claim_that_journals_exist_in_another_database()
    {
        using var said = new StringWriter();
        NodeId[] others = [new("n2")];

        RecoverText.WriteDone(
            said, new("n1"), new(new("c"), others), Statuses.Leader("n1"), elsewhere: others, setAside: "UPDATE");

        Assert.Contains("If all nodes use this database, no journal is left to rename.", $"{said}", StringComparison.Ordinal);
        Assert.Contains("Only if n2 will use another database", $"{said}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_node_starts_on_a_restore_that_was_cut_off()
    {
        Directory.CreateDirectory(Path.Combine(_data.File("n1"), "restore.unfinished"));

        var refused = Assert.Throws<StartupException>(() => DataFolder.Open(_data.File("n1"), new NodeId("n1")));

        Assert.Contains("raft restore", refused.Message, StringComparison.Ordinal);
        await CommandLine.DoAsync(shared.Node, "backup", Backup);
        await CommandLine.ExpectAsync(ExitCode.Done, ["restore", Backup, "--data", _data.File("n1"), "--members", "n1"]);
    }
}
