using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A rolling upgrade starts from release 0.5.</summary>
public sealed class OldReleaseTests : RaftScenario
{
    private const string OfRelease04 = "46a4d977";
    private const string OfRelease05 = "c5b9f638";

    private protected override PeerReleases Releases { get; } = new();

    private AppendEntries Append =>
        new(Cluster, N2.Id, new Term(2), LogIndex.Zero, Term.Zero, [], LogIndex.Zero, round: 1) { Journal = new(0, 5) };

    private LinkProbe OldProbe => new(N2.Id, HearsNothing: false);

    [Theory]
    [InlineData("536c7bf7", "0.2")]
    [InlineData("580c5d5d", "0.3")]
    [InlineData(OfRelease04, "0.4")]
    public void A_node_of_a_release_before_the_last_is_refused_and_both_learn_how_to_upgrade(string protocol, string release)
    {
        Node();
        Tells(protocol);

        N2.Sends(Append);

        var reason = N2.Expects<RpcRefused>().Reason;
        Assert.EndsWith(
            $"n2 runs release {release}, and a rolling upgrade starts from 0.5. Stop all nodes, and then start the new release "
            + "on each: it opens their data.",
            reason);
        Assert.Contains(reason, Assert.Single(Warnings()));
        Assert.Null(Status().LeaderId);
    }

    [Fact]
    public void A_node_of_the_first_release_is_refused_although_it_sends_no_probes()
    {
        Node();

        N2.Sends(Append with { Journal = default });

        Assert.Contains("n2 runs release 0.1", N2.Expects<RpcRefused>().Reason);
    }

    [Fact]
    public void A_node_of_the_last_release_is_followed_and_asked_only_until_it_has_answered()
    {
        Node();
        Assert.True(Releases.OnProbe(OldProbe));
        Tells(OfRelease05);

        N2.Sends(Append);

        N2.Expects<AppendAccepted>();
        Assert.False(Releases.OnProbe(OldProbe));
    }

    [Fact]
    public void A_refused_node_is_asked_again_and_followed_once_it_runs_the_last_release()
    {
        Node();
        Tells(OfRelease04);
        Assert.True(Releases.OnProbe(OldProbe));
        Tells(OfRelease05);

        N2.Sends(Append);

        N2.Expects<AppendAccepted>();
    }

    [Fact]
    public void A_refused_node_is_followed_once_its_probe_names_this_release()
    {
        Node();
        Tells(OfRelease04);
        Assert.False(Releases.OnProbe(OldProbe with { Release = PeerReleases.Own }));

        N2.Sends(Append);

        N2.Expects<AppendAccepted>();
    }

    private void Tells(string protocol) =>
        Releases.OnDiagnostics(new NodeDiagnostics(N2.Id, [], [new NamedText("protocol", protocol)], [], Disk: null));
}
