using Raft.Actors.Events;
using Raft.Actors.Serialization;
using Raft.Actors.Storage;

namespace Raft.Actors.Sql;

/// <summary>
/// The file <c>journal-move</c>: how far a data folder has moved from SQLite to PostgreSQL. Until a replica becomes a member
/// there, its votes and acknowledgements don't count, so it may return. Afterwards the SQLite journal lacks what it promised.
/// </summary>
internal sealed class JournalMove(string dataFolder)
{
    private const string Begun = "begun";
    private const string Done = "done";

    private static readonly string[] Memberships =
        [.. RaftCodec.ManifestsOf(typeof(Readmitted), typeof(ClusterFormed), typeof(ClusterRecovered))];

    private readonly string _file = Path.Combine(dataFolder, "journal-move");

    /// <summary>The folder with the marks of the journal in PostgreSQL.</summary>
    public string Target { get; } = Path.Combine(dataFolder, "postgres");

    /// <summary>Whether the current journal is in PostgreSQL. Release 0.4 wrote no file, so there the newer marks win.</summary>
    public bool IsDone => File.Exists(_file)
        ? File.ReadAllText(_file) != Begun
        : JournalMarks.GroupsIn(Target).Count > 0 && JournalMarks.LastUseOf(Target) >= JournalMarks.LastUseOf(dataFolder);

    /// <summary>Records a start on PostgreSQL. If an earlier one was not recorded, the replica may be a member already.</summary>
    public void Begin(bool isFirstStart)
    {
        if (!File.Exists(_file)) FileSync.Replace(_file, isFirstStart ? Begun : Done);
    }

    /// <summary>Ends the move durably if the row that PostgreSQL is about to get makes its replica a member.</summary>
    public void BeforeWrite(JournalRow row)
    {
        if (Memberships.Contains(row.Manifest) && File.Exists(_file) && !IsDone) FileSync.Replace(_file, Done);
    }
}
