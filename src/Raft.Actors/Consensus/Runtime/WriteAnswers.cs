using Akka.Actor;
using Akka.Persistence;

namespace Raft.Actors.Runtime;

/// <summary>
/// Answers a write for a journal that takes it from Akka.Persistence's own path. The plugin protocol has the outcome of the whole
/// write first, then one message for each event, in order.
/// </summary>
internal static class WriteAnswers
{
    /// <summary>Answers that all events are durable, except those of rejected atomic writes.</summary>
    /// <param name="request">The write.</param>
    /// <param name="rejections">Why each atomic write is rejected; null for one that is not.</param>
    /// <param name="journal">The journal.</param>
    public static void Succeed(this WriteMessages request, IReadOnlyList<Exception?> rejections, IActorRef journal)
    {
        request.PersistentActor.Tell(WriteMessagesSuccessful.Instance, journal);
        request.Answer((e, write) => rejections[write] is { } rejection
            ? new WriteMessageRejected(e, rejection, request.ActorInstanceId)
            : new WriteMessageSuccess(e, request.ActorInstanceId));
    }

    /// <summary>Answers that the events were not stored, or that it is unknown whether they are.</summary>
    public static void Fail(this WriteMessages request, Exception reason, IActorRef journal)
    {
        request.PersistentActor.Tell(new WriteMessagesFailed(reason, request.Messages.Count(m => m is AtomicWrite)), journal);
        request.Answer((e, _) => new WriteMessageFailure(e, reason, request.ActorInstanceId));
    }

    private static void Answer(this WriteMessages request, Func<IPersistentRepresentation, int, object> answer)
    {
        var atomicWrites = 0;
        foreach (var message in request.Messages)
        {
            if (message is AtomicWrite write)
            {
                foreach (var e in (IEnumerable<IPersistentRepresentation>)write.Payload)
                    request.PersistentActor.Tell(answer(e, atomicWrites), e.Sender);
                atomicWrites++;
            }
            else
            {
                request.PersistentActor.Tell(new LoopMessageSuccess(message.Payload, request.ActorInstanceId), message.Sender);
            }
        }
    }
}
