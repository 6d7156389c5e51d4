using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

/// <summary>The actor that delivers effects; the test is its node.</summary>
public sealed class EffectDeliveryTests() : PatientTestKit(ConfigurationFactory.ParseString("""
    akka.remote.dot-netty.tcp.maximum-frame-size = 1MiB
    raft { node-id = n1, bootstrap-expect = 1 }
    """).WithFallback(RaftConfig.Reference))
{
    [Fact]
    public void An_effect_that_is_emitted_while_the_leader_asks_is_asked_for_next()
    {
        var settings = new RaftSettings(Sys.Settings.Config);
        var delivery = ChildActorOf(ActorProps.Create(() => new EffectDelivery(settings, (_, _) => Task.CompletedTask)));
        ExpectMsg<TakeEffects>();

        delivery.Tell(EffectsEmitted.Instance);
        delivery.Tell(new DueEffects([], NextIn: null));

        ExpectMsg<TakeEffects>();
    }
}
