using System.Globalization;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Archives.Writing;

/// <summary>
/// Keeps in a node's folder where its service's backups are, so that an alarm outlasts the loss of their setting or their mount.
/// </summary>
/// <param name="folder">That folder; null if the journal has none, so that it remembers only while the process runs.</param>
internal sealed class BackupMemory(string? folder)
{
    private const string FileName = "last-backups";
    private const string IdleFileName = "last-unchanged";

    private readonly Lock _lock = new();

    /// <summary>Null if the node knows of no backups.</summary>
    public (string Address, HistoryName History)? Last { get; private set; } =
        PathIn(folder) is { } path && File.Exists(path) ? Parse(File.ReadAllText(path)) : null;

    /// <exception cref="IOException">The disk has failed.</exception>
    public void Keep(string address, HistoryName history)
    {
        var text = string.Create(CultureInfo.InvariantCulture, $"{history.Number} {history.Began} {address}\n");
        lock (_lock)
        {
            if (Last == (address, history)) return;
            if (PathIn(folder) is { } path) FileSync.Replace(path, text);
            Last = (address, history);
        }
    }

    /// <summary>
    /// The last news before the process ended; null if there is none. An idle service stores a point only each hour, so nothing
    /// else would show after a crash that the clock has gone back.
    /// </summary>
    public GetCommitPosition? FormerNews { get; } =
        folder is not null && Path.Combine(folder, IdleFileName) is var path && File.Exists(path)
        && Parse(File.ReadAllText(path)) is var (text, history)
        && DateTimeOffset.TryParseExact(text, "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out var date)
            ? new GetCommitPosition { History = history, UnchangedAt = date }
            : null;

    /// <exception cref="IOException">The disk has failed.</exception>
    public void KeepUnchanged(HistoryName history, DateTimeOffset date)
    {
        if (folder is null) return;
        var text = string.Create(CultureInfo.InvariantCulture, $"{history.Number} {history.Began} {date:O}\n");
        lock (_lock) FileSync.Replace(Path.Combine(folder, IdleFileName), text);
    }

    public void Forget()
    {
        if (Last is not null && PathIn(folder) is { } path) File.Delete(path);
        Last = null;
    }

    private static string? PathIn(string? folder) => folder is null ? null : Path.Combine(folder, FileName);

    private static (string, HistoryName)? Parse(string text) =>
        text.TrimEnd('\n').Split(' ', 3) is [var first, var second, var address]
        && int.TryParse(first, CultureInfo.InvariantCulture, out var number)
        && long.TryParse(second, CultureInfo.InvariantCulture, out var began)
            ? (address, new HistoryName(number, began))
            : null;
}
