using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A leader that takes no commands still answers the repetition of one that it took (dissertation §6.3).</summary>
public sealed class RefusedRepetitionTests : RaftScenario
{
    private const string DiskFails = "its disk fails";

    private static readonly KeyedCommand Key = new(new IdempotencyKey("first"));
    private static readonly KeyedCommand NewKey = new(new IdempotencyKey("second"));

    [Fact]
    public void A_key_gets_its_first_answer_and_nothing_is_appended()
    {
        Leader(members: 1);
        Client.ExpectsApplied(Client.Proposes("a", Key), "3:a");
        WhyReadOnly = DiskFails;

        Assert.Equal(3, Client.ExpectsApplied(Client.Proposes("a", Key), "3:a").Index.Value);
        Assert.Equal(Client.Proposes("b", Key), Client.Expects<RequestRefused>().RequestId);
        Assert.Equal(Client.Proposes("a", NewKey), Client.Expects<ReadOnly>().RequestId);
        Assert.Equal(3, Status().LastLogIndex.Value);
    }

    [Fact]
    public void A_command_of_a_session_gets_its_first_answer()
    {
        Leader(members: 1);
        Client.WantsSession();
        var first = new SessionCommand(Client.Expects<SessionOpened>().Session, Sequence: 1, Acknowledged: 0);
        Client.ExpectsApplied(Client.Proposes("a", first), "3:a");
        WhyReadOnly = DiskFails;

        Client.ExpectsApplied(Client.Proposes("a", first, isRepeated: true), "3:a");
        Assert.Equal(Client.Proposes("b", first with { Sequence = 2 }, isRepeated: true), Client.Expects<ReadOnly>().RequestId);
    }

    [Fact]
    public void An_overloaded_leader_answers_when_the_first_attempt_is_committed()
    {
        var term = EstablishedLeader(settings: "raft.max-pending-proposals = 1");
        var first = Client.Proposes("a", Key);
        var again = Client.Proposes("a", Key);
        var other = Client.Proposes("b", NewKey);
        Client.ExpectsNothing();

        N2.Accepts(term, match: 3);
        Client.ExpectsApplied(first, "3:a");
        Confirms(N2, term, match: 3);

        Client.ExpectsApplied(again, "3:a");
        Assert.Equal(other, Client.Expects<Overloaded>().RequestId);
        Assert.Equal(["3:a"], Applied);
    }

    /// <summary>Its successor may have applied the command.</summary>
    [Fact]
    public void A_leader_that_was_replaced_refuses_no_key()
    {
        var term = EstablishedLeader(settings: "raft.max-pending-proposals = 1");
        Client.Proposes("x");
        var keyed = Client.Proposes("a", Key);

        N2.Heartbeats(term + 1);

        Assert.Equal(keyed, Client.Expects<NotLeader>().RequestId);
    }

    [Fact]
    public void Refused_commands_take_at_most_half_of_the_room_for_queries()
    {
        EstablishedLeader(settings: "raft { max-pending-proposals = 1, max-pending-reads = 2 }");
        Client.Proposes("x");
        Client.Proposes("a", Key);
        Client.Asks();
        Client.ExpectsNothing();

        Assert.Equal(Client.Proposes("b", NewKey), Client.Expects<Overloaded>().RequestId);
    }

    private static void Confirms(Peer peer, long term, long match) =>
        peer.Accepts(term, match, peer.TakeAll().OfType<AppendEntries>().Last().Round);
}
