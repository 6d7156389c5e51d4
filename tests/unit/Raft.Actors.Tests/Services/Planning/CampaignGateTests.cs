using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Xunit;
using static Raft.Actors.Tests.Planning.DamagedService;

namespace Raft.Actors.Tests.Planning;

public sealed class CampaignGateTests : IDisposable
{
    private static readonly ClusterId Recovered = Old.SuccessorAt(new NodeId("n2"));

    private readonly DamagedService _service = new();
    private readonly CampaignGate _gate = new();

    public void Dispose() => _service.Dispose();

    [Fact]
    public async Task A_replica_campaigns_only_when_most_processes_have_answered()
    {
        Assert.False(_gate.Allows(Group, Old));

        Assert.Equal(TimeSpan.Zero, await OpenAsync());

        Assert.True(_gate.Allows(Group, Old));
    }

    [Fact]
    public async Task A_process_that_hears_no_other_one_waits_and_then_lets_its_replicas_campaign()
    {
        _service.Live.Remove("n2");

        Assert.True(await OpenAsync() > TimeSpan.Zero);

        Assert.True(_gate.Allows(Group, Old));
    }

    [Fact]
    public async Task The_only_voter_of_the_system_group_waits_for_nobody()
    {
        _service.Live.Remove("n2");
        _service.Put(Replica("n1", voters: 1) with { GroupId = Settings.Group });

        Assert.Equal(TimeSpan.Zero, await OpenAsync());
    }

    [Fact]
    public async Task A_replica_does_not_campaign_in_a_cluster_that_another_process_knows_to_be_superseded()
    {
        _service.Recovered[Group.Value] = Recovered.Value;

        await OpenAsync();

        Assert.Equal(
            (false, true, true), (_gate.Allows(Group, Old), _gate.Allows(Group, Recovered), _gate.Allows(Settings.Group, Old)));
    }

    [Fact]
    public async Task A_replica_does_not_campaign_in_a_cluster_that_the_catalogue_has_superseded()
    {
        await OpenAsync();
        _service.Place(Recovered, "n2");

        _gate.Follow((await _service.ReadCatalogAsync()).Follower.Reader.Entries.Single());

        Assert.False(_gate.Allows(Group, Old));
    }

    /// <returns>How long it has waited.</returns>
    private async Task<TimeSpan> OpenAsync()
    {
        var context = await _service.ReadCatalogAsync();
        var began = _service.Now;
        await _gate.OpenAsync(context);
        return _service.Now - began;
    }
}
