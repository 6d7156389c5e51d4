using System.Collections.Concurrent;
using Npgsql;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>
/// Guards the journals of a process in PostgreSQL: refuses them if another process uses them, detects what the database lost, and
/// maintains the marks for the next start. Thread-safe.
/// </summary>
internal sealed class PostgresMonitor : INodeJournal
{
    private const int LooksPerCluster = 600;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock _once = new();
    private readonly JournalHost _host;
    private readonly ConcurrentDictionary<string, bool> _nodes = new();
    private readonly ITimer _timer;

    /// <summary>The newest durable event of each node. A standby that takes over while the process runs may lack it.</summary>
    private readonly ConcurrentDictionary<string, long> _reached = new();

    /// <summary>The losses that a process without a folder has noted in the database; null before the first node.</summary>
    private volatile Dictionary<string, string>? _noted;
    private long _looks;
    private bool _isOver;

    /// <param name="database">The database.</param>
    /// <param name="dataFolder">The data folder, which this process holds; null for none.</param>
    /// <param name="host">The process.</param>
    /// <exception cref="IOException">The marks can't be read or written.</exception>
    public PostgresMonitor(PostgresDatabase database, string? dataFolder, JournalHost host)
    {
        Database = database;
        _host = host;
        Marks = dataFolder is null ? null : new PostgresMarks(dataFolder);
        Writer = Marks?.Writer ?? Guid.NewGuid().ToString("N");
        Takeover = new JournalTakeover(database, Writer, host);
        Disk = new SharedProbe(new DatabaseProbe(database).Measure);
        _timer = host.Time.CreateTimer(_ => Look(), state: null, Interval, Interval);
    }

    /// <summary>The database.</summary>
    public PostgresDatabase Database { get; }

    /// <summary>The name in the events that the nodes write: that of the data folder, or else of this process.</summary>
    public string Writer { get; }

    /// <summary>Waits for the process that wrote before.</summary>
    public JournalTakeover Takeover { get; }

    /// <summary>The journals of the nodes that have started.</summary>
    public string[] Nodes => [.. _nodes.Keys];

    /// <summary>The marks in the data folder; null without a folder.</summary>
    public PostgresMarks? Marks { get; }

    public string Config => ConfigOf(Database);

    public IDiskProbe Disk { get; }

    IEnumerable<string> IReportingJournal.Names => Marks?.Groups ?? Enumerable.Empty<string>();

    /// <summary>Returns HOCON for the plugin. Writes block until they are durable, so it has a thread of its own.</summary>
    public static string ConfigOf(PostgresDatabase database) => $$"""
        akka.persistence.journal.sql {
          class = "Raft.Actors.Postgres.PostgresJournal, Raft.Actors.Postgres"
          connection-string = {{HoconText.Quoted(database.ConnectionString)}}
          auto-initialize = off
          plugin-dispatcher = "akka.persistence.journal.sql.dispatcher"
          dispatcher { type = Dispatcher, executor = "Raft.Actors.Sql.JournalThread, Raft.Actors.Sql" }
        }
        """;

    /// <summary>Checks the journal of a process that has only one node, before its ActorSystem starts.</summary>
    /// <exception cref="UnusableJournalException">The database can't be used, or another process uses the journal.</exception>
    /// <exception cref="IOException">The marks can't be written.</exception>
    public static PostgresMonitor Begin(PostgresDatabase database, string persistenceId, string dataFolder, JournalHost host)
    {
        var monitor = new PostgresMonitor(database, dataFolder, host);
        try
        {
            monitor.Begin(persistenceId, known: [persistenceId]);
            return monitor;
        }
        catch
        {
            monitor.Dispose();
            throw;
        }
    }

    /// <summary>Only the first node needs the database, so that a group can be created while the server is down.</summary>
    public string? Join(string persistenceId)
    {
        try
        {
            if (_noted is null) Begin(persistenceId, Marks is { Groups.Count: > 0 } ? [.. Marks.Groups] : [persistenceId]);
        }
        catch (Exception e) when (e is UnusableJournalException or IOException or UnauthorizedAccessException)
        {
            throw new RaftConfigurationException(e.Message, e);
        }

        _nodes[persistenceId] = true;
        return Marks?.Losses.Join(persistenceId) ?? _noted!.GetValueOrDefault(persistenceId);
    }

    public IReadOnlyList<string> StoredWith(string prefix)
    {
        try
        {
            return Database.Try(_host, () =>
            {
                using var connection = Database.OpenForReading();
                return NodeRows.StoredWith(connection, prefix);
            });
        }
        catch (UnusableJournalException e)
        {
            throw new RaftConfigurationException(e.Message, e);
        }
    }

    /// <summary>Without a folder, the record would be lost together with the events.</summary>
    public bool TryBeginRecovery(ClusterId cluster) => Marks?.Losses.TryBeginRecovery(cluster) ?? true;

    /// <summary>Returns whether a persistent actor is the node of a group, and not one of the service's own.</summary>
    public bool IsNode(string persistenceId) => _nodes.ContainsKey(persistenceId);

    /// <summary>An event of a node is durable.</summary>
    public void OnWritten(string persistenceId, long sequenceNr)
    {
        Reach(persistenceId, sequenceNr);
        Marks?.Losses.OnWritten(persistenceId);
    }

    /// <summary>Checks a journal before its node recovers from it.</summary>
    /// <param name="persistenceId">The journal.</param>
    /// <param name="highest">The newest event that the database has.</param>
    /// <exception cref="NodeHaltedException">
    /// The database has lost events. That is recorded, so the node rejoins like one that lost its disk when it starts again.
    /// </exception>
    /// <exception cref="IOException">The loss can't be written to the folder.</exception>
    /// <exception cref="NpgsqlException">The loss can't be written to the database.</exception>
    public void Check(string persistenceId, long highest)
    {
        if (ReachedMark.Short(highest, Reach(persistenceId, highest)) is not { } loss) return;
        if (Marks is not null)
        {
            Marks.Losses.RecordFor(persistenceId, loss);
        }
        else
        {
            using var connection = Database.OpenForWriting();
            NodeRows.NoteLoss(connection, persistenceId, highest, loss);
        }

        throw new NodeHaltedException(
            $"{loss}: the database was replaced by an older one. Start the node again. It then rejoins like a node that lost its "
            + "disk.");
    }

    /// <summary>Records how far the journals are.</summary>
    public void Look()
    {
        if (Marks is null || _noted is null || !_once.TryEnter()) return;
        try
        {
            if (!_isOver) Try(() => Mark(Marks));
        }
        finally
        {
            _once.Exit();
        }
    }

    /// <summary>Records how far the journals are, for the last time. The nodes have stopped.</summary>
    public void Dispose()
    {
        _timer.Dispose();
        lock (_once)
        {
            if (_isOver) return;
            _isOver = true;
            if (_noted is not null) Try(Marks is null ? MarkEnded : () => Mark(Marks));
            Marks?.Dispose();
            Database.ClearPool();
        }
    }

    private long Reach(string persistenceId, long sequenceNr) => _reached.AddOrUpdate(
        persistenceId, static (_, next) => next, static (_, known, next) => Math.Max(known, next), sequenceNr);

    private static void Try(Action mark)
    {
        try
        {
            mark();
        }
        catch (Exception e) when (e is NpgsqlException or IOException or UnauthorizedAccessException)
        {
            // The mark stays too low, or the next process waits. The writes of the nodes report what is wrong.
        }
    }

    /// <summary>Locks the first journal and releases it again, for the plugin.</summary>
    private void Begin(string first, string[] known)
    {
        lock (_once)
        {
            _noted ??= Database.Try(_host, () =>
            {
                var connection = Database.OpenForWriting();
                using var session = new PostgresSession(connection);
                if (Marks is not null && session.Newest(first).Writer != Writer
                    && NodeRows.Owners(connection, [first]) is [var owner])
                    Marks.RequireOwn(owner, Database.Name);
                Takeover.Begin(session, first);
                var highest = NodeRows.Highest(connection, known);
                foreach (var (persistenceId, sequenceNr) in highest) Reach(persistenceId, sequenceNr);
                Marks?.Begin(first, highest);
                return NodeRows.NotedLosses(connection);
            });
        }
    }

    private void Mark(PostgresMarks marks)
    {
        marks.Losses.Save();
        using var connection = Database.OpenForReading();
        marks.Raise(NodeRows.Highest(connection, [.. marks.Groups]));
        // The search for a journal's cluster reads many rows, and only a recovery changes it.
        if (_isOver || marks.Clusters.IsEmpty || _looks++ % LooksPerCluster == 0)
            marks.Clusters.Note(NodeRows.Owners(connection, [.. marks.Groups]));
    }

    /// <summary>Without a folder, the next process has another name, and would wait for this one.</summary>
    private void MarkEnded()
    {
        using var connection = Database.OpenForReading();
        NodeRows.MarkEnded(connection, Nodes, Writer);
    }
}
