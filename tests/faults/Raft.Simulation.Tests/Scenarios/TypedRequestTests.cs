using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Simulation.Scenarios;
using Raft.Simulation.Workloads;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>Scenarios and workloads speak the types of their state machine, and what it can't read fails the test.</summary>
public sealed class TypedRequestTests
{
    private static readonly ScenarioOptions Own = new() { StateMachine = () => new Bookings() };

    public static TheoryData<string, Action<SimulatedCluster>> Mistakes => new()
    {
        { "Bookings can't read the command 'A1'", c => c.Propose("n1", "A1") },
        { "Bookings can't read the command 'null'", c => c.Propose("c1", "null") },
        { "5 is of type Int32, but Bookings has SeatCommand here", c => c.Propose("n1", 5) },
        { "a JSON string needs its quotes", c => c.Read("n1", "A1") },
        { "Bookings can't read the query 'read'", c => c.Read("n1") },
        { "expected to give 'true', but it gave 'false'", c => c.Propose("n1", new Book("A1")).ExpectDone(true) },
        { "applied commands of n1 is expected to be", c => c.ExpectApplied("n1", new Book("B1")) },
        { "applied commands of n1 is expected to be ''", c => c.ExpectApplied("n1", "") },
    };

    [Fact]
    public void A_scenario_takes_typed_commands_and_results_and_a_string_is_raw_text()
    {
        using var cluster = Booked();
        cluster.Propose("c1", """{"$type":"book","Seat":"A1"}""").ExpectDone("false");
        cluster.Read("n1", "\"A1\"").ExpectDone(1);
        Assert.Equal(0, cluster.ReadStale("n2", "\"B1\"").ExpectDone<long>());
        cluster.Heartbeat("n1");
        cluster.ExpectApplied("n1 n2 n3", new Book("A1"), new Book("A1"));
        cluster.ExpectConverged();
    }

    [Fact]
    public void A_node_that_starts_from_a_snapshot_has_applied_the_commands_in_it()
    {
        using var cluster = Booked();
        cluster.TakeSnapshot("n2");
        cluster.Restart("n2");
        cluster.ExpectApplied("n2", new Book("A1"));
    }

    [Theory]
    [MemberData(nameof(Mistakes))]
    public void A_request_or_a_result_that_does_not_fit_fails_the_scenario(string why, Action<SimulatedCluster> mistake)
    {
        using var cluster = Booked();
        Assert.Contains(why, Assert.Throws<ScenarioException>(() => mistake(cluster)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_given_log_of_a_typed_state_machine_has_no_ops_and_readable_commands()
    {
        using var cluster = new SimulatedCluster(3, options: Own);
        Assert.Throws<ScenarioException>(() => cluster.Given("n1", "1 1:garbage"));
        cluster.Given("n1", "1 1");
        cluster.Start().Elect("n1");
        cluster.ExpectCommit("n1", 3);
        cluster.ExpectApplied("n1", "");
    }

    [Fact]
    public void A_command_that_the_key_value_store_cannot_read_fails_the_scenario()
    {
        using var cluster = new SimulatedCluster(3, options: new() { StateMachine = () => new KeyValueStore() }).Start();
        cluster.Elect("n1");
        var failure = Assert.Throws<ViolationException>(() => cluster.Propose("n1", "garbage"));
        Assert.Equal("requests are readable", failure.Violation.Check);
    }

    [Fact]
    public void A_workload_sends_typed_commands_and_reads_typed_results()
    {
        var workload = new Customers(Request.Command(new Book("A1")));
        Assert.Null(Run(workload).Violation);
        Assert.Equal(1, workload.Sold);
    }

    [Theory]
    [InlineData(RequestType.Command, "Bookings can't read the command 'book'")]
    [InlineData(RequestType.StaleQuery, "Bookings can't read the query 'book'")]
    public void A_request_that_the_state_machine_cannot_read_fails_the_run(RequestType kind, string why)
    {
        var violation = Run(new Customers(new Request(kind, "A1"u8.ToArray(), "book"))).Violation;
        Assert.Equal("requests are readable", violation?.Check);
        Assert.StartsWith(why, violation!.Contradiction, StringComparison.Ordinal);
    }

    private static RunResult Run(Workload workload) =>
        new Simulator(new SimulationOptions { Nodes = 3, Duration = TimeSpan.FromSeconds(3), Workload = () => workload }).Run(1);

    private static SimulatedCluster Booked()
    {
        var cluster = new SimulatedCluster(3, options: Own).Start();
        cluster.Elect("n1");
        cluster.Propose("n1", new Book("A1")).ExpectDone(true);
        cluster.Heartbeat("n1");
        return cluster;
    }

    private sealed class Customers(Request request) : Workload
    {
        public int Sold { get; private set; }

        public override IStateMachine CreateStateMachine() => new Bookings();

        public override Request NextRequest(int client, Random random) => request;

        public override void OnReturned(Operation operation)
        {
            if (operation.Outcome == OperationOutcome.Done && operation.ResultAs<bool>()) Sold++;
        }
    }
}
