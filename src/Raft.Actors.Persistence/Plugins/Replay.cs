using Akka.Actor;
using Akka.Persistence;

namespace Raft.Actors.Persistence.Plugins;

/// <summary>Events of an actor, and its highest sequence number.</summary>
internal sealed record Replay(List<IPersistentRepresentation> Events, long Highest)
{
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Reads any journal plugin.</summary>
    public static async Task<Replay> ReadAsync(
        ActorSystem system, IActorRef journal, string id, (long From, long To, long Max) range, CancellationToken token)
    {
        var done = new TaskCompletionSource<Replay>(TaskCreationOptions.RunContinuationsAsynchronously);
        var reader = system.ActorOf(Props.Create(() => new Reader(done)));
        try
        {
            journal.Tell(new ReplayMessages(range.From, range.To, range.Max, id, reader), reader);
            return await done.Task.WaitAsync(AnswerTimeout, token).ConfigureAwait(false);
        }
        finally
        {
            system.Stop(reader);
        }
    }

    private sealed class Reader(TaskCompletionSource<Replay> done) : UntypedActor
    {
        private readonly List<IPersistentRepresentation> _events = [];

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case ReplayedMessage replayed: _events.Add(replayed.Persistent); break;
                case RecoverySuccess success: done.TrySetResult(new Replay(_events, success.HighestSequenceNr)); break;
                case ReplayMessagesFailure failure: done.TrySetException(failure.Cause); break;
            }
        }
    }
}
