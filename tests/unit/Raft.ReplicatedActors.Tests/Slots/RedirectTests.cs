using Raft.Actors.Clients;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Slots;

/// <summary>How a client learns where a slot has gone, also in a rolling upgrade.</summary>
public sealed class RedirectTests
{
    private const string OfEarlierRelease = "The actors are now spread over further groups, which this client can't reach: "
        + "upgrade it, or turn placement on. Route: CgIQBQ==";

    private static readonly Redirect Moved = new() { Next = new SlotMove { Target = 5 } };

    [Fact]
    public void A_redirect_does_not_depend_on_the_text_even_if_it_is_empty() => Assert.All(
        [Moved, new Redirect()],
        sent => Assert.Equal(sent, Redirects.Of(new RequestRefusedException("Other.") { Redirect = Send(sent).Field })));

    [Fact]
    public void A_client_of_a8431fab_gets_the_text_that_it_follows() => Assert.Equal(OfEarlierRelease, Send(Moved).Reason);

    [Fact]
    public void The_text_of_a_leader_of_a8431fab_is_a_redirect_and_no_other_is()
    {
        Assert.Equal(Moved, Redirects.Of(new RequestRefusedException(OfEarlierRelease)));
        Assert.Null(Redirects.Of(new RequestRefusedException(Redirects.Sentence)));
    }

    private static (string Reason, byte[] Field) Send(Redirect redirect)
    {
        (string, byte[]) sent = default;
        Redirects.Send(redirect, (reason, field) => sent = (reason, field));
        return sent;
    }
}
