using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Raft.ReplicatedActors.Tests.Time;
using Xunit;
using static Raft.ReplicatedActors.Tests.Time.Alarms;

namespace Raft.ReplicatedActors.Tests.Slots;

/// <summary>Until its slots are repaired, a recovered group may have outdated copies of actors that have left.</summary>
public sealed class RecoveredGroupTests : IDisposable
{
    private readonly Bank _bank = NewBank();

    public void Dispose() => _bank.Dispose();

    [Fact]
    public async Task A_reminder_waits_for_the_repair()
    {
        await _bank.TellAsync(new RingAt("bell", Start.AddSeconds(10)));
        Recover();

        _bank.At(10);
        _bank.AreSlotsRepaired = true;
        _bank.At(20);

        Assert.Equal(["ring 20"], await _bank.RungAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Each_node_tells_a_query_to_wait_for_the_repair(bool isLeader)
    {
        await _bank["a"].AskAsync(new Deposit(1));
        Recover();
        if (!isLeader) _bank.Node.StepDown();
        var query = new ActorQuery { Call = new Call { Kind = nameof(Account), Name = "a", Type = nameof(GetBalance) } };

        var refused = await Assert.ThrowsAsync<RequestRefusedException>(
            () => _bank.QueryAsync(query.ToByteArray(), ReadConsistency.Linearizable, CancellationToken.None));

        Assert.Equal(new Redirect(), Redirects.Of(refused));
    }

    private void Recover()
    {
        _bank.AreSlotsRepaired = false;
        _bank.Node.Cluster = new ClusterId("recovered");
        _bank.Node.FailOver();
    }
}
