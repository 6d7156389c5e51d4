using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Deciding;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Slots;

/// <summary>Work for an actor between the decision that its slot leaves and the commit of that decision.</summary>
public sealed class LeavingSlotTests : WorkerTests
{
    private readonly int _slot;

    public LeavingSlotTests()
    {
        _slot = Bank.Catalog.SlotOf("Worker", "ann");
        Now(Get("ann").AskAsync(new Add(1)));
        Now(StepAsync(new MoveStep { Prepare = new() }));
        Scripts.Seen.Clear();
    }

    [Fact]
    public void An_unfinished_command_in_the_format_without_records_moves_with_its_slot_instead_of_running()
    {
        var call = Bank.Catalog.CallOf(Bank.Catalog.Find("Worker")!, "ann", new Add(5), key: null);
        var (id, command) = (ByteString.CopyFrom(new byte[16]), new ActorCommand { Call = call }.ToByteString());
        var open = new OpenCommand { Id = id, Slot = _slot, Actor = "Worker/ann", Command = command };
        Bank.Machine.Store.Calls.Open.Add(open);
        Bank.AreSlotsRepaired = false;
        Bank.Restart();
        BeginToLeave();

        Bank.AreSlotsRepaired = true;
        Pass(TimeSpan.FromSeconds(1));
        Node.Commit();

        Assert.DoesNotContain("add 5", Scripts.Seen);
        Assert.Equal([open], Entries.ParseHandoff(Assert.Single(Bank.Handoffs).Data)!.Shared.OpenCommands);
    }

    [Fact]
    public void The_messages_of_a_deleted_actor_hold_back_those_of_the_next_one_with_its_name_after_a_move()
    {
        Now(WorkAsync("ann", (_, context) =>
        {
            context.Tell<Worker>("bob", new Append("farewell"));
            context.Delete();
            return Task.FromResult("");
        }));
        Bank.Restart();

        BeginToLeave();
        Node.Commit();

        var lane = Assert.Single(Entries.ParseHandoff(Assert.Single(Bank.Handoffs).Data)!.Lanes);
        Assert.Equal(("Worker/ann", "Worker/bob"), (lane.Sender, lane.Receiver));
    }

    private void BeginToLeave()
    {
        Node.HoldsCommits = true;
        var slots = new SlotSpan { First = _slot, End = _slot + 1 };
        _ = StepAsync(new MoveStep { Begin = new BeginHandoff { Target = 1, Forgotten = slots, TargetFormat = int.MaxValue } });
    }

    private Task<Applied<ReadOnlyMemory<byte>>> StepAsync(MoveStep step)
    {
        var command = Bank.Catalog.NewCommand();
        command.Move = step;
        return Node.ProposeAsync(command.ToByteArray());
    }
}
