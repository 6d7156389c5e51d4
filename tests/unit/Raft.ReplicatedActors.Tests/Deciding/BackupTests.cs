using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Handlers that call other actors while a backup holds their group.</summary>
public sealed class BackupTests : WorkerTests
{
    [Fact]
    public void A_handler_that_has_begun_to_call_ends_before_the_snapshots_and_no_other_begins()
    {
        var onward = new Work(Script((_, context) => AddAsync(context)));
        var begun = WorkAsync("ann", async (_, context) =>
        {
            await AddAsync(context);
            await Gate.Task;
            return await context.Get<Worker>("cat").AskAsync(onward);
        });

        Assert.Equal("Worker/ann has not finished Work in time", Bank.Hold.Hold(freezes: true));
        var later = WorkAsync("dan", (_, context) => AddAsync(context));
        OpenGate();

        Assert.Equal(("2", 2, false), (Now(begun), CountOf("bob"), later.IsCompleted));
        Assert.Null(Bank.Hold.Hold(freezes: true));
        EndHold();
        Assert.Equal("3", Now(later));
    }

    [Fact]
    public void A_held_handler_goes_on_when_one_that_has_begun_needs_its_actor()
    {
        var begun = WorkAsync("ann", async (_, context) =>
        {
            await AddAsync(context);
            await Gate.Task;
            return $"{await context.Get<Worker>("dan").AskAsync(new Add(7))}";
        });
        Bank.Hold.Hold(freezes: false);
        var held = WorkAsync("dan", (_, context) => AddAsync(context));
        Assert.False(held.IsCompleted);

        OpenGate();

        Assert.Equal(("7", "2", null), (Now(begun), Now(held), Bank.Hold.Hold(freezes: true)));
    }

    [Fact]
    public void A_handler_that_was_called_is_unfinished_although_its_caller_has_ended()
    {
        var onward = new Work(Script(async (_, context) =>
        {
            await AddAsync(context);
            await Gate.Task;
            return "";
        }));
        Now(WorkAsync("ann", (state, context) =>
        {
            _ = context.Get<Worker>("cat").AskAsync(onward);
            return Task.FromResult(state.Text);
        }));

        Assert.Equal("Worker/cat has not finished Work in time", Bank.Hold.Hold(freezes: false));
    }

    [Fact]
    public void A_command_that_an_earlier_leader_began_is_unfinished_before_it_calls_again()
    {
        var work = WorkAsync("ann", async (_, context) =>
        {
            if (Scripts.Seen.Contains("add 1")) await Gate.Task;
            var count = await AddAsync(context);
            await Gate.Task;
            return count;
        });
        Assert.False(Bank.Hold.MayHavePredecessor);

        Node.FailOver();

        Assert.True(Bank.Hold.MayHavePredecessor);
        Assert.Equal("Worker/ann has not finished Work in time", Bank.Hold.Hold(freezes: false));
        OpenGate();
        Assert.Equal(("1", null), (Now(work), Bank.Hold.Hold(freezes: true)));
    }

    [Fact]
    public void After_a_backup_no_leader_runs_an_interrupted_command_that_comes_later_than_the_backup_has_waited()
    {
        Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(1, Now(Get("bob").AskAsync(new Add(1))));
        Node.HoldsHandlers = true;
        var (late, plain) = (WorkAsync("ann", (_, context) => AddAsync(context)), Get("cat").AskAsync(new Add(1)));
        Pass(TimeSpan.FromSeconds(2));
        var timely = WorkAsync("dan", (_, context) => AddAsync(context));
        Pass(TimeSpan.FromSeconds(4));

        Assert.False(Bank.Hold.CutOff(TimeSpan.FromSeconds(5)));
        Node.Run();
        Assert.True(Bank.Hold.CutOff(TimeSpan.FromSeconds(5)));
        Node.HoldsHandlers = false;
        Bank.Restart();

        Assert.Contains("a backup has begun since", Thrown<OutcomeUnknownException>(late), StringComparison.Ordinal);
        Assert.Equal((1, "2"), (Now(plain), Now(timely)));
        Assert.False(Bank.Hold.CutOff(TimeSpan.FromSeconds(5)));
    }

    [Fact]
    public void Without_a_backup_an_interrupted_command_is_run_however_late_it_comes()
    {
        Node.HoldsHandlers = true;
        var late = WorkAsync("ann", (_, context) => AddAsync(context));
        Node.HoldsHandlers = false;
        Bank.Now += TimeSpan.FromMinutes(1);

        Node.FailOver();

        Assert.Equal("1", Now(late));
    }

    [Fact]
    public void A_call_that_arrives_while_the_snapshots_are_taken_spoils_the_backup()
    {
        Assert.Null(Bank.Hold.Hold(freezes: true));
        var call = new Call { Kind = "Worker", Name = "bob", Type = "Add", Message = ByteString.CopyFromUtf8("{}") };
        call.Chain.Add("Worker/on a former leader");

        Now(Node.ProposeAsync(new ActorCommand { Groups = 1, Version = 1, Call = call }.ToByteArray()));

        Assert.Equal("Worker/bob has not finished Add in time", Bank.Hold.Hold(freezes: true));
        EndHold();
        Assert.Null(Bank.Hold.Hold(freezes: true));
    }

    [Fact]
    public void A_handler_gets_no_answer_while_the_snapshots_are_taken_and_its_time_stands_still()
    {
        Assert.Null(Bank.Hold.Hold(freezes: true));
        var slow = WorkAsync("ann", async (_, context) => $"{await context.Get<Worker>("bob").AskAsync(new GetCount())}");

        Pass(TimeSpan.FromMinutes(1));

        Assert.False(slow.IsCompleted);
        EndHold();
        Assert.Equal("0", Now(slow));
    }

    [Fact]
    public void Backups_that_fail_because_a_handler_hangs_do_not_give_it_its_time_again()
    {
        var hanging = WorkAsync("ann", async (_, context) =>
        {
            await AddAsync(context);
            await Gate.Task;
            return "";
        });

        for (var backup = 0; backup < 2; backup++)
        {
            Assert.NotNull(Bank.Hold.Hold(freezes: false));
            Pass(TimeSpan.FromSeconds(10));
            EndHold();
            Pass(TimeSpan.FromSeconds(20));
        }

        Assert.Contains("HandlerTimeout", Thrown<ActorFailedException>(hanging), StringComparison.Ordinal);
        Assert.Null(Bank.Hold.Hold(freezes: true));
    }

    private void EndHold()
    {
        Bank.Hold.Open();
        Node.Run();
    }

    private static async Task<string> AddAsync(ActorContext context) =>
        $"{await context.Get<Worker>("bob").AskAsync(new Add(1))}";
}
