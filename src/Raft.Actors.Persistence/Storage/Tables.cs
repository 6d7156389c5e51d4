using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Storage;

/// <summary>The tables of one group, and the indexes that follow from its events.</summary>
internal sealed class Tables : IDisposable
{
    private readonly Statement _tag, _untag, _tagged, _beforeTagged, _beforeEvents;

    /// <param name="path">See <see cref="Storage.Database"/>.</param>
    public Tables(string path)
    {
        Database = new Database(path);
        var events = new Table(Database, "events", isIndexed: false);
        All = [new(Database, "ids"), events, new(Database, "snapshots"), new(Database, "parts")];
        ByPersistenceId = new EventIndex(Database, events);
        Database.Execute("CREATE TABLE tags (tag TEXT, event INTEGER, PRIMARY KEY (tag, event)) WITHOUT ROWID");
        _tag = Database.Prepare("INSERT OR IGNORE INTO tags VALUES (?, ?)");
        _untag = Database.Prepare("DELETE FROM tags WHERE tag = ? AND event = ?");
        _tagged = Database.Prepare(
            $"""
            SELECT {Table.Columns} FROM tags CROSS JOIN events ON id = event
            WHERE tag = ? AND event > ? AND event <= ? ORDER BY event
            """);
        _beforeTagged = Database.Prepare("SELECT event FROM tags WHERE tag = ? ORDER BY event DESC LIMIT 1 OFFSET ?");
        _beforeEvents = Database.Prepare("SELECT id FROM events ORDER BY id DESC LIMIT 1 OFFSET ?");
    }

    public Database Database { get; }

    /// <summary>The tables in the order of a snapshot.</summary>
    public Table[] All { get; }

    public Table Ids => All[0];

    public Table Events => All[1];

    public Table Snapshots => All[2];

    public Table Parts => All[3];

    public EventIndex ByPersistenceId { get; }

    public void Index(long id, string persistenceId, Event stored)
    {
        ByPersistenceId.Add(persistenceId, stored.SequenceNr, id);
        for (var i = 0; i < stored.Tags.Count; i++) _tag.With(stored.Tags[i]).With(id).Run();
    }

    public void Untag(long id, Event stored)
    {
        foreach (var tag in stored.Tags) _untag.With(tag).With(id).Run();
    }

    public IEnumerable<Row> Tagged(string tag, long after, long to) => _tagged.With(tag).With(after).With(to).All(Events.Read);

    /// <summary>Returns the position before the newest events, of a tag or of all.</summary>
    public long BeforeLast(int events, string? tag) =>
        (tag is null ? _beforeEvents : _beforeTagged.With(tag)).With(events).First();

    public void Dispose() => Database.Dispose();
}
