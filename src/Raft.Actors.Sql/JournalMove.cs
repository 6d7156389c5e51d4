using Raft.Actors.Events;
using Raft.Actors.Serialization;
using Raft.Actors.Storage;

namespace Raft.Actors.Sql;

/// <summary>
/// How far a data folder has moved from SQLite to PostgreSQL. Until a replica becomes a member there, its votes and
/// acknowledgements don't count, so it may return. Afterwards the SQLite journal lacks what it promised, and the file
/// <c>journal-move</c> says so.
/// </summary>
internal sealed class JournalMove(string dataFolder)
{
    private static readonly string[] Memberships =
        [.. RaftCodec.ManifestsOf(typeof(Readmitted), typeof(ClusterFormed), typeof(ClusterRecovered))];

    private readonly string _file = Path.Combine(dataFolder, "journal-move");

    /// <summary>The folder with the marks of the journal in PostgreSQL.</summary>
    public string Target { get; } = Path.Combine(dataFolder, "postgres");

    /// <summary>Whether the current journal is in PostgreSQL. If release 0.4 ran there last, the newer marks win.</summary>
    public bool IsDone => File.Exists(_file) || MayHaveMovedAfter(JournalMarks.LastUseOf(dataFolder));

    /// <summary>Whether the replica may have been a member in PostgreSQL since then. A copy only makes the marks newer.</summary>
    public bool MayHaveMovedAfter(DateTime time) =>
        JournalMarks.GroupsIn(Target).Count > 0 && !JournalMarks.MayReturnIn(Target) && JournalMarks.LastUseOf(Target) >= time;

    /// <summary>Begins a start on PostgreSQL. If release 0.4 made the last one, the replica may be a member already.</summary>
    public void Begin(JournalMarks marks, bool isFirstStart)
    {
        marks.MayReturn |= isFirstStart;
        if (!marks.MayReturn && !File.Exists(_file)) FileSync.Replace(_file, "");
    }

    /// <summary>Ends the move durably if the row that PostgreSQL is about to get makes its replica a member.</summary>
    public void BeforeWrite(JournalRow row, JournalMarks marks, GroupLosses losses)
    {
        if (!marks.MayReturn || !Memberships.Contains(row.Manifest)) return;
        FileSync.Replace(_file, "");
        marks.MayReturn = false;
        losses.RecordRunning();
    }
}
