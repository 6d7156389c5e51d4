namespace Raft.Testing;

/// <summary>Makes system calls of a running process slow or fail, with strace, until it is disposed.</summary>
public sealed class DiskTrouble : IAsyncDisposable
{
    private readonly ChildProcess _strace;

    private DiskTrouble(ChildProcess strace) => _strace = strace;

    /// <summary>Why it is not possible here; null if it is.</summary>
    public static string? WhyNot { get; } =
        Environment.GetEnvironmentVariable("PATH")!.Split(':').Any(folder => File.Exists(Path.Combine(folder, "strace")))
            ? null
            : "no strace";

    /// <summary>Each sync takes 100 ms longer.</summary>
    /// <param name="process">The process id.</param>
    public static Task<DiskTrouble> SlowSyncsAsync(int process) => BeginAsync(process, "fsync,fdatasync", "delay_enter=100000");

    /// <summary>Writing to a file fails.</summary>
    /// <param name="process">The process id.</param>
    /// <param name="file">The path of the file.</param>
    public static Task<DiskTrouble> FailingWritesAsync(int process, string file) =>
        BeginAsync(process, "pwrite64", "error=EIO", "-P", file);

    /// <summary>Reading some files fails.</summary>
    /// <param name="process">The process id.</param>
    /// <param name="files">The paths of the files.</param>
    public static Task<DiskTrouble> FailingReadsAsync(int process, IEnumerable<string> files) =>
        BeginAsync(process, "read,pread64", "error=EIO", [.. files.SelectMany(file => (string[])["-P", file])]);

    /// <summary>Syncing a file fails.</summary>
    /// <param name="process">The process id.</param>
    /// <param name="file">The path of the file.</param>
    public static Task<DiskTrouble> FailingSyncsAsync(int process, string file) =>
        BeginAsync(process, "fsync,fdatasync", "error=EIO", "-P", file);

    /// <summary>Syncing a file does nothing and succeeds.</summary>
    /// <param name="process">The process id.</param>
    /// <param name="file">The path of the file.</param>
    public static Task<DiskTrouble> IgnoredSyncsAsync(int process, string file) =>
        BeginAsync(process, "fsync,fdatasync", "retval=0", "-P", file);

    /// <summary>Ends the trouble; the process continues.</summary>
    public async ValueTask DisposeAsync()
    {
        await _strace.SignalAsync("INT");
        await _strace.DisposeAsync();
    }

    private static async Task<DiskTrouble> BeginAsync(int process, string calls, string effect, params string[] filter)
    {
        string[] args =
        [
            "-f", "-o", "/dev/null", .. filter, "-e", $"trace={calls}", "-e", $"inject={calls}:{effect}", "-p", $"{process}",
        ];
        var strace = new ChildProcess(["strace", .. args]);
        await strace.UntilAsync("attached");
        return new DiskTrouble(strace);
    }
}
