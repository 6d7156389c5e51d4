using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Raft.Actors.Runtime;

namespace Raft.Actors.Sql;

/// <summary>
/// The writes that wait in a journal's mailbox together. They share one transaction, whichever persistent actors they are from.
/// </summary>
/// <param name="journal">The journal.</param>
/// <param name="system">The system whose serializers are used.</param>
/// <param name="journalConfig">The section of the plugin.</param>
internal sealed class GatheredWrites(IActorRef journal, ExtendedActorSystem system, Config journalConfig)
{
    private readonly JournalRowMaker _rows = new(system, journalConfig);
    private readonly List<PendingWrite> _pending = [];

    /// <summary>
    /// Adds a write. The first one makes the journal send itself a <see cref="Commit"/>, which arrives after the writes that
    /// already wait. A write with an event that can't be serialized is rejected; the others go on.
    /// </summary>
    /// <param name="request">The write.</param>
    /// <param name="events">Its events, by atomic write.</param>
    public void Add(WriteMessages request, IEnumerable<AtomicWrite> events)
    {
        var now = system.Scheduler.Now.UtcTicks;
        var write = new PendingWrite(request, Rows: [], Rejections: []);
        foreach (var atomic in events)
        {
            try
            {
                write.Rows.AddRange(_rows.Rows(atomic, now));
                write.Rejections.Add(null);
            }
            catch (Exception e)
            {
                // A serializer is any code; whatever it throws rejects these events alone.
                write.Rejections.Add(e);
            }
        }

        _pending.Add(write);
        if (_pending.Count == 1) journal.Tell(Commit.Instance);
    }

    /// <summary>Whether writes wait.</summary>
    public bool AreWaiting => _pending.Count > 0;

    /// <summary>Returns whether a write of a persistent actor waits.</summary>
    public bool IsWaiting(string persistenceId) =>
        _pending.Any(write => write.Rows is [var first, ..] && first.PersistenceId == persistenceId);

    /// <summary>Writes all rows in one transaction, and answers the persistent actors.</summary>
    /// <param name="insert">Makes rows durable, or throws.</param>
    /// <param name="mayWait">Whether the writes go on waiting after a failure, because they can succeed later.</param>
    public void Write(Action<IReadOnlyList<JournalRow>> insert, Func<Exception, bool> mayWait)
    {
        if (_pending.Count == 0) return;
        PendingWrite[] writes = [.. _pending];
        try
        {
            var rows = writes is [var one] ? one.Rows : [.. writes.SelectMany(w => w.Rows)];
            if (rows.Count > 0) insert(rows);
        }
        catch (Exception e) when (mayWait(e))
        {
            return;
        }
        catch (Exception e)
        {
            // Whatever went wrong, the persistent actors must learn it.
            _pending.Clear();
            foreach (var write in writes) write.Request.Fail(e, journal);
            return;
        }

        _pending.Clear();
        foreach (var write in writes) write.Request.Succeed(write.Rejections, journal);
    }

    /// <summary>A write that waits for its commit. Each of its atomic writes has a rejection, or null for none.</summary>
    private sealed record PendingWrite(WriteMessages Request, List<JournalRow> Rows, List<Exception?> Rejections);

    /// <summary>Follows the writes that are in the mailbox together.</summary>
    public sealed class Commit
    {
        public static readonly Commit Instance = new();
    }
}
