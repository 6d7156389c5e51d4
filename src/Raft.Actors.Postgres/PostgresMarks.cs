using Raft.Actors.Configuration;
using Raft.Actors.Sql;
using Raft.Actors.Storage;

namespace Raft.Actors.Postgres;

/// <summary>
/// The marks that show what a database lost while the process was down. They are in a folder of their own inside the data
/// folder, which may also have a SQLite journal from before.
/// </summary>
internal sealed class PostgresMarks : IDisposable
{
    private readonly string _dataFolder;
    private readonly JournalMarks _marks;
    private readonly ReachedByGroup _byGroup;

    /// <param name="dataFolder">The data folder, which this process holds.</param>
    /// <exception cref="IOException">The marks can't be read or written.</exception>
    public PostgresMarks(string dataFolder)
    {
        _dataFolder = dataFolder;
        Move = new JournalMove(dataFolder);
        var folder = Directory.CreateDirectory(Move.Target).FullName;
        Writer = WriterOf(folder);
        _byGroup = new ReachedByGroup(folder);
        Clusters = new KnownClusters(folder);
        _marks = JournalMarks.Read(folder);
        Losses = new GroupLosses(_marks);
    }

    /// <summary>The name of the data folder in the events that its nodes write.</summary>
    public string Writer { get; }

    /// <summary>Tells the journals of this folder from those of other clusters.</summary>
    public KnownClusters Clusters { get; }

    /// <summary>Tells the groups of a loss.</summary>
    public GroupLosses Losses { get; }

    /// <inheritdoc cref="JournalMarks.Groups"/>
    public IReadOnlySet<string> Groups => _marks.Groups;

    /// <summary>Records whether a SQLite journal in the data folder is out of date.</summary>
    public JournalMove Move { get; }

    private bool HasSqlite => File.Exists(Path.Combine(_dataFolder, "journal.db"));

    /// <summary>Refuses a journal that another data folder wrote last, unless it can continue this folder's.</summary>
    public void RequireOwn(JournalOwner journal, string database)
    {
        if (HasSqlite && !Move.IsDone)
            throw new RaftConfigurationException($"The journal of {_dataFolder} is in SQLite, and {database} already has a "
                + $"journal {journal.Name} from another data folder. Keep the former settings, or move to an empty database.");
        Clusters.RequireSame(journal, database);
    }

    /// <summary>Compares the database with the marks. A loss is on disk before a node can write.</summary>
    /// <param name="first">The journal of the first node that starts.</param>
    /// <param name="highest">The newest event of each journal that the folder's nodes have used.</param>
    /// <exception cref="IOException">The marks can't be written.</exception>
    public void Begin(string first, IReadOnlyDictionary<string, long> highest)
    {
        string[] known = [.. highest.Keys];
        var events = highest.Values.Sum();
        if (HasSqlite) Move.Begin(_marks, isFirstStart: events == 0 && !_marks.Exist);
        var hadFile = events == 0 && HasSqlite;
        var loss = events == 0 && _marks.Exist ? $"the database has no journal {first} any more"
            : hadFile ? $"the database has no journal {first}, and the data folder has one in SQLite"
            : ReachedMark.Short(events, _marks.Reached) ?? _byGroup.Short(highest);
        if (loss is not null) Losses.RecordForAll(loss);

        // Only a journal that had an event can lose one.
        if (_marks.Loss is null && events == 0) return;
        Losses.Begin(hadFile ? [.. known.Union(GroupsInSqlite(first))] : known);
        _marks.WriteReached(events);
        _byGroup.Write(highest);
    }

    /// <inheritdoc cref="JournalMove.BeforeWrite"/>
    public void BeforeWrite(JournalRow row) => Move.BeforeWrite(row, _marks, Losses);

    /// <summary>The mark only rises: a database that was replaced by an older one meanwhile must not lower it.</summary>
    /// <param name="highest">The newest event of each of the <see cref="Groups"/>.</param>
    /// <exception cref="IOException">The marks can't be written.</exception>
    public void Raise(IReadOnlyDictionary<string, long> highest)
    {
        var events = highest.Values.Sum();
        if (events > _marks.Reached)
        {
            _marks.WriteReached(events);
            if (!_marks.Exist) Losses.RecordRunning();
        }

        _byGroup.Raise(highest);
    }

    public void Dispose()
    {
        Losses.Close();
        _marks.Dispose();
    }

    /// <summary>If the first journal has another name there, all have.</summary>
    private HashSet<string> GroupsInSqlite(string first) =>
        JournalMarks.GroupsIn(_dataFolder) is var groups && groups.Contains(first) ? groups : [];

    private static string WriterOf(string folder)
    {
        var file = Path.Combine(folder, "writer");
        if (File.Exists(file) && File.ReadAllText(file).Trim() is { Length: > 0 } known) return known;
        var created = Guid.NewGuid().ToString("N");
        FileSync.Replace(file, created + "\n");
        return created;
    }
}
