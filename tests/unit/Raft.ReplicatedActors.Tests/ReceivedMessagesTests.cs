using Google.Protobuf;
using Raft.Actors.Effects;
using Raft.Actors.GroupStates;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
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

    [Fact]
    public void Behind_stuck_effects_a_receiver_forgets_ids_and_still_knows_what_it_has_had()
    {
        var (outbox, catalog) = (new Outbox(), new Hosting.ReplicatedActorsOptions().Add<Fixtures.Account>().ToCatalog());
        var (payload, sent) = (new ActorEffect { Call = new Call() }.ToByteArray(), new List<(Call Call, bool IsStuck)>());
        for (var i = 0; i < 2000; i++)
        {
            var now = TimeSpan.FromMilliseconds(100 * (i / 2));
            var effect = new Effect(new Guid(i, 0, 0, new byte[8]), now, payload);
            outbox.Add(effect);
            var (before, between) = (outbox.DeliveredBefore(now), outbox.DeliveredBetween(now));
            var call = catalog.CommandOf(0, effect with { DeliveredBefore = before, DeliveredBetween = between })!.Call;
            sent.Add((call, IsStuck: i % 500 == 1));
            if (sent[^1].IsStuck) continue;
            Assert.True(_received.IsNew(call));
            if (call.Delivered is { } span) _received.OnDelivered(call.Source, span);
            outbox.Remove(effect.Id);
        }

        var restored = new ReceivedMessages();
        restored.Restore(_received.State());

        Assert.Equal(_received.State(), restored.State());
        Assert.Equal((6, 4), restored.State().Select(from => (from.Effects.Count, from.Delivered.Count)).Single());
        Assert.All(sent, one => Assert.Equal(one.IsStuck, restored.IsNew(one.Call)));
    }

    private static Call Message(byte id, long due, long deliveredBefore, string source = "bank-0") => new()
    {
        Source = source,
        Due = due,
        DeliveredBefore = deliveredBefore,
        Effect = ByteString.CopyFrom([.. new byte[15], id]),
    };
}
