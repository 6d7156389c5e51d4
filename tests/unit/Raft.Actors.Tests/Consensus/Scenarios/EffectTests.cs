using Akka.Actor;
using Akka.TestKit;
using Raft.Actors.Delivery;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>
/// What a state machine emits is delivered by the leader alone, after its command is committed, and at least once.
/// </summary>
public sealed class EffectTests : RaftScenario
{
    private readonly TestProbe _receiver;
    private readonly Dictionary<Guid, TaskCompletionSource> _held = [];
    private IActorRef _delivery = ActorRefs.Nobody;
    private bool _isReceiverDown;
    private bool _isReceiverSlow;

    public EffectTests() => _receiver = CreateTestProbe("receiver");

    [Fact]
    public void An_effect_is_delivered_when_its_command_is_committed_and_not_before()
    {
        var term = EstablishedLeader();
        Deliver();
        Client.Proposes("emit mail");
        Assert.Empty(Delivered());

        N2.Accepts(term, match: 2);
        Assert.Equal(["mail"], Delivered());
    }

    [Fact]
    public void A_delivered_effect_is_not_delivered_again()
    {
        EstablishedLeader(members: 1);
        Deliver();
        Client.Proposes("emit mail");
        Assert.Equal(["mail"], Delivered());
        Assert.Equal(EntryKind.EffectsDelivered, Log[^1].Kind);

        CrashAndRestart();
        WinElection(members: 1);
        Assert.Empty(Delivered());
    }

    [Fact]
    public void An_effect_that_was_under_way_when_the_leader_crashed_is_delivered_again_with_the_same_id()
    {
        EstablishedLeader(members: 1);
        Deliver();
        _isReceiverSlow = true;
        Client.Proposes("emit mail");
        var first = Received();
        CrashAndRestart();
        WinElection(members: 1);
        var second = ReceivedFromNewLeader();
        Assert.Equal(Assert.Single(first), Assert.Single(second));
    }

    [Fact]
    public void A_follower_delivers_nothing()
    {
        Node();
        Deliver();
        N2.Appends(term: 1, previous: (0, 0), [Entry(1, 1, "emit mail")], commit: 1);
        Assert.Equal(["1:emit mail"], Applied);
        Assert.Empty(Delivered());
    }

    [Fact]
    public void A_new_leader_delivers_what_the_old_one_left()
    {
        Node([Entry(1, 1, "emit mail")]);
        Deliver();
        var term = WinElection();
        Assert.Empty(Delivered());

        N2.Accepts(term, match: 2);
        HeartbeatIntervalPasses();
        Assert.Equal(["mail"], Delivered());
    }

    [Fact]
    public void A_later_effect_waits_for_its_time()
    {
        EstablishedLeader(members: 1);
        Deliver();
        Client.Proposes("emit later reminder");
        Assert.Empty(Delivered());
        Advance(TextMachine.Delay - TimeSpan.FromMilliseconds(10));
        Assert.Empty(Delivered());
        Advance(TimeSpan.FromMilliseconds(10));
        Assert.Equal(["reminder"], Delivered());
    }

    [Fact]
    public void A_withdrawn_effect_is_not_delivered()
    {
        EstablishedLeader(members: 1);
        Deliver();
        Client.Proposes("emit later reminder");
        Client.Proposes("withdraw");
        Advance(2 * TextMachine.Delay);
        Assert.Empty(Delivered());
    }

    [Fact]
    public void An_effect_that_fails_is_tried_again_after_a_pause_and_holds_up_no_other()
    {
        EstablishedLeader(members: 1, settings: "raft.effect-retry-interval = 3s");
        Deliver();
        _isReceiverDown = true;
        Client.Proposes("emit first");
        Assert.Equal(["first"], Delivered());
        _isReceiverDown = false;
        Client.Proposes("emit second");
        Assert.Equal(["second"], Delivered());

        Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(["first"], Delivered());
        Advance(TimeSpan.FromSeconds(3));
        Assert.Empty(Delivered());
        Assert.Contains("could not deliver effect", Assert.Single(Warnings()), StringComparison.Ordinal);
    }

    [Fact]
    public void No_more_effects_are_in_progress_than_the_setting_allows()
    {
        EstablishedLeader(members: 1, settings: "raft.max-effects-in-progress = 2");
        Deliver();
        _isReceiverSlow = true;
        Client.Proposes("emit a", "emit b", "emit c");
        var first = Received();
        Assert.Equal(2, first.Count);
        _held[first[0].Id].SetResult();
        Assert.Equal("c", TextMachine.Text(Assert.Single(Received()).Payload));
    }

    [Fact]
    public void An_untried_effect_goes_before_those_that_have_failed()
    {
        EstablishedLeader(members: 1, settings: "raft.max-effects-in-progress = 2");
        Deliver();
        _isReceiverDown = true;
        Client.Proposes("emit a", "emit b");
        Assert.Equal(["a", "b"], Delivered());
        (_isReceiverDown, _isReceiverSlow) = (false, true);
        Advance(TimeSpan.FromSeconds(1));
        Assert.Single(Delivered());

        Client.Proposes("emit c");

        Assert.Equal(["c"], Delivered());
    }

    [Fact]
    public void The_pause_between_two_attempts_doubles_up_to_a_limit()
    {
        EstablishedLeader(members: 1, settings: "raft.effect-backoff-max = 4s");
        Deliver();
        _isReceiverDown = true;
        Client.Proposes("emit mail");
        var seconds = new List<int>();
        for (var second = 0; second < 12; second++)
        {
            if (Delivered().Count > 0) seconds.Add(second);
            Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal([0, 1, 3, 7, 11], seconds);
    }

    [Fact]
    public void Effects_that_keep_failing_together_are_not_tried_again_together()
    {
        EstablishedLeader(members: 1);
        Deliver();
        _isReceiverDown = true;
        Client.Proposes([.. Enumerable.Range(1, 8).Select(number => $"emit mail{number}")]);
        Assert.Equal(8, Delivered().Count);
        Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(8, Delivered().Count);

        var counts = new List<int>();
        for (var tenth = 0; tenth < 20; tenth++)
        {
            Advance(TimeSpan.FromMilliseconds(100));
            counts.Add(Delivered().Count);
        }

        Assert.Equal(8, counts.Sum());
        Assert.InRange(counts.Max(), 1, 4);
    }

    [Fact]
    public void A_delivery_that_hangs_gives_up_its_place_and_gets_twice_the_time_at_its_next_attempt()
    {
        EstablishedLeader(members: 1, settings: "raft { max-effects-in-progress = 1, effect-timeout = 5s }");
        Deliver();
        _isReceiverSlow = true;
        Client.Proposes("emit slow", "emit quick");
        var slow = Assert.Single(Received()).Id;
        _isReceiverSlow = false;

        Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(["quick"], Delivered());
        Assert.True(_held[slow].Task.IsCanceled);
        Assert.Contains("did not end within 5 s", Assert.Single(Warnings()), StringComparison.Ordinal);

        _isReceiverSlow = true;
        Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(["slow"], Delivered());
        Advance(TimeSpan.FromSeconds(9));
        Assert.Empty(Delivered());
        Assert.False(_held[slow].Task.IsCanceled);
    }

    [Fact]
    public void An_effect_that_fails_is_listed_with_its_reason_and_can_be_dropped_for_good()
    {
        EstablishedLeader(members: 1);
        Deliver();
        _isReceiverDown = true;
        Client.Proposes("emit mail");
        var mail = Assert.Single(Received());
        _delivery.Tell(new GetFailedEffects(Max: 10), _receiver.Ref);
        Assert.Equal([new FailedEffect(mail, Attempts: 1, "The receiver is down.")], _receiver.ExpectMsg<FailedEffect[]>());

        _delivery.Tell(new DropEffect(Guid.Empty), _receiver.Ref);
        Assert.False(_receiver.ExpectMsg<bool>());
        _delivery.Tell(new DropEffect(mail.Id), _receiver.Ref);
        Assert.True(_receiver.ExpectMsg<bool>());

        Advance(TimeSpan.FromMinutes(1));
        Assert.Empty(Received());
        CrashAndRestart();
        WinElection(members: 1);
        Assert.Empty(ReceivedFromNewLeader());
    }

    [Fact]
    public void An_effect_that_fails_and_is_withdrawn_is_not_tried_again()
    {
        EstablishedLeader(members: 1);
        Deliver();
        _isReceiverDown = true;
        Client.Proposes("emit mail");
        Assert.Equal(["mail"], Delivered());

        Client.Proposes("withdraw");
        Advance(TimeSpan.FromSeconds(1));

        Assert.Empty(Delivered());
        _delivery.Tell(new GetFailedEffects(Max: 10), _receiver.Ref);
        Assert.Empty(_receiver.ExpectMsg<FailedEffect[]>());
    }

    [Fact]
    public void Effects_survive_in_a_snapshot()
    {
        EstablishedLeader(members: 1, settings: "raft.snapshot-keep-entries = 0");
        Client.Proposes("emit mail");
        Client.Expects<CommandApplied>();
        TakeSnapshot();
        CrashAndRestart();
        Deliver();
        WinElection(members: 1);
        Assert.Equal("mail", TextMachine.Text(Assert.Single(ReceivedFromNewLeader()).Payload));
    }

    [Fact]
    public void A_process_delivers_the_effects_of_a_group_once()
    {
        EstablishedLeader(members: 1);
        Deliver();
        Tell(new DeliverEffects((_, _) => Task.CompletedTask), _receiver.Ref);
        Assert.IsType<InvalidOperationException>(_receiver.ExpectMsg<Status.Failure>().Cause);
    }

    private void Deliver()
    {
        Tell(new DeliverEffects(DeliverAsync), _receiver.Ref);
        _delivery = (IActorRef)_receiver.ExpectMsg<Status.Success>().Status;
    }

    private Task DeliverAsync(Effect effect, CancellationToken cancellationToken)
    {
        _receiver.Ref.Tell(effect);
        if (_isReceiverDown) throw new InvalidOperationException("The receiver is down.");
        if (!_isReceiverSlow) return Task.CompletedTask;
        var held = _held[effect.Id] = new TaskCompletionSource();
        cancellationToken.Register(() => held.TrySetCanceled(cancellationToken));
        return held.Task;
    }

    private void TakeSnapshot()
    {
        Tell(new TakeSnapshot(), _receiver.Ref);
        _receiver.ExpectMsg<SnapshotTaken>();
    }

    private IReadOnlyList<string> Delivered() => [.. Received().Select(effect => TextMachine.Text(effect.Payload))];

    /// <summary>A leader that has not committed an entry of its term yet is asked again after a heartbeat interval.</summary>
    private List<Effect> ReceivedFromNewLeader()
    {
        var received = Received();
        HeartbeatIntervalPasses();
        return [.. received, .. Received()];
    }

    /// <summary>The effects since the last call. Node and delivery exchange several messages for each.</summary>
    private List<Effect> Received()
    {
        const int Exchanges = 4;
        for (var i = 0; i < Exchanges; i++)
        {
            Settle();
            Pass(_delivery);
        }

        var received = new List<Effect>();
        while (_receiver.HasMessages) received.Add(_receiver.ExpectMsg<Effect>());
        return received;
    }
}
