using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;

namespace Raft.Actors.Tests.Hosting;

/// <summary>A gateway to a node that says it leads, has a snapshot, and answers queries as the test says.</summary>
internal sealed class OneLeader : IAsyncDisposable
{
    public static readonly LogPoint Last = new(new LogIndex(7), new Term(1), TimeSpan.Zero, default);

    private static readonly NodeId N1 = new("n1");

    private readonly ActorSystem _system;

    public OneLeader(Func<long, ClientReply> answer)
    {
        var port = TestHost.FreePort();
        var remote = ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{port}} }
            """);
        _system = ActorSystem.Create("backups", remote.WithFallback(RaftConfig.Reference));
        _system.ActorOf(Props.Create(() => new Leading(answer)), RaftNodeSupervisor.NameOf(new GroupId("default")));
        Address = $"127.0.0.1:{port}";
        Directory = new NodeDirectory([RaftMember.Parse($"n1={Address}")]);
        Gateway = new RaftGateway(_system, Directory);
    }

    public string Address { get; }

    public NodeDirectory Directory { get; }

    public RaftGateway Gateway { get; }

    public async ValueTask DisposeAsync() => await _system.Terminate();

    private sealed class Leading : ReceiveActor
    {
        public Leading(Func<long, ClientReply> answer)
        {
            var status = new NodeStatus(
                N1, RaftScenario.Cluster, new GroupId("default"), RaftRole.Leader, Last.Term, N1, N1, Last.Index, Last.Index,
                Last.Index, Last.Term, Last.Index, Last.Index, [new MemberStatus(N1, "")], Last.Index.Next(), null, null, false);
            Receive<GetStatus>(_ => Sender.Tell(status));
            Receive<ClientQuery>(query => Sender.Tell(new ClientReplies([answer(query.Queries[0].RequestId)])));
            Receive<TakeSnapshot>(_ => Sender.Tell(new SnapshotTaken(N1, Last.Index, Bytes: 1)));
            Receive<ReadSnapshot>(_ => Sender.Tell(new SnapshotBytes(N1, status.ClusterId, Last, 1, Hash: 0, new byte[1])));
        }
    }
}
