using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Links;

/// <summary>For whom a process waits after its start.</summary>
public sealed class ArrivalTests
{
    private static readonly NodeId[] Unheard = [new("n2")];
    private readonly Arrival _pod = new("raft-0.raft-peers.raft.svc.cluster.local");

    [Fact]
    public void A_process_with_a_DNS_name_waits_for_a_minute_at_most()
    {
        Assert.Equal(Unheard, _pod.Awaited(TimeSpan.FromSeconds(59), Unheard));
        Assert.Empty(_pod.Awaited(TimeSpan.FromSeconds(60), Unheard));
    }

    [Fact]
    public void A_peer_that_appears_after_the_wait_is_not_awaited()
    {
        Assert.Empty(_pod.Awaited(TimeSpan.Zero, []));
        Assert.Empty(_pod.Awaited(TimeSpan.Zero, Unheard));
    }

    [Theory]
    [InlineData("10.0.0.1")]
    [InlineData("[::1]")]
    [InlineData("localhost")]
    [InlineData(null)]
    public void A_process_whose_address_is_in_no_cache_waits_for_nobody(string? host) =>
        Assert.Empty(new Arrival(host).Awaited(TimeSpan.Zero, Unheard));
}
