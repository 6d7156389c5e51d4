using Google.Protobuf;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

public sealed class ReceivedMessagesTests
{
    private readonly ReceivedMessages _received = new();

    [Fact]
    public void A_message_that_comes_again_is_not_new_however_late()
    {
        Assert.True(_received.IsNew(Message(1, due: 10, deliveredBefore: 10)));
        Assert.False(_received.IsNew(Message(1, due: 10, deliveredBefore: 10)));
        Assert.True(_received.IsNew(Message(2, due: 30, deliveredBefore: 20)));
        Assert.False(_received.IsNew(Message(1, due: 10, deliveredBefore: 10)));
    }

    /// <summary>All nodes apply the same command, so one that stops the state machine would stop the group for good.</summary>
    [Fact]
    public void A_wrong_message_does_not_stop_the_state_machine()
    {
        Assert.True(_received.IsNew(Message(1, due: 10, deliveredBefore: 50)));
        Assert.True(_received.IsNew(Message(2, due: 20, deliveredBefore: 10)));

        Assert.True(_received.IsNew(new Call { Source = "bank-0", Due = 30, Effect = ByteString.CopyFromUtf8("short") }));
    }

    /// <summary>The sender's outbox is restored with the message, and its cluster has a new id.</summary>
    [Fact]
    public void A_message_that_its_sender_delivers_again_after_a_restore_is_known()
    {
        Assert.True(_received.IsNew(Message(1, due: 10, deliveredBefore: 10, "0@old")));
        var restored = new ReceivedMessages();
        restored.Restore(_received.State());

        Assert.All([_received, restored], received =>
        {
            Assert.True(received.Has(Message(1, due: 10, deliveredBefore: 10, "0@new")));
            Assert.False(received.Has(Message(2, due: 5, deliveredBefore: 5, "0@new")));
            Assert.False(received.Has(Message(1, due: 10, deliveredBefore: 10, "1@new")));
        });
    }

    private static Call Message(byte id, long due, long deliveredBefore, string source = "bank-0") => new()
    {
        Source = source,
        Due = due,
        DeliveredBefore = deliveredBefore,
        Effect = ByteString.CopyFrom([.. new byte[15], id]),
    };
}
