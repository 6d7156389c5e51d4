using Akka.Actor;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Banking;

/// <summary>
/// Follows the events of an actor with the real cursor, on the machine of the first client. Now and then it stops in the middle
/// of an answer, and resumes from the text of a position.
/// </summary>
internal sealed class Subscriber : ClientMachine
{
    private const double Resuming = 0.1;

    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(600);

    private readonly string _kind;
    private readonly string _actor;
    private readonly IRaftCodec _codec;
    private readonly Audit _audit;
    private readonly SeededRandom _random;
    private EventCursor _cursor;
    private ClientRequest? _request;
    private int _count;

    public Subscriber(SimulatedGroup group, string kind, string actor, IRaftCodec codec, Audit audit)
        : base(group, $"subscriber-of-{actor}", group.Clients[0].Number, firstContact: 0)
    {
        (_kind, _actor, _codec, _audit, _random) = (kind, actor, codec, audit, group.Random(Name));
        _cursor = new EventCursor(kind, actor, EventPosition.Oldest);
        AskSoon();
    }

    public override string Line => Group.Clients[0].Name;

    public bool IsBehind => _count < _audit.EventsOf(Key).Count;

    private string Key => ActorKey.Of(_kind, _actor);

    public override void Observe()
    {
        if (_request is not { IsDone: true, Reply: var reply }) return;
        _request = null;
        try
        {
            if (reply.IsCompletedSuccessfully) Read(((QueryAnswered)reply.Result).Result);
            AskSoon();
        }
        catch (EventsLostException)
        {
            _audit.OnEventsLost(Key);
        }
    }

    private void AskSoon() => Group.Loop.Schedule(_random.Between(TimeSpan.Zero, LongestPause), Ask);

    private void Ask()
    {
        if (Process is null) Start();
        _request = new ClientRequest(RequestKind.Query, _cursor.NextQuery(Wait)) { Consistency = ReadConsistency.Linearizable };
        Actor.Tell(_request, ActorRefs.NoSender);
    }

    private void Read(ReadOnlyMemory<byte> answer)
    {
        foreach (var stored in _cursor.OnAnswer(answer))
        {
            if (EventReader<Account, Step>.TryRead(_codec, _cursor, stored.Event, out var step))
                _audit.OnEvent(Key, _count++, step);
            if (!_random.Chance(Resuming)) continue;
            _cursor = new EventCursor(_kind, _actor, EventPosition.Parse(stored.Mark.ToPosition().ToString()));
            return;
        }
    }
}
