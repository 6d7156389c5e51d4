using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Deciding;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Tests.Fixtures;
using Raft.ReplicatedActors.Upgrades;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>A group that has members of a release which runs every handler on every node, and then has none.</summary>
public sealed class VersionUpgradeTests : WorkerTests
{
    public VersionUpgradeTests() => Node.Readers = DecisionReaders.SomeCannot;

    [Fact]
    public void The_log_has_the_commands_themselves_until_all_members_read_decisions()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        Learn(DecisionReaders.Unknown);
        Now(Get("ann").AskAsync(new Add(1)));
        Assert.Equal([false, true, true], Node.Log.Select(entry => Entries.ParseCommand(entry.Command)!.Call is not null));
        Assert.False(Bank.Machine.LogsDecisions || Bank.Machine.WantsSnapshot);

        Learn(DecisionReaders.All);

        Assert.True(Bank.Machine.LogsDecisions && Bank.Machine.WantsSnapshot);
        Assert.Equal(3, Now(Get("ann").AskAsync(new Add(1))));
        Assert.NotNull(Entries.ParseCommand(Node.Log[^1].Command)!.Decision);
    }

    [Fact]
    public void The_operator_learns_when_the_upgrade_is_over()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        Assert.Equal(0, Bank.Upgrades);

        Learn(DecisionReaders.All);

        Assert.Equal(1, Bank.Upgrades);
    }

    [Fact]
    public void The_operator_learns_it_from_a_node_that_gets_the_upgrade_in_a_snapshot_too()
    {
        using var behind = new Bank();
        Assert.True(behind.StartAsync().IsCompletedSuccessfully);
        Now(Get("ann").AskAsync(new Add(1)));
        Learn(DecisionReaders.All);

        behind.Machine.RestoreFrom(Bank);
        behind.Machine.RestoreFrom(Bank);

        Assert.Equal(1, behind.Upgrades);
    }

    [Fact]
    public void The_operator_learns_once_in_a_term_who_holds_up_the_upgrade_and_can_ask_until_it_is_done()
    {
        for (var i = 0; i < 2; i++)
        {
            Now(Get("ann").AskAsync(new Add(1)));
            Pass(LeaderUpgrade.ReportDelay);
        }

        Assert.Equal(["n3"], Bank.Awaited);
        Assert.Equal(["n3"], Now(Bank.Inspector.GetOverviewAsync()).Unswitched["accounts-0"]);

        Node.FailOver();
        Learn(DecisionReaders.All);
        Pass(LeaderUpgrade.ReportDelay);

        Assert.Single(Bank.Awaited);
        Assert.Empty(Now(Bank.Inspector.GetOverviewAsync()).Unswitched);
    }

    [Fact]
    public void A_new_group_does_not_wait_for_a_member_that_is_silent()
    {
        Node.Readers = DecisionReaders.Unknown;

        Assert.Equal("works", Now(WorkAsync("ann", (_, _) => Task.FromResult("works"))));
    }

    [Fact]
    public void The_first_decision_builds_on_the_commands_before_the_upgrade()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        Node.HoldsCommits = true;
        _ = Get("ann").AskAsync(new Add(2));
        Learn(DecisionReaders.All);
        var after = Get("ann").AskAsync(new Add(4));

        Node.HoldsCommits = false;
        Node.Run();

        Assert.Equal((7, 7), (Now(after), CountOf("ann")));
        Assert.Equal(Node.Log[^4], Assert.Single(Node.Log, entry => Entries.ParseCommand(entry.Command)?.VersionUpgrade != null));
        Assert.NotEmpty(Entries.ParseCommand(Node.Log[^1].Command)!.Decision.Shapes);
    }

    [Fact]
    public async Task Reminders_and_undelivered_messages_cross_the_upgrade()
    {
        await Bank["ann"].AskAsync(new Deposit(10));
        await Bank["ann"].AskAsync(new Transfer("bob", 4));
        await Bank["ann"].TellAsync(new Remember("interest", TimeSpan.FromDays(1), 3));
        Learn(DecisionReaders.All);
        await Bank["ann"].AskAsync(new Deposit(10));

        Pass(TimeSpan.FromDays(1));
        await Bank.DeliverAsync();

        Assert.Equal((19, 4), (await Bank.BalanceOfAsync("ann"), await Bank.BalanceOfAsync("bob")));
    }

    /// <summary>This bank is not upgraded, and delivers each message twice.</summary>
    [Fact]
    public async Task A_message_that_an_operator_has_skipped_comes_back_and_its_repetition_reaches_no_handler()
    {
        using var bank = new Bank();
        await bank["ann"].AskAsync(new Deposit(10));
        await bank["ann"].AskAsync(new Transfer("bob", 3));
        bank.SkipsNext = true;
        await bank.DeliverAsync();
        Assert.Equal((10, 0), (await bank.BalanceOfAsync("ann"), await bank.BalanceOfAsync("bob")));
    }

    /// <summary>It stops at a version above its own, in an entry with its number of groups and in a snapshot.</summary>
    [Fact]
    public void The_upgrade_and_later_snapshots_stop_an_earlier_release()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        Learn(DecisionReaders.All);
        var snapshot = new ReadOnlySequence<byte>(Bank.Snapshot());

        var upgrade = Node.Log.Select(e => Entries.ParseCommand(e.Command)).Single(one => one?.VersionUpgrade is not null);
        Assert.True(upgrade is { Groups: 1, Version: int.MaxValue, RaiseVersion: not null });
        Assert.True(SnapshotRecords.TryRead(SnapshotHeader.Parser, ref snapshot, out var header));
        Assert.Equal(int.MaxValue, header.Version);
        Bank.Restart();
        Assert.Equal((1, true), (Bank.Machine.Version, Bank.Machine.LogsDecisions));
    }

    [Fact]
    public void A_command_that_a_former_release_appends_after_the_upgrade_runs_no_handler()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        var call = Node.Log[^1].Command;
        Learn(DecisionReaders.All);
        var context = new CommandContext(new LogIndex(9));

        Bank.Machine.Apply(context, call);

        Assert.Equal((true, 1), (context.IsVoid, CountOf("ann")));
    }

    [Fact]
    public void An_asynchronous_handler_is_refused_before_the_upgrade_and_never_replayed_as_a_refusal()
    {
        Assert.Equal(
            "The asynchronous handler of Tag is available only when all members of the group run this release of "
            + "Raft.ReplicatedActors.",
            Thrown<RequestRefusedException>(Get("ann").AskAsync(new Tag(default))));

        var old = new ActorCommand { Groups = 1, Version = 1, Call = new Call { Kind = "Worker", Name = "ann", Type = "Tag" } };
        Assert.Throws<InvalidOperationException>(
            () => Bank.Machine.Apply(new CommandContext(new LogIndex(9)), old.ToByteArray()));
    }

    [Fact]
    public void Replicas_that_differed_are_healed_by_the_next_command()
    {
        using var leader = new Bank(options => options.Add<Doubling>(), decides: true);
        var purse = leader.Actors.Get<Doubling>("ann");
        leader.Node.Readers = DecisionReaders.SomeCannot;
        Now(purse.AskAsync(new Add(1)));
        Assert.Null(leader.Machine.CaptureCanonical());
        leader.Node.Readers = DecisionReaders.All;
        leader.Node.FailOver();

        Assert.NotEqual(BytesOf(leader.Machine.CaptureCanonical()!), BytesOf(FollowerOf(leader).CaptureCanonical()!));
        Now(purse.AskAsync(new Add(0)));
        Assert.Equal(BytesOf(leader.Machine.Capture()), BytesOf(FollowerOf(leader).CaptureCanonical()!));
    }

    [Fact]
    public async Task A_message_with_a_newer_version_raises_that_of_the_group_before_its_handler_is_looked_up()
    {
        static void Second(ReplicatedActorsOptions options) => options.Add<VersionTests.Savings>().Version = 2;
        using var sender = new Bank(Second, decides: true);
        using var receiver = new Bank(Second, decides: true);
        Node.Readers = DecisionReaders.All;
        await Bank["ann"].AskAsync(new Deposit(5));
        receiver.Machine.RestoreFrom(Bank);

        await sender.Actors.Get<VersionTests.Savings>("ann").TellAsync(new VersionTests.Share("bob"));
        await sender.DeliverAsync(to: receiver);

        Assert.Equal(2, receiver.Machine.Version);
        Assert.Contains("Savings/bob", receiver.Machine.Actors.Select(actor => actor.Key));
    }

    private static ActorStateMachine FollowerOf(Bank leader)
    {
        var catalog = new ReplicatedActorsOptions { Groups = 1 }.Add<DecisionTests.MendedPurse>().ToCatalog();
        var follower = new ActorStateMachine(catalog, 10, new RecentCommands(0, () => default), (e, _) => throw e);
        foreach (var entry in leader.Node.Log) follower.Apply(new CommandContext(entry.Index, entry.Term), entry.Command);
        return follower;
    }

    private static byte[] BytesOf(IStateCapture capture)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (capture) capture.WriteNext(bytes, int.MaxValue);
        return bytes.WrittenSpan.ToArray();
    }

    private void Learn(DecisionReaders readers)
    {
        Node.Readers = readers;
        Bank.Machine.OnReadersChanged();
        Node.Run();
    }

    [StoredName("Purse")]
    public sealed class Doubling : ReplicatedActor<WorkerState>
    {
        public int Handle(Add add) => State.Count += 2 * add.Count;
    }
}
