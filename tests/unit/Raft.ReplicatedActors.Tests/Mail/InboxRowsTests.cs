using Google.Protobuf;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Mail;

public sealed class InboxRowsTests
{
    private readonly InboxRows _rows = new(new StateTables());

    [Fact]
    public void Only_the_first_message_of_a_lane_is_due_and_the_next_takes_its_place()
    {
        foreach (var (lane, due) in ((string, int)[])[("ann", 5), ("ann", 1), ("bob", 3)])
            _rows.Append("eve", new InboxMessage { Lane = lane, Due = due });
        Assert.Equal([(3, "bob"), (5, "ann")], _rows.DueOf("eve"));

        _rows.ReplaceFirst("eve", "ann", message: null);

        Assert.Equal([(1, "ann"), (3, "bob")], _rows.DueOf("eve"));
        Assert.Equal(2, _rows.SizeOf("eve").Count);
    }

    [Fact]
    public void A_message_is_found_by_its_id_while_it_is_the_first_of_its_lane()
    {
        var (one, two) = (ByteString.CopyFrom(1), ByteString.CopyFrom(2));
        _rows.Append("eve", new InboxMessage { Lane = "ann", Id = one, Status = InboxStatus.Parked });
        _rows.Append("eve", new InboxMessage { Lane = "ann", Id = two });
        Assert.Equal((1, 0), (_rows.FirstsWith("eve", one).Count(), _rows.FirstsWith("eve", two).Count()));

        _rows.ReplaceFirst("eve", "ann", message: null);

        Assert.Equal((0, 1), (_rows.FirstsWith("eve", one).Count(), _rows.FirstsWith("eve", two).Count()));
    }

    [Fact]
    public void Names_that_begin_alike_share_no_messages()
    {
        _rows.Append("eve", new InboxMessage { Lane = "ann" });
        _rows.Append("eve", new InboxMessage { Lane = "anna" });
        _rows.Append("even", new InboxMessage { Lane = "ann" });

        _rows.ReplaceFirst("eve", "ann", message: null);

        Assert.Equal(["anna"], _rows.All("eve").Select(message => message.Lane));
        Assert.Equal(["eve", "even"], _rows.ActorsFrom(""));
    }
}
