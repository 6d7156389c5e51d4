using Raft.Actors.Clients;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Slots;

/// <summary>How a client learns where a slot has gone.</summary>
public sealed class RedirectTests
{
    private static readonly Redirect Moved = new() { Next = new SlotMove { Target = 5 } };

    [Fact]
    public void A_redirect_does_not_depend_on_the_text_even_if_it_is_empty() => Assert.All(
        [Moved, new Redirect()],
        sent => Assert.Equal(sent, Redirects.Of(new RequestRefusedException("Other.") { Redirect = Send(sent).Field })));

    [Fact]
    public void A_refusal_without_the_field_is_no_redirect() =>
        Assert.Null(Redirects.Of(new RequestRefusedException(Redirects.Sentence)));

    private static (string Reason, byte[] Field) Send(Redirect redirect)
    {
        (string, byte[]) sent = default;
        Redirects.Send(redirect, (reason, field) => sent = (reason, field));
        return sent;
    }
}
