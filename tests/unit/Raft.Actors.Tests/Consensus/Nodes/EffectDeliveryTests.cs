using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.Effects;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

/// <summary>The actor that delivers effects; the test is its node.</summary>
public sealed class EffectDeliveryTests() : PatientTestKit(ConfigurationFactory.ParseString("""
    akka.remote.dot-netty.tcp.maximum-frame-size = 1MiB
    raft { node-id = n1, bootstrap-expect = 1, client.request-timeout = 600s }
    """).WithFallback(RaftConfig.Reference))
{
    [Fact]
    public void An_effect_that_is_emitted_while_the_leader_asks_is_asked_for_next()
    {
        var settings = new RaftSettings(Sys.Settings.Config);
        var delivery = ChildActorOf(ActorProps.Create(() => new EffectDelivery(settings, new((_, _) => Task.CompletedTask))));
        ExpectMsg<TakeEffects>();

        delivery.Tell(EffectsEmitted.Instance);
        delivery.Tell(new DueEffects([], NextIn: null));

        ExpectMsg<TakeEffects>();
    }

    [Fact]
    public void A_replica_that_follows_another_at_once_gets_a_delivery_when_the_former_one_has_stopped()
    {
        var supervisor = Sys.ActorOf(RaftNodeSupervisor.Vacant(new RaftSettings(Sys.Settings.Config), (_, _, _) => { }));
        var effects = new DeliverEffects((_, _) => Task.CompletedTask);
        supervisor.Tell(effects, TestActor);
        var former = ExpectMsg<Status.Success>().Status;

        supervisor.Tell(Vacate.Instance, TestActor);
        supervisor.Tell(effects, TestActor);

        ExpectMsg<Vacate>();
        Assert.NotEqual(former, ExpectMsg<Status.Success>().Status);
    }

    [Fact]
    public void A_leader_ignores_the_answer_to_a_question_of_its_former_term()
    {
        var (first, second) = (new Effect(Guid.NewGuid(), default, default), new Effect(Guid.NewGuid(), default, default));
        var delivery = Delivery(_ => Task.CompletedTask);
        delivery.Tell(new NodeHasRole(RaftRole.Follower));
        delivery.Tell(new NodeHasRole(RaftRole.Leader));
        var round = ExpectMsg<TakeEffects>().Wanted.Round;

        delivery.Tell(new DueEffects([second], NextIn: null) { Round = 0 });
        delivery.Tell(new DueEffects([first], NextIn: null) { Round = round });

        Assert.Equal([first.Id], EffectIds.Decode(ExpectMsg<Propose>().Proposals[0].Command));
    }

    [Fact]
    public void A_hold_begins_no_delivery_and_removes_no_effect_until_it_ends()
    {
        var (first, second) = (new Effect(Guid.NewGuid(), default, default), new Effect(Guid.NewGuid(), default, default));
        var receiver = new TaskCompletionSource();
        var delivery = Delivery(effect => effect == first ? receiver.Task : throw new InvalidOperationException("It began."));
        delivery.Tell(new DueEffects([first], NextIn: null));
        delivery.Tell(EffectsEmitted.Instance);
        ExpectMsg<TakeEffects>();
        Assert.False(Hold(delivery, 60_000));

        receiver.SetResult();
        delivery.Tell(new DueEffects([second], NextIn: null));

        Assert.True(Hold(delivery, 60_000));
        delivery.Tell(new GetFailedEffects(1));
        Assert.Empty(ExpectMsg<FailedEffect[]>());
        Assert.True(Hold(delivery, 0));
        Assert.Equal([first.Id], EffectIds.Decode(ExpectMsg<Propose>().Proposals[0].Command));
        ExpectMsg<TakeEffects>();
    }

    [Fact]
    public void A_hold_that_is_not_renewed_ends_by_itself_and_its_holder_learns_that()
    {
        var delivery = Delivery(_ => Task.CompletedTask);
        delivery.Tell(new DueEffects([], NextIn: null));

        Hold(delivery, 1);

        ExpectMsg<TakeEffects>();
        Assert.False(Hold(delivery, 0));
    }

    [Fact]
    public void A_hold_covers_the_calls_and_says_what_stands_in_its_way()
    {
        var calls = new HeldCalls();
        var delivery = Delivery(_ => Task.CompletedTask, calls);

        delivery.Tell(new HoldEffects("n1", 60_000), TestActor);
        Assert.Equal(new EffectsHeld(WasHeld: false) { CoversCalls = true, Obstacle = "held" }, ExpectMsg<EffectsHeld>());
        delivery.Tell(new HoldEffects("n1", 60_000) { Freezes = true }, TestActor);
        Assert.Equal(new EffectsHeld(WasHeld: true) { CoversCalls = true, Obstacle = "frozen" }, ExpectMsg<EffectsHeld>());

        delivery.Tell(new NodeHasRole(RaftRole.Follower));
        Assert.Equal((false, "open"), (Hold(delivery, 0), calls.State));
    }

    private IActorRef Delivery(Func<Effect, Task> deliver, IHeldCalls? calls = null)
    {
        var settings = new RaftSettings(Sys.Settings.Config);
        var delivery = ChildActorOf(ActorProps.Create(() => new EffectDelivery(settings, new((one, _) => deliver(one), calls))));
        ExpectMsg<TakeEffects>();
        return delivery;
    }

    private bool Hold(IActorRef delivery, long milliseconds)
    {
        delivery.Tell(new HoldEffects("n1", milliseconds), TestActor);
        return ExpectMsg<EffectsHeld>().WasHeld;
    }
}
