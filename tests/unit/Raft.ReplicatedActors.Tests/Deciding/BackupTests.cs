using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Handlers that call other actors while a backup holds their group.</summary>
public sealed class BackupTests : WorkerTests
{
    [Fact]
    public void A_backup_waits_for_no_handler_and_its_copy_finishes_each_one()
    {
        _ = WorkAsync("ann", async (state, context) =>
        {
            await AddAsync(context);
            await Gate.Task;
            return state.Text = await AddAsync(context);
        });

        Assert.Null(Bank.Hold.Hold(freezes: true));
        using var restored = Scripts.NewBank();
        restored.Restart(from: Bank);
        Node.StepDown();
        Gate.SetResult();
        restored.Node.Run();

        Assert.Equal(2, Now(restored.Actors.Get<Worker>("bob").AskAsync(new GetCount())));
        Assert.Equal(0, restored.Machine.Store.Records.OpenCount);
    }

    [Fact]
    public void A_handler_gets_no_answer_while_the_snapshots_are_taken_and_its_time_stands_still()
    {
        Assert.Null(Bank.Hold.Hold(freezes: true));
        var slow = WorkAsync("ann", async (_, context) => $"{await context.Get<Worker>("bob").AskAsync(new GetCount())}");

        Pass(TimeSpan.FromMinutes(1));

        Assert.False(slow.IsCompleted);
        Bank.Hold.Open();
        Node.Run();
        Assert.Equal("0", Now(slow));
    }

    [Fact]
    public void Backups_do_not_give_a_handler_that_hangs_its_time_again()
    {
        var hanging = WorkAsync("ann", async (_, _) =>
        {
            await Gate.Task;
            return "";
        });

        for (var backup = 0; backup < 2; backup++)
        {
            Assert.Null(Bank.Hold.Hold(freezes: false));
            Pass(TimeSpan.FromSeconds(10));
            Bank.Hold.Open();
            Pass(TimeSpan.FromSeconds(20));
        }

        Assert.Contains("HandlerTimeout", Thrown<ActorFailedException>(hanging), StringComparison.Ordinal);
    }

    [Fact]
    public void A_group_gives_no_backup_while_a_member_may_run_handlers_without_records()
    {
        Node.MembersFormat = Formats.Rows;
        Now(Get("bob").AskAsync(new Add(1)));

        Assert.Equal("not all its members have started with this release", Bank.Hold.Hold(freezes: true));
    }

    [Fact]
    public void A_group_gives_no_backup_between_two_terms()
    {
        Node.StepDown();

        Assert.Equal("its leader has yet to apply the log", Bank.Hold.Hold(freezes: true));
        Node.FailOver();
        Assert.Null(Bank.Hold.Hold(freezes: true));
    }

    private static async Task<string> AddAsync(ActorContext context) =>
        $"{await context.Get<Worker>("bob").AskAsync(new Add(1))}";
}
