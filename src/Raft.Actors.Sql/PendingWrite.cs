using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Runtime;

namespace Raft.Actors.Sql;

/// <summary>A write that waits for its commit.</summary>
/// <param name="request">The write.</param>
internal sealed class PendingWrite(WriteMessages request)
{
    private readonly List<JournalRow> _rows = [];

    /// <summary>Why each atomic write is rejected; null for one that is not.</summary>
    private readonly List<Exception?> _rejections = [];

    /// <summary>The rows to insert.</summary>
    public IReadOnlyList<JournalRow> Rows => _rows;

    /// <summary>Adds the rows of the next atomic write.</summary>
    public void Add(JournalRow[] rows)
    {
        _rows.AddRange(rows);
        _rejections.Add(null);
    }

    /// <summary>Rejects the next atomic write: its events can't be stored, whatever the state of the disk.</summary>
    public void Reject(Exception reason) => _rejections.Add(reason);

    /// <summary>Answers that all rows are on disk.</summary>
    public void Succeed(IActorRef journal) => request.Succeed(_rejections, journal);

    /// <summary>Answers that no row was stored, or that it is unknown whether the rows are on disk.</summary>
    public void Fail(Exception reason, IActorRef journal) => request.Fail(reason, journal);
}
