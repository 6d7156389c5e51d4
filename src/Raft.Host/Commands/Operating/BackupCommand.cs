using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Backups;
using Raft.Actors.Formatting;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft backup</c>: writes the state of a running cluster to a file and verifies it.</summary>
internal static class BackupCommand
{
    private const int BufferBytes = 1024 * 1024;

    /// <summary>How long the connection may be silent; a node gives a backup up after half of that.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromMinutes(1);

    /// <summary>Creates the command.</summary>
    public static ClientCommand Create()
    {
        var file = new Argument<string>("FILE") { Description = "The file to write. It must not exist." };
        var stale = new Option<bool>("--stale")
        {
            Description = "Take the node's state even if no leader confirms it. The backup may lack acknowledged writes.",
        };
        var command = new ClientCommand(
            "backup",
            "Write the state of the cluster to a file while it is running. raft restore starts a new cluster from it.",
            "the file, its size and the last log index that it contains")
        {
            file,
            stale,
        };
        return command.WithGroupOption("all").Does((call, cancellationToken) =>
            RunAsync(call, call.Parsed.GetRequiredValue(file), call.Parsed.GetValue(stale), cancellationToken));
    }

    /// <summary>Copies a download.</summary>
    /// <param name="body">The download.</param>
    /// <param name="file">Receives it.</param>
    /// <param name="silence">How long the next bytes may take.</param>
    /// <param name="onCopied">Receives the number of bytes of each part.</param>
    /// <param name="cancellationToken">Stops copying.</param>
    /// <exception cref="IOException">The connection broke or is silent, or the file can't be written.</exception>
    public static async Task CopyAsync(
        Stream body, Stream file, TimeSpan silence, Action<int> onCopied, CancellationToken cancellationToken)
    {
        var buffer = new byte[BufferBytes];
        try
        {
            while (await body.ReadAsync(buffer, cancellationToken).AsTask().WaitAsync(silence, cancellationToken)
                .ConfigureAwait(false) is > 0 and var read)
            {
                await file.WriteAsync(buffer.AsMemory(0, read), cancellationToken).ConfigureAwait(false);
                onCopied(read);
            }
        }
        catch (TimeoutException e)
        {
            throw new IOException($"the node has sent nothing for {silence.TotalSeconds} s.", e);
        }
    }

    private static async Task RunAsync(ClientCall call, string path, bool isStale, CancellationToken cancellationToken)
    {
        if (File.Exists(path)) throw new CommandFailedException($"{path} already exists. Name a new file.", ExitCode.BadUsage);
        var service = await ServiceGroups.FindAsync(call.Api, cancellationToken).ConfigureAwait(false);

        // Under a shared name, this run could publish what an overlapping one has half written.
        // The backup's own name may be too long for a suffix.
        var part = Path.Join(Path.GetDirectoryName(path), $"raft.backup.{Path.GetRandomFileName()}.part");
        try
        {
            await WriteAsync(call, part, isStale, cancellationToken).ConfigureAwait(false);
            var (index, bytes, groups, lacked) = await new Progress(call.Error)
                .GetAsync("Reading the backup back", () => VerifyAsync(part, cancellationToken)).ConfigureAwait(false);
            FileSync.Move(part, path, overwrite: false);
            var leftOut = lacked.Count == 0 ? null : lacked.Select(group => group.Value);
            var text = JsonSerializer.Serialize(new { file = path, index, bytes, groups, leftOut }, NodeApi.Json);
            var what = groups is null ? $"the state up to index {Readable.Number(index)}"
                : leftOut is null ? $"all groups ({groups.Length})"
                : $"{groups.Length} of {groups.Length + lacked.Count} groups";
            if (LeftOutGroups.WarningOf(lacked) is { } lack) Terminal.WriteLine(call.Error, lack, Tone.Warning);
            ServiceGroups.WarnIfPartial(call, service);
            await call.PrintAsync(index, text, (output, _) => Terminal.WriteLine(
                output, $"{path} holds {what}, {Readable.Number(bytes)} bytes. It was read back.", Tone.Good))
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or HttpRequestException)
        {
            throw new CommandFailedException($"no backup was written: {e.Message}");
        }
        finally
        {
            if (File.Exists(part)) File.Delete(part);
        }
    }

    private static async Task WriteAsync(ClientCall call, string path, bool isStale, CancellationToken cancellationToken)
    {
        var route = isStale ? "/api/backup?stale=true" : "/api/backup";
        using var answer = await new Progress(call.Error)
            .GetAsync("Waiting for the snapshot", () => call.Api.OpenAsync(route, cancellationToken, SnapshotWait.Limit))
            .ConfigureAwait(false);

        if (NodeApi.HeaderOf(answer, ApiNames.ConsistencyHeader) is null or ConsistencyName.Stale)
            await call.Error.WriteLineAsync(
                "No leader has confirmed this backup, so it may lack acknowledged writes.", CancellationToken.None)
                .ConfigureAwait(false);
        var body = await answer.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        await using var file = PrivateFiles.Create(path);
        var progress = new Download(call, answer.Content.Headers.ContentLength ?? 0);
        await CopyAsync(body, file, Silence, progress.Add, cancellationToken).ConfigureAwait(false);
        FileSync.Flush(file.SafeFileHandle, path);
    }

    /// <returns>For the backup of a service, its groups and the index of the first one.</returns>
    private static async Task<(long Index, long Bytes, string[]? Groups, IReadOnlyList<GroupId> LeftOut)> VerifyAsync(
        string path, CancellationToken cancellationToken)
    {
        await using var file = File.OpenRead(path);
        if (BackupFormat.IsOfService(file))
        {
            var all = await RaftServiceBackup.ReadAsync(file, only: null, keys: null, cancellationToken).ConfigureAwait(false);
            string[] groups = [.. all.Select(group => group.Journal.Group.Value)];
            return (all[0].Header.Last.Index.Value, file.Length, groups, all[0].LeftOut);
        }

        var index = await RaftBackup.VerifyAsync(file, cancellationToken).ConfigureAwait(false);
        return (index.Value, file.Length, null, []);
    }

    /// <summary>Prints how far a long download is, on standard error, so that it can be piped.</summary>
    private sealed class Download(ClientCall call, long total)
    {
        private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

        private long _printedAt = Stopwatch.GetTimestamp();
        private long _done;

        public void Add(int bytes)
        {
            _done += bytes;
            if (Stopwatch.GetElapsedTime(_printedAt) < Interval) return;
            _printedAt = Stopwatch.GetTimestamp();
            call.Error.WriteLine($"{Readable.Number(_done)} of {Readable.Number(total)} bytes");
        }
    }
}
