using System.Collections.Immutable;
using Akka.Actor;
using Akka.Pattern;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Raft.Actors.Nodes;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

/// <summary>
/// Recovery from an application's journal that has Akka.NET's default replay filter and no unique key. A persistence id lists the
/// stored events: <c>a1</c> is event 1 of writer a.
/// </summary>
public sealed class WriterCheckTests() : PatientTestKit($$"""
    akka.loglevel = off
    akka.persistence.journal.plugin = listed
    listed.class = "{{typeof(ListedJournal).FullName}}, Raft.Actors.Tests"
    """)
{
    [Theory]
    [InlineData("a1 a2 a3 b3 b4", 3)]
    [InlineData("a1 a2 a3 b3", 3)]
    [InlineData("a1 a2 b3 a3", 3)]
    [InlineData("a1 b2 c2 c3 d4", 2)]
    [InlineData("a1 b1 b2", 1)]
    public void Two_events_with_one_number_fail_the_recovery_although_the_filter_hides_one(string events, int number)
    {
        Recover(events);

        Assert.Equal($"two writers have stored an event with the number {number}", ExpectMsg<IllegalStateException>().Message);
    }

    [Theory]
    [InlineData("a1")]
    [InlineData("a1 a2 b3 c4 c5")]
    [InlineData("a1 b2 c3 d4 e5 f6 g7 h8 i9 j10 k11 l12")]
    public void Writers_that_follow_each_other_are_replayed_once(string events)
    {
        Recover(events);

        ExpectMsg(events);
    }

    private void Recover(string events) => Sys.ActorOf(Props.Create(() => new Reader(events, TestActor)));

    private sealed class Reader(string events, IActorRef observer) : JournalOnlyActor
    {
        private readonly List<object> _replayed = [];

        public override string PersistenceId => events;

        protected override void OnRecover(object message)
        {
            if (message is RecoveryCompleted) observer.Tell(string.Join(' ', _replayed));
            else _replayed.Add(message);
        }

        protected override void OnRecoveryFailure(Exception reason, object? message = null) => observer.Tell(reason);

        protected override void OnCommand(object message) => Unhandled(message);
    }

    private sealed class ListedJournal : AsyncWriteJournal
    {
        public override Task ReplayMessagesAsync(
            IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
            Action<IPersistentRepresentation> recoveryCallback)
        {
            var asked = EventsOf(persistenceId).Where(e => e.SequenceNr >= fromSequenceNr && e.SequenceNr <= toSequenceNr);
            foreach (var e in asked.Where((_, i) => i < max)) recoveryCallback(e);
            return Task.CompletedTask;
        }

        public override Task<long> ReadHighestSequenceNrAsync(
            string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
            Task.FromResult(EventsOf(persistenceId).Max(e => e.SequenceNr));

        protected override Task<IImmutableList<Exception>> WriteMessagesAsync(
            IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken) => throw new NotSupportedException();

        protected override Task DeleteMessagesToAsync(
            string persistenceId, long toSequenceNr, CancellationToken cancellationToken) => throw new NotSupportedException();

        private static IEnumerable<Persistent> EventsOf(string id) =>
            id.Split(' ').Select(e => new Persistent(e, long.Parse(e[1..], provider: null), id, writerGuid: e[..1]));
    }
}
