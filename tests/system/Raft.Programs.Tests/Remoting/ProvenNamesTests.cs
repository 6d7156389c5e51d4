using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Tcp;
using Xunit;
using static Raft.Programs.Tests.Remoting.Frames;

namespace Raft.Programs.Tests.Remoting;

public sealed class ProvenNamesTests
{
    [Fact]
    public void A_peer_with_many_addresses_displaces_only_its_own_oldest()
    {
        var (node, client) = (new PeerName("raft", PeerKind.Node, "n2"), new PeerName("raft", PeerKind.Client, "c"));
        var names = new ProvenNames();
        names.Add(Origin, node);

        for (var port = 1; port <= ProvenNames.MaxAddressesOfName + 1; port++) names.Add(Origin.WithPort(port), client);

        Assert.Equal((node, null, client), (names.At(Origin), names.At(Origin.WithPort(1)), names.At(Origin.WithPort(2))));
    }
}
