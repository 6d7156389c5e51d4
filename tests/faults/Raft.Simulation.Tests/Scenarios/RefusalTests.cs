using System.Buffers;
using System.Text.Json;
using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit2;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Simulation.Scenarios;
using Raft.Simulation.Workloads;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>A verb refuses what it can't carry out or check, and a failure names the user's code that caused it.</summary>
public sealed class RefusalTests : TestKit
{
    public static TheoryData<string, Action<SimulatedCluster>> Arguments => new()
    {
        { "list of names is empty", c => c.ExpectTerm(c.Others("n1 n2 n3"), 99) },
        { "list of names is empty", c => c.ExpectApplied("", "a") },
        { "list of names is empty", c => c.Drop<object>(to: "") },
        { "list of names is empty", c => c.Crash(" ") },
        { "No Book travels", c => c.Drop<Book>() },
        { "No Request travels", c => c.Hold<Request>() },
        { "No CommandApplied travels", c => c.Sent<CommandApplied>() },
        { "No String travels", c => c.Held<string>() },
        { "'b' in the log '1:a b' is no term", c => c.ExpectLog("n1", "1:a b") },
        { "'b' in the log '1:a b' is no term", _ => Rpc.AppendEntries(term: 1, entries: "1:a b") },
        { "names n2 twice", c => c.Partition("n1 n2 | n2 n3") },
        { "ScenarioOptions.Clients is 2", c => c.Propose("c3", "a") },
    };

    public static TheoryData<Action<SimulatedCluster>> Expectations =>
    [
        c => c.ExpectNoLeader(),
        c => c.ExpectDown("n1"),
        c => c.ExpectOnDisk("n1", ""),
        c => c.Propose("n1", "a").ExpectUnderWay(),
        c => c.Sent<object>(),
    ];

    public static TheoryData<Action<SimulatedCluster>> VerbsOfRealNodes =>
    [
        c => c.Crash("n1 n2"),
        c => c.Pause("n2"),
        c => c.Restart("n2"),
        c => c.HoldDisk("n2"),
        c => c.ExpectDown("n2"),
        c => c.ExpectOnDisk("n2", ""),
        c => c.ExpectNoLeader("n2"),
        c => c.Propose("n2", "a"),
    ];

    [Theory]
    [MemberData(nameof(Arguments))]
    public void An_argument_that_can_match_nothing_is_refused(string why, Action<SimulatedCluster> verb)
    {
        using var cluster = new SimulatedCluster().Start();
        Fails<ArgumentException>(why, () => verb(cluster));
    }

    [Theory]
    [MemberData(nameof(Expectations))]
    public void Nothing_can_be_expected_before_the_start(Action<SimulatedCluster> expect)
    {
        using var cluster = new SimulatedCluster();
        Fails<InvalidOperationException>("Call Start first", () => expect(cluster));
    }

    [Theory]
    [MemberData(nameof(VerbsOfRealNodes))]
    public void A_played_node_has_no_process_and_no_disk(Action<SimulatedCluster> verb)
    {
        using var cluster = new SimulatedCluster().Start();
        cluster.Play("n2", CreateTestProbe());
        Fails<InvalidOperationException>("An actor plays n2", () => verb(cluster));
        cluster.ExpectTerm("n1", 0);
    }

    [Fact]
    public void Only_an_actor_in_the_thread_of_the_verb_can_play()
    {
        using var cluster = new SimulatedCluster().Start("n1");
        Fails<ArgumentException>("another thread", () => cluster.Play("n2", Sys.ActorOf<Voter>()));
        cluster.Play("n2", ActorOfAsTestActorRef<Voter>());
        cluster.Play("c1", CreateTestProbe().Ref);
        cluster.Elect("n1");
    }

    [Theory]
    [InlineData(true, "can't send String")]
    [InlineData(false, "plays no machine")]
    public void An_invalid_reply_of_an_auto_pilot_fails_the_verb(bool hasSender, string why)
    {
        using var cluster = new SimulatedCluster().Start();
        var probe = CreateTestProbe();
        cluster.Play("n2", probe);
        probe.SetAutoPilot(new DelegateAutoPilot((sender, _) =>
        {
            sender.Tell("yes", hasSender ? probe : ActorRefs.NoSender);
            return AutoPilot.KeepRunning;
        }));
        Fails<ScenarioException>(why, () => cluster.Campaign("n1"));
    }

    [Fact]
    public void A_failed_assertion_of_a_playing_actor_fails_the_verb_unless_the_actor_catches_it()
    {
        using var cluster = new SimulatedCluster().Start();
        var (probe, catches) = (CreateTestProbe(), true);
        cluster.Play("n2", probe);
        probe.SetAutoPilot(new DelegateAutoPilot((_, _) =>
        {
            if (catches) Assert.NotNull(Record.Exception(() => Assert.Fail("caught")));
            else Assert.Fail("too many entries");
            return AutoPilot.KeepRunning;
        }));
        cluster.Elect("n1");

        catches = false;

        Fails<ScenarioException>("too many entries", () => cluster.Heartbeat("n1"));
    }

    [Fact]
    public void A_filter_for_messages_of_a_node_to_itself_and_an_empty_list_of_commands_are_refused()
    {
        using var cluster = new SimulatedCluster().Start();

        Fails<ArgumentException>("nothing to itself", () => cluster.Drop<object>(from: "n1", to: "n1"));
        Fails<ArgumentException>("no command", () => cluster.ProposeAll("n1"));
    }

    [Fact]
    public void Time_cannot_go_back_and_a_message_cannot_be_delivered_zero_times()
    {
        using var cluster = new SimulatedCluster().Start();

        Assert.Throws<ArgumentOutOfRangeException>(() => cluster.Run(TimeSpan.FromSeconds(-1)));
        Assert.Throws<ArgumentOutOfRangeException>(() => cluster.Deliver<object>(times: 0));
    }

    [Fact]
    public void Nodes_with_different_states_have_not_converged_even_after_a_probe_has_led()
    {
        var salt = 0;
        using var cluster = new SimulatedCluster(options: new() { StateMachine = () => new Salted(salt++, null) }).Start();
        LeadAsProbe(cluster, entries: "1");
        cluster.Elect("n1");
        var proposal = cluster.Propose("n1", 1);
        cluster.Heartbeat("n1");

        Fails<ScenarioException>("to have the state of n1", cluster.ExpectConverged);
        Fails<ScenarioException>("it gave null", () => proposal.ExpectDone<string>());
    }

    [Fact]
    public void A_heartbeat_of_a_probe_makes_it_a_leader_and_ends_no_check()
    {
        var salt = 0;
        using var cluster = new SimulatedCluster(options: new() { StateMachine = () => new Salted(0, $"{salt++}") }).Start();
        LeadAsProbe(cluster, entries: "");

        Fails<ScenarioException>("the actor that plays n3 leads term 1", () => cluster.ExpectNoLeader());
        cluster.Elect("n1");
        Assert.Throws<ViolationException>(() =>
        {
            cluster.Propose("n1", 1);
            cluster.Heartbeat("n1");
        });
    }

    [Fact]
    public void A_cluster_with_a_halt_that_nobody_has_expected_has_not_converged()
    {
        using var cluster = new SimulatedCluster().Start();
        cluster.Elect("n1");
        cluster.Propose("n1", "a");
        cluster.Crash("n3");
        cluster.DamageJournal("n3", 1);
        cluster.Start("n3");
        cluster.Heartbeat("n1");

        Fails<ScenarioException>("it has halted", cluster.ExpectConverged);
        cluster.ExpectDown("n3");
        cluster.ExpectConverged();
    }

    [Fact]
    public void Nodes_cannot_share_a_state_machine()
    {
        var one = new Depot();
        using var cluster = new SimulatedCluster(options: new() { StateMachine = () => one });
        Fails<ScenarioException>("the same Depot twice", () => cluster.Start());
    }

    [Theory]
    [InlineData("Apply", "no unexplained failure")]
    [InlineData("TakeSnapshot", "states are writable")]
    [InlineData("Restore", "no unexplained failure")]
    public void An_exception_of_the_state_machine_is_the_cause_of_the_failure(string method, string why)
    {
        using var cluster = Led(method);
        var failure = Fails<ViolationException>(why, () =>
        {
            cluster.Propose("n1", 1);
            cluster.TakeSnapshot("n1");
            cluster.Restart("n1");
        });
        Assert.Equal(method, Assert.IsType<NotSupportedException>(failure.InnerException).Message);
    }

    [Theory]
    [InlineData("n1")]
    [InlineData("c1")]
    public void A_query_that_throws_is_neither_done_nor_unavailable(string via)
    {
        using var cluster = Led("Query");
        var read = cluster.Read(via, 0);
        Assert.IsType<NotSupportedException>(Fails<ScenarioException>("Query threw", read.ExpectUnavailable).InnerException);
        Assert.IsType<NotSupportedException>(Fails<ScenarioException>("Query threw", read.ExpectDone).InnerException);
        cluster.Read("n2", 0).ExpectUnavailable();
    }

    [Fact]
    public void A_condition_that_throws_is_not_blamed_on_a_node()
    {
        using var cluster = Led(broken: "");
        cluster.Drop<AppendEntries>(where: _ => throw new NotSupportedException());
        var failure = Fails<ScenarioException>("'where' on AppendEntries threw", () => cluster.Heartbeat("n1"));
        Assert.IsType<NotSupportedException>(failure.InnerException);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_run_fails_if_the_state_cannot_be_written(bool drawsLimits)
    {
        var options = new SimulationOptions
        {
            Nodes = 3,
            Duration = TimeSpan.FromSeconds(2),
            DrawLimits = drawsLimits,
            Workload = () => new Unwritable(),
        };
        Assert.Equal("states are writable", new Simulator(options).Run(1).Violation?.Check);
    }

    [Fact]
    public void A_run_names_a_query_that_throws()
    {
        var options = new SimulationOptions { Nodes = 3, Duration = TimeSpan.FromSeconds(2), Workload = () => new Unanswering() };

        Assert.Equal("queries are answered", new Simulator(options).Run(1).Violation?.Check);
    }

    [Fact]
    public void A_node_that_is_down_cannot_crash_later()
    {
        using var cluster = new SimulatedCluster().Start("n1");

        Fails<ScenarioException>("n2 is expected to run", () => cluster.CrashAfter("n2", 1));
    }

    [Fact]
    public void A_message_for_a_probe_that_has_stopped_fails_its_verb()
    {
        using var cluster = new SimulatedCluster().Start();
        var voter = ActorOfAsTestActorRef<Voter>();
        cluster.Play("n2", voter);

        voter.Tell(PoisonPill.Instance);

        Fails<ScenarioException>("The actor that plays n2 has stopped", () => cluster.Elect("n1"));
    }

    private static SimulatedCluster Led(string broken)
    {
        var cluster = new SimulatedCluster(options: new() { StateMachine = () => new Depot(broken) }).Start();
        cluster.Elect("n1");
        return cluster;
    }

    private static T Fails<T>(string why, Action verb)
        where T : Exception
    {
        var failure = Assert.Throws<T>(verb);
        Assert.Contains(why, failure.Message, StringComparison.Ordinal);
        return failure;
    }

    private sealed class Unwritable : Workload
    {
        public override IStateMachine CreateStateMachine() => new Depot(nameof(Depot.TakeSnapshot));

        public override Request NextRequest(int client, Random random) => Request.Command(1);
    }

    private sealed class Unanswering : Workload
    {
        public override IStateMachine CreateStateMachine() => new Depot("Query");

        public override Request NextRequest(int client, Random random) => Request.Query(0);
    }

    private sealed class Voter : ReceiveActor
    {
        public Voter()
        {
            Receive<RequestPreVote>(request => Sender.Tell(request.Grant()));
            Receive<RequestVote>(request => Sender.Tell(request.Grant()));
        }
    }

    private void LeadAsProbe(SimulatedCluster cluster, string entries)
    {
        var probe = CreateTestProbe();
        cluster.Play("n3", probe);
        cluster.Run(TimeSpan.FromSeconds(1));
        probe.Send(cluster.RefOf("n1"), Rpc.AppendEntries(term: 1, entries: entries));
    }

    private sealed class Salted(int salt, string? result)
        : RaftStateMachine<int, string?, int, int>(new JsonRaftCodec(JsonSerializerOptions.Default))
    {
        private int _sum;

        protected override string? Unreadable => "";

        protected override string? Apply(CommandContext context, int command)
        {
            _sum += salt;
            return result;
        }

        protected override int Query(int query) => _sum;

        public override void TakeSnapshot(IBufferWriter<byte> snapshot) => snapshot.Write([(byte)_sum]);

        public override void Restore(ReadOnlySequence<byte> snapshot) => _sum = snapshot.FirstSpan[0];
    }
}
