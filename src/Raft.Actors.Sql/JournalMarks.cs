using Raft.Actors.Storage;

namespace Raft.Actors.Sql;

/// <summary>
/// The records of a data folder about its journal. The file <c>journal-state</c> is durable before anything depends on it:
/// whether the node runs or was shut down cleanly, what the journal lost, and which groups have not recorded that yet. The file
/// <c>journal-groups</c> lists the groups that a loss would concern. The third one is the <see cref="ReachedMark"/>.
/// </summary>
internal sealed class JournalMarks : IDisposable
{
    private const string StateFile = "journal-state";
    private const string GroupsFile = "journal-groups";
    private const string Running = "running";
    private const string Ended = "ended in order";
    private const string Lost = "lost: ";
    private const string Untold = "untold: ";
    private const string Returnable = "may return";

    private readonly string _folder;
    private readonly ReachedMark _reached;

    private JournalMarks(string folder)
    {
        _folder = folder;
        Recoveries = new RecoveryMarks(folder);
        Groups = GroupsIn(folder);
        var lines = Lines(Path.Combine(folder, StateFile));
        Exist = lines is not null;

        // A damaged file does not prove a clean shutdown.
        EndedAbruptly = lines is not (null or [Ended, ..]);
        MayReturn = MayReturnIn(folder);
        Loss = After(Lost).FirstOrDefault();
        UntoldGroups = After(Untold).ToHashSet();
        _reached = new ReachedMark(folder);

        IEnumerable<string> After(string prefix) =>
            (lines ?? []).Where(line => line.StartsWith(prefix, StringComparison.Ordinal)).Select(line => line[prefix.Length..]);
    }

    /// <summary>The recoveries that a loss would concern.</summary>
    public RecoveryMarks Recoveries { get; }

    /// <summary>Whether the folder has had a journal.</summary>
    public bool Exist { get; private set; }

    /// <summary>Whether the node was not shut down cleanly: it was killed, or the power failed.</summary>
    public bool EndedAbruptly { get; }

    /// <summary>Whether a <see cref="JournalMove"/> is unfinished. Release 0.4, which can't record its end, drops this.</summary>
    public bool MayReturn { get; set; }

    /// <summary>What the journal lost, until every group has written an event after the loss; null for nothing.</summary>
    public string? Loss { get; private set; }

    /// <summary>The persistence ids that have not done that. If there is a loss and none is named, it concerns all.</summary>
    public IReadOnlySet<string> UntoldGroups { get; private set; }

    /// <summary>The persistence ids of the nodes that use the journal. The journal may have lost every trace of one.</summary>
    public IReadOnlySet<string> Groups { get; private set; }

    /// <summary>The number of events that the journal has stored; 0 if none is known.</summary>
    public long Reached => _reached.Read();

    /// <summary>Reads the marks of a folder.</summary>
    /// <exception cref="IOException">The files can't be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The files can't be read.</exception>
    public static JournalMarks Read(string folder) => new(folder);

    /// <summary>Reads only the <see cref="Groups"/>.</summary>
    public static HashSet<string> GroupsIn(string folder) =>
        [.. (Lines(Path.Combine(folder, GroupsFile)) ?? []).Where(line => line.Length > 0 && !line.Any(char.IsControl))];

    /// <summary>Reads only <see cref="MayReturn"/>.</summary>
    public static bool MayReturnIn(string folder) => Lines(Path.Combine(folder, StateFile)) is [.., Returnable];

    /// <summary>Returns when a node last began or ended to use the journal of a folder; a time long past if none did.</summary>
    public static DateTime LastUseOf(string folder) => File.GetLastWriteTimeUtc(Path.Combine(folder, StateFile));

    /// <summary>Records that the node runs. The record is durable when the method returns.</summary>
    /// <param name="loss">What the journal lost; null for nothing.</param>
    /// <param name="untold">See <see cref="UntoldGroups"/>.</param>
    /// <exception cref="IOException">The file can't be written.</exception>
    public void WriteRunning(string? loss, IEnumerable<string> untold) => Write(Running, loss, [.. untold]);

    /// <summary>Records the <see cref="Groups"/>. The record is durable when the method returns.</summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    public void WriteGroups(IEnumerable<string> groups)
    {
        HashSet<string> all = [.. groups];
        if (all.SetEquals(Groups)) return;
        FileSync.Replace(Path.Combine(_folder, GroupsFile), string.Concat(all.Select(group => group + "\n")));
        Groups = all;
    }

    /// <summary>
    /// Records that the node was shut down cleanly and the database file is complete. Durable when the method returns.
    /// </summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    public void WriteEnded()
    {
        _reached.Sync();
        Write(Ended, Loss, [.. UntoldGroups]);
    }

    /// <summary>Records how many events the journal has stored.</summary>
    public void WriteReached(long events) => _reached.Write(events);

    public void Dispose() => _reached.Dispose();

    private void Write(string state, string? loss, HashSet<string> untold)
    {
        string[] lines = loss is null ? [state] : [state, Lost + loss, .. untold.Select(group => Untold + group)];
        if (MayReturn) lines = [.. lines, Returnable];
        FileSync.Replace(Path.Combine(_folder, StateFile), string.Concat(lines.Select(line => line + "\n")));
        (Exist, Loss, UntoldGroups) = (true, loss, untold);
    }

    private static string[]? Lines(string file) => File.Exists(file) ? File.ReadAllLines(file) : null;
}
