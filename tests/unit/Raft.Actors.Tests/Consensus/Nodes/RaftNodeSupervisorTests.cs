using Akka.Actor;
using Akka.TestKit.TestActors;
using Raft.Actors.Configuration;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.Tests.Configuration;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

public sealed class RaftNodeSupervisorTests() : PatientTestKit(RaftConfig.Reference)
{
    [Fact]
    public void A_request_does_not_go_to_a_node_that_is_about_to_stop_for_good()
    {
        var supervisor = Sys.ActorOf(RaftNodeSupervisor.Props(TestSettings.With(""), _ => SimpleEchoActor.Props()));

        supervisor.Tell(new StayDown("it has a twin"));
        supervisor.Tell(GetStatus.Instance, TestActor);

        Assert.Equal("it has a twin", ExpectMsg<NodeDown>().Reason);
    }
}
