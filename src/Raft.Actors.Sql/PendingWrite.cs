using Akka.Actor;
using Akka.Persistence;

namespace Raft.Actors.Sql;

/// <summary>
/// A write that waits for its commit. It answers the persistent actor with the messages of Akka.Persistence's plugin protocol:
/// the outcome of the whole write first, then one message for each event, in order.
/// </summary>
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
    public void Succeed(IActorRef journal)
    {
        request.PersistentActor.Tell(WriteMessagesSuccessful.Instance, journal);
        Answer((e, rejection) => rejection is null
            ? new WriteMessageSuccess(e, request.ActorInstanceId)
            : new WriteMessageRejected(e, rejection, request.ActorInstanceId));
    }

    /// <summary>Answers that no row was stored, or that it is unknown whether the rows are on disk.</summary>
    public void Fail(Exception reason, IActorRef journal)
    {
        request.PersistentActor.Tell(new WriteMessagesFailed(reason, _rejections.Count), journal);
        Answer((e, _) => new WriteMessageFailure(e, reason, request.ActorInstanceId));
    }

    private void Answer(Func<IPersistentRepresentation, Exception?, object> answer)
    {
        var atomicWrites = 0;
        foreach (var message in request.Messages)
        {
            if (message is AtomicWrite write)
            {
                var rejection = _rejections[atomicWrites++];
                foreach (var e in (IEnumerable<IPersistentRepresentation>)write.Payload)
                    request.PersistentActor.Tell(answer(e, rejection), e.Sender);
            }
            else
            {
                request.PersistentActor.Tell(
                    new LoopMessageSuccess(message.Payload, request.ActorInstanceId), message.Sender);
            }
        }
    }
}
