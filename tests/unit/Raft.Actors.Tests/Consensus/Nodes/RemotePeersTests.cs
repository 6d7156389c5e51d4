using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

public sealed class RemotePeersTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly RaftMember N2 = new(new NodeId("n2"), "127.0.0.1", 4711);

    private readonly ActorSystem _system = ActorSystem.Create("raft", ConfigurationFactory.ParseString("""
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0, maximum-frame-size = 1MiB }
        raft { node-id = n1, bootstrap-expect = 3 }
        """).WithFallback(RaftConfig.Reference));

    public RemotePeersTests() => SharedLinks.Of(_system).Start(new RaftSettings(_system.Settings.Config));

    public void Dispose() => _system.Dispose();

    [Fact]
    public void A_peer_is_reached_through_its_supervisor_which_stays_when_the_node_starts_again()
    {
        var peers = new RemotePeers(
            (ExtendedActorSystem)_system, new GroupId("default"), new NodeDirectory([N2]), SharedLinks.Of(_system));

        Assert.Equal("akka.tcp://raft@127.0.0.1:4711/user/raft-default", peers[N2.Id].Path.ToSerializationFormat());
    }

    /// <summary>Then the heartbeats of all groups fit into one message.</summary>
    [Fact]
    public void All_groups_of_a_process_send_their_heartbeats_at_the_same_times()
    {
        var interval = TimeSpan.FromSeconds(1000);
        TimeSpan NextOf(string group)
        {
            var peers = new RemotePeers(
                (ExtendedActorSystem)_system, new GroupId(group), new NodeDirectory([N2]), SharedLinks.Of(_system));
            return peers.UntilHeartbeat(interval) + _system.Scheduler.MonotonicClock;
        }

        Assert.Equal(NextOf("orders") / interval, NextOf("stock") / interval, tolerance: 0.1);
        Assert.Equal(Math.Round(NextOf("orders") / interval), NextOf("orders") / interval, tolerance: 0.1);
    }

    /// <summary>The cause; if this fails, Akka.Remote has fixed it.</summary>
    [Fact]
    public async Task Akka_remembers_the_actor_that_a_path_led_to_after_it_has_stopped()
    {
        var found = new TaskCompletionSource<(IActorRef Second, IActorRef ByPath)>();

        new Thread(() => found.SetResult(StartTwice())) { IsBackground = true }.Start();

        var (second, byPath) = await found.Task.WaitAsync(Patience);
        Assert.NotEqual(second, byPath);
    }

    /// <summary>Blocks, because Akka remembers per thread.</summary>
    private (IActorRef Second, IActorRef ByPath) StartTwice()
    {
        var provider = ((ExtendedActorSystem)_system).Provider;
        var first = _system.ActorOf(Props.Create(() => new Ear()), "ear");
        var path = first.Path.ToStringWithAddress(provider.DefaultAddress);
        provider.ResolveActorRef(path);
        first.GracefulStop(Patience).GetAwaiter().GetResult();

        // Whoever watches an actor learns of its end before its parent has released the name.
        var parent = (ActorRefWithCell)((ExtendedActorSystem)_system).Guardian;
        SpinWait.SpinUntil(() => parent.GetSingleChild("ear").IsNobody(), Patience);
        return (_system.ActorOf(Props.Create(() => new Ear()), "ear"), provider.ResolveActorRef(path));
    }

    private sealed class Ear : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            // It only has to exist.
        }
    }
}
