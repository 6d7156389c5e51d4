using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>The leader runs a handler once, and the log has what came out.</summary>
public sealed class DecisionTests : WorkerTests
{
    [Fact]
    public void Fixing_a_bug_does_not_rewrite_history()
    {
        using var buggy = new Bank(options => options.Add<BuggyPurse>(), decides: true);
        var purse = buggy.Actors.Get<BuggyPurse>("ann");
        Now(purse.AskAsync(new Add(100)));
        for (var i = 0; i < 3; i++) Thrown<ActorFailedException>(purse.AskAsync(new Add(-30)));

        var mended = Replica(new ReplicatedActorsOptions().Add<MendedPurse>(), buggy.Node.Log);

        Assert.Equal(buggy.Snapshot(), SnapshotOf(mended));
    }

    [Fact]
    public void A_replica_needs_none_of_the_handlers_to_reach_the_same_bytes()
    {
        Now(Get("ann").AskAsync(new Tag(Guid.NewGuid())));
        Now(WorkAsync("ann", (state, _) => Task.FromResult(state.Text = $"{Guid.NewGuid()}")));
        Assert.True(Bank["bob"].TellAsync(new Remember("interest", TimeSpan.FromDays(1), 3)).IsCompletedSuccessfully);

        Assert.Equal(Bank.Snapshot(), SnapshotOf(Replica(new ReplicatedActorsOptions().Add<MendedPurse>(), Node.Log)));
    }

    [Fact]
    public void A_replica_that_starts_from_a_snapshot_writes_the_same_bytes_as_one_that_does_not()
    {
        var work = new Work(Script(async (_, context) =>
        {
            context.Publish(new Receipt(context.Name, 1));
            context.RemindEvery("daily", TimeSpan.FromDays(1), new Add(1));
            context.Tell<Worker>("cat", new Add(1));
            return $"{await context.Get<Worker>("bob").AskAsync(new Add(1))}";
        }));
        Now(Get("zoe").AskAsync(work));
        _ = Bank.BeginDelivery();
        Now(Get("ann").AskAsync(work));
        var (replica, applied) = (Replica(new ReplicatedActorsOptions().Add<MendedPurse>(), []), Node.Log.Count);
        replica.RestoreFrom(Bank);

        Pass(TimeSpan.FromDays(2));
        _ = Bank.BeginDelivery();
        Now(Get("ann").AskAsync(work));
        Apply(replica, Node.Log.Skip(applied));

        Assert.Equal(Bank.Snapshot(), SnapshotOf(replica));
    }

    [Fact]
    public void A_busy_actor_does_not_wait_for_commits_and_nobody_sees_what_is_not_committed()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        Node.HoldsCommits = true;

        Task<int>[] calls = [Get("ann").AskAsync(new Add(2)), Get("ann").AskAsync(new Add(-9)), Get("ann").AskAsync(new Add(4))];

        Assert.Equal((3, 1), (Node.Uncommitted, CountOf("ann")));
        Assert.DoesNotContain(calls, call => call.IsCompleted);
        Node.Commit();
        Assert.Equal((3, 7, 7), (Now(calls[0]), Now(calls[2]), CountOf("ann")));
        Thrown<ActorRefusedException>(calls[1]);
    }

    [Fact]
    public void Commands_that_have_queued_up_run_in_their_order_each_on_the_state_of_the_one_before()
    {
        _ = WorkAsync("ann", async (_, _) =>
        {
            await Gate.Task;
            return "";
        });
        Task<int>[] calls = [.. Enumerable.Range(0, 200).Select(i => Get("ann").AskAsync(new Add(i == 70 ? -999 : 1)))];

        OpenGate();

        Assert.Equal(Enumerable.Range(1, 199), calls.Where(call => !call.IsFaulted).Select(Now));
    }

    [Fact]
    public void An_asynchronous_handler_sees_only_committed_state_because_it_can_tell_others()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        Node.HoldsCommits = true;
        _ = Get("ann").AskAsync(new Add(2));
        var seen = new List<int>();

        _ = WorkAsync("ann", (state, _) =>
        {
            seen.Add(state.Count);
            return Task.FromResult("");
        });

        Assert.Empty(seen);
        Node.Commit();
        Assert.Equal([3], seen);
    }

    [Fact]
    public void A_new_leader_starts_from_what_is_committed_and_each_command_takes_effect_once()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        Node.HoldsCommits = true;
        Task<int>[] calls = [Get("ann").AskAsync(new Add(2)), Get("ann").AskAsync(new Add(4))];

        Node.FailOver();
        Node.Commit();

        Assert.Equal((3, 7, 7), (Now(calls[0]), Now(calls[1]), CountOf("ann")));
    }

    [Theory]
    [InlineData(4, 15)]
    [InlineData(-12, 11)]
    public void What_rests_on_a_decision_that_is_not_applied_is_decided_again_even_a_refusal(int then, int count)
    {
        Now(Get("ann").AskAsync(new Add(11)));
        Node.HoldsCommits = true;
        _ = Get("ann").AskAsync(new Add(-10));
        _ = Get("ann").AskAsync(new Add(then));
        var last = Get("ann").AskAsync(new Add(-5));

        Node.HoldsCommits = false;
        Node.ExpireNext();

        Assert.Equal((count - 5, count - 5), (Now(last), CountOf("ann")));
    }

    [Fact]
    public void A_command_does_not_build_on_a_deletion_that_may_not_be_applied()
    {
        Node.PassCommands();
        Now(Bank["ann"].AskAsync(new Deposit(100)));
        Node.MembersFormat = 0;
        Node.FailOver();
        Node.HoldsCommits = true;
        _ = Bank["ann"].TellAsync(new Close());
        var deposit = Bank["ann"].AskAsync(new Deposit(1));

        Node.HoldsCommits = false;
        Node.ExpireNext();

        Assert.Equal(101, Now(deposit));
    }

    [Fact]
    public void A_decision_of_another_term_is_void()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        var replica = Replica(new ReplicatedActorsOptions().Add<MendedPurse>(), Node.Log.SkipLast(1));
        var context = new CommandContext(new LogIndex(9), new Term(2));

        replica.Apply(context, Node.Log[^1].Command);

        Assert.True(context.IsVoid);
        Assert.Empty(replica.Actors);
    }

    [Fact]
    public void A_message_that_comes_again_while_it_is_pending_reaches_its_handler_once()
    {
        Now(WorkAsync("ann", (_, context) =>
        {
            context.Tell<Worker>("bob", new Add(5));
            return Task.FromResult("");
        }));
        Node.HoldsCommits = true;

        var delivery = Bank.BeginDelivery();
        Node.HoldsCommits = false;
        Node.Run();

        Assert.True(delivery.IsCompletedSuccessfully);
        Assert.Equal(5, CountOf("bob"));
        Assert.Single(Scripts.Seen, "add 5");
    }

    [Fact]
    public void A_reminder_that_a_pending_command_cancels_does_not_come()
    {
        _ = Bank["ann"].TellAsync(new Remember("interest", TimeSpan.Zero, 3));
        Node.HoldsCommits = true;
        _ = Bank["ann"].TellAsync(new Forget("interest"));

        _ = Bank.BeginDelivery();
        Node.HoldsCommits = false;
        Node.Run();

        Assert.Equal(0, Now(Bank.BalanceOfAsync("ann")));
    }

    [Fact]
    public void A_reminder_comes_although_a_later_command_is_pending()
    {
        _ = Bank["ann"].TellAsync(new Remember("interest", TimeSpan.Zero, 3));
        Node.HoldsCommits = true;
        _ = Bank["ann"].AskAsync(new Deposit(1));

        _ = Bank.BeginDelivery();
        Node.HoldsCommits = false;
        Node.Run();

        Assert.Equal(4, Now(Bank.BalanceOfAsync("ann")));
    }

    [Theory]
    [InlineData(1 << 20)]
    [InlineData(10 << 20)]
    public void A_large_state_goes_in_parts_and_a_small_change_to_it_is_a_small_entry(int length)
    {
        Assert.True(Get("ann").TellAsync(new Fill(length)).IsCompletedSuccessfully);
        var entries = Node.Log.Count;

        Assert.Equal(1, Now(Get("ann").AskAsync(new Add(1))));

        Assert.InRange(Assert.Single(Node.Log.Skip(entries)).Command.Length, 1, 200);
        Assert.InRange(Assert.Single(Bank.Machine.Actors).Record.State.Length, length, length + 100);
    }

    [Fact]
    public void A_snapshot_between_the_parts_of_a_decision_has_them()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        (Node.MaxDecisionBytes, Node.HoldsCommits) = (200, true);
        _ = Get("ann").TellAsync(new Fill(1000));
        Node.Commit(2);
        var (replica, applied) = (Replica(new ReplicatedActorsOptions().Add<MendedPurse>(), []), Node.Log.Count);
        replica.RestoreFrom(Bank);

        Node.Commit();
        Apply(replica, Node.Log.Skip(applied));

        Assert.Equal(Bank.Snapshot(), SnapshotOf(replica));
    }

    [Fact]
    public void The_parts_of_a_former_leader_do_not_mix_with_those_of_the_next()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        (Node.MaxDecisionBytes, Node.HoldsCommits) = (200, true);
        var fill = Get("bob").TellAsync(new Fill(1000));
        Node.Commit(2);

        Node.FailOver();
        Node.Commit();

        Assert.True(fill.IsCompletedSuccessfully);
    }

    [Fact]
    public void A_client_can_not_send_a_decision()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        var forged = new ActorCommand { Groups = 1, Version = 1, Decision = new Decision() };

        Thrown<RequestRefusedException>(Bank.ProposeAsync(forged.ToByteArray(), CancellationToken.None));
    }

    [Fact]
    public async Task An_operator_sees_the_decided_commands_and_their_senders()
    {
        await Bank["ann"].AskAsync(new Deposit(10));
        await Bank["ann"].AskAsync(new Transfer("bob", -3));
        await Bank.DeliverAsync();

        var ann = await Bank.Inspector.FindAsync("Account", "ann");

        Assert.Equal(["Deposit", "Transfer", "Deposit"], ann.Commands.Select(command => command.Message));
        Assert.Equal(2, ann.Commands.Select(command => command.Sender).Distinct().Count());
    }

    private static ActorStateMachine Replica(ReplicatedActorsOptions options, IEnumerable<LogEntry> log)
    {
        options.Groups = 1;
        var machine = new ActorStateMachine(options.ToCatalog(), 10, new RecentCommands(0, () => default), (e, _) => throw e);
        Apply(machine, log);
        return machine;
    }

    private static void Apply(ActorStateMachine machine, IEnumerable<LogEntry> log)
    {
        foreach (var entry in log) machine.Apply(new CommandContext(entry.Index, entry.Term, entry.Time), entry.Command);
    }

    private static byte[] SnapshotOf(ActorStateMachine machine)
    {
        var snapshot = new ArrayBufferWriter<byte>();
        ((IStateMachine)machine).TakeSnapshot(snapshot);
        return snapshot.WrittenSpan.ToArray();
    }

    [StoredName("Purse")]
    public sealed class BuggyPurse : ReplicatedActor<WorkerState>
    {
        public int Handle(Add add) => add.Count < 0 ? throw new InvalidOperationException("A bug.") : State.Count += add.Count;
    }

    [StoredName("Purse")]
    public sealed class MendedPurse : ReplicatedActor<WorkerState>
    {
        public int Handle(Add add) => State.Count += add.Count;
    }
}
