using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>What the holder of a read lease may assume of queries and of entries that it has not applied.</summary>
public sealed class ActorScopesTests
{
    private static readonly Decision OfTwo = new()
    {
        OutcomeCase = (int)Outcome.OutcomeOneofCase.Result,
        Changes = { new ActorChange { Kind = "Account", Name = "a" }, new ActorChange { Kind = "Card", Name = "b" } },
    };

    [Fact]
    public void Only_a_call_is_confined_to_its_actor()
    {
        ActorQuery[] others = [new() { List = new() }, new() { Search = new() }, new() { Poll = new() }, new()];

        Assert.Equal(ActorKey.Of("Card", "b"), PartOf(new() { Call = new() { Kind = "Card", Name = "b" } }));
        Assert.All(others, query => Assert.Null(PartOf(query)));
    }

    [Fact]
    public void A_transaction_changes_all_its_actors() =>
        Assert.Equal([ActorKey.Of("Account", "a"), ActorKey.Of("Card", "b")], PartsOf(new() { Decision = OfTwo }));

    [Fact]
    public void Any_other_entry_may_change_everything()
    {
        ActorCommand[] others =
        [
            new() { Decision = new(OfTwo) { Detach = new() } },
            new() { Decision = new(OfTwo) { Resync = new() } },
            new() { Decision = new() { BytesInParts = 9 } },
            new() { Part = new() },
            new() { Move = new() },
            new() { Call = new() { Kind = "Card", Name = "b" } },
        ];

        Assert.All(others, command => Assert.Null(PartsOf(command)));
        Assert.Null(ActorScopes.All.OfCommand(new byte[] { 0xFF }));
    }

    private static string? PartOf(ActorQuery query) => ActorScopes.All.OfQuery(query.ToByteArray());

    private static IEnumerable<string>? PartsOf(ActorCommand command) => ActorScopes.All.OfCommand(command.ToByteArray());
}
