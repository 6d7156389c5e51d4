using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>A result is read as the state machine's own type, and then cast or compared.</summary>
public sealed class ResultTests : IDisposable
{
    private readonly SimulatedCluster _cluster =
        new SimulatedCluster(options: new() { StateMachine = () => new Depot() }).Start();

    public ResultTests() => _cluster.Elect("n1");

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_result_is_not_of_the_type_of_its_sibling()
    {
        var request = _cluster.Propose("c1", -1);
        Assert.Equal(request.ExpectDone<DepotResult>(), request.ExpectDone<Declined>());
        Assert.Throws<ScenarioException>(request.ExpectDone<Accepted>);
        Assert.Throws<ScenarioException>(() => request.ExpectDone(new Accepted(0)));
        var operation = Assert.Single(_cluster.Group.Observer.History);
        Assert.Throws<InvalidCastException>(operation.ResultAs<Accepted>);
    }

    [Fact]
    public void An_expected_null_is_met_only_by_null()
    {
        _cluster.Read("n1", 1).ExpectDone(null);
        Assert.Null(_cluster.Read("n1", 1).ExpectDone<decimal?>());
        Assert.Throws<ScenarioException>(() => _cluster.Read("n1", 1).ExpectDone<decimal>());
        Assert.Throws<ScenarioException>(() => _cluster.Read("n1", 0).ExpectDone(null));
    }

    [Fact]
    public void A_result_of_bytes_is_never_null()
    {
        using var texts = new SimulatedCluster().Start();
        texts.Elect("n1");
        Assert.Throws<ArgumentException>(() => texts.Read("n1").ExpectDone(null));
    }

    [Fact]
    public void Equal_values_may_have_different_bytes()
    {
        _cluster.Propose("n1", 2.5m);
        var request = _cluster.Propose("n1", 2.5m);
        request.ExpectDone(new Accepted(5));
        request.ExpectDone("""{"$type":"accepted","Level":5,"Clerk":"Zoë"}""");
        Assert.Throws<ScenarioException>(() => request.ExpectDone("""{"$type":"accepted","Level":5,"Clerk":"Zoe"}"""));
        Assert.Throws<ScenarioException>(() => request.ExpectDone("""{"$type":"accepted","Level":5,"Clark":"Zoë"}"""));
        Assert.Throws<ScenarioException>(() => request.ExpectDone("garbage"));
    }

    [Fact]
    public void A_whole_number_stands_for_a_nullable_decimal()
    {
        _cluster.Propose("n1", 5);
        var read = _cluster.Read("n1", 0);
        read.ExpectDone(5);
        Assert.Throws<ScenarioException>(() => read.ExpectDone(6));
        var refusal = Assert.Throws<ArgumentException>(() => read.ExpectDone(true));
        Assert.Contains("has Decimal? here", refusal.Message, StringComparison.Ordinal);
    }
}
