using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Messages of actors that come again.</summary>
public sealed class RepeatedMessageTests : WorkerTests
{
    private const string Recovered = "0@recovered";

    private string Original => $"0@{Node.Cluster}";

    /// <summary>The node that survives may lag in the sender's group, whose outbox then has delivered messages again.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_message_whose_id_the_receiver_has_forgotten_is_not_handled_again_after_a_recovery(bool isRefusal)
    {
        Call[] sent = [.. Enumerable.Range(0, 3).Select(_ => isRefusal ? SendRefusal() : Send(new Add(1)))];
        Deliver(sent[0], Original, due: 10);
        Deliver(sent[1], Original, due: 20);

        foreach (var (number, call) in sent.Index()) Deliver(call, Recovered, due: 10 * (number + 1));

        Assert.Equal(3, CountOf(sent[0].Name));
    }

    [Fact]
    public void A_message_of_the_recovered_group_is_handled_although_its_time_has_passed_in_the_former_one()
    {
        Deliver(Send(new Add(1)), Original, due: 20);
        Node.Cluster = new("recovered");
        Node.FailOver();

        Deliver(Send(new Add(1)), Original, due: 10);

        Assert.Equal(2, CountOf("bob"));
    }

    [Fact]
    public void A_message_that_comes_again_leaves_its_receiver_the_object_and_the_timers()
    {
        Now(WorkAsync("bob", (_, context) =>
        {
            context.StartTimer("tick", TimeSpan.FromSeconds(1), new Add(10));
            return Task.FromResult("");
        }));
        var message = Send(new Add(1));

        Deliver(message, Original, due: 10);
        Deliver(message, Original, due: 10);
        Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(11, CountOf("bob"));
    }

    [Fact]
    public void A_message_from_before_the_upgrade_that_comes_again_after_a_restore_is_not_handled_again()
    {
        Node.PassCommands();
        var message = AddOne();

        Deliver(message, Original, due: 10);
        Node.FailOver();
        Deliver(message, Recovered, due: 10);

        Assert.Equal(1, CountOf("bob"));
        Assert.Single(Node.Log, entry => Entries.ParseCommand(entry.Command)!.Call is not null);
    }

    /// <summary>Its nodes have acknowledged what came of it, and those that are not upgraded yet have that state.</summary>
    [Fact]
    public void A_message_that_db5aba17_handled_twice_is_replayed_twice()
    {
        Node.PassCommands();
        var message = AddOne();

        Bank.Machine.Apply(new CommandContext(new LogIndex(1)), CommandOf(message, Original, due: 10));
        Bank.Machine.Apply(new CommandContext(new LogIndex(2)), CommandOf(message, Recovered, due: 10));

        Assert.Equal(2, CountOf("bob"));
    }

    [Fact]
    public void A_message_passes_a_queue_that_is_full_of_commands_whose_calls_must_follow_it()
    {
        Assert.True(Bank.Machine.IsAwaited(CommandOf(AddOne(), Original, due: 10)));
        Assert.False(Bank.Machine.IsAwaited(CommandOf(AddOne(), source: "", due: 0)));
    }

    private static Call AddOne() => new()
    {
        Kind = nameof(Worker),
        Name = "bob",
        Type = nameof(Add),
        Message = ByteString.CopyFromUtf8("""{"Count":1}"""),
        Effect = ActorKey.Bytes(Guid.NewGuid()),
    };

    private static byte[] CommandOf(Call call, string source, long due) =>
        new ActorCommand { Groups = 1, Version = 1, Call = new Call(call) { Source = source, Due = due, DeliveredBefore = due } }
            .ToByteArray();

    private static Call CallOf(ByteString effect) =>
        new(ActorEffect.Parser.ParseFrom(effect).Call) { Effect = ActorKey.Bytes(Guid.NewGuid()) };

    private Decision Newest() => Entries.ParseCommand(Node.Log[^1].Command)!.Decision;

    private Call Send(Add message)
    {
        Now(WorkAsync("ann", (_, context) =>
        {
            context.Tell<Worker>("bob", message, ifRefused: new Add(1));
            return Task.FromResult("");
        }));
        return CallOf(Newest().Changes[0].Steps[0].Emit);
    }

    private Call SendRefusal()
    {
        Deliver(Send(new Add(-1)), "another@group", due: 0);
        return CallOf(Newest().Effects[0]);
    }

    private void Deliver(Call call, string source, long due) => Now(Node.ProposeAsync(CommandOf(call, source, due)));
}
