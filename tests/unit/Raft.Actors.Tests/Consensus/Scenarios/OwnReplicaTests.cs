using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>Linearizable queries that the replica of the client's own process may answer.</summary>
public sealed class OwnReplicaTests : ClientScenario
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void They_go_to_the_leader_for_a_while_if_that_replica_refuses_or_is_silent(bool refuses)
    {
        IReplicaClient client = Client("raft.cluster-id = shop");
        _ = client.QueryNearbyAsync(TextMachine.Bytes("q"), default);
        A.ExpectsQueries(ReadConsistency.Follower, "q");

        if (refuses) A.GivesBack();
        else Advance(A, FailoverAfter);
        A.ExpectsSearch();
        B.ExpectsSearch();
        B.Leads(term: 1);
        B.ExpectsQueries(ReadConsistency.Linearizable, "q");
        B.AnswersQueries("");
        _ = client.QueryNearbyAsync(TextMachine.Bytes("r"), default);
        B.ExpectsQueries(ReadConsistency.Linearizable, "r");
        B.AnswersQueries("");

        Advance(B, refuses ? SearchAfter : 10 * FailoverAfter);
        _ = client.QueryNearbyAsync(TextMachine.Bytes("s"), default);
        A.ExpectsQueries(ReadConsistency.Follower, "s");
    }

    [Fact]
    public void With_read_leases_all_go_there_and_one_that_needs_the_leader_takes_no_other_along()
    {
        var client = Client("raft { cluster-id = shop, lease-reads = all }");
        _ = client.QueryAsync(TextMachine.Bytes("q"));
        A.ExpectsQueries(ReadConsistency.Linearizable, "q");

        A.Answers(id => new RequestRefused(id, "No.") { Code = RefusalCodes.ForLeader });
        A.ExpectsSearch();
        B.ExpectsSearch();
        B.Leads(term: 1);
        B.ExpectsQueries(ReadConsistency.Linearizable, "q");
        _ = client.QueryAsync(TextMachine.Bytes("r"));
        A.ExpectsQueries(ReadConsistency.Linearizable, "r");
    }
}
