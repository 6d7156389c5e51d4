using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>A group whose log is from a release which runs every handler on every node.</summary>
public sealed class VersionUpgradeTests : WorkerTests
{
    public VersionUpgradeTests() => Node.PassCommands();

    [Fact]
    public void A_leader_upgrades_the_group_before_its_first_command_although_a_member_is_silent()
    {
        Now(Get("ann").AskAsync(new Add(2)));
        Assert.False(Bank.Machine.LogsDecisions || Bank.Machine.WantsSnapshot);

        Node.MembersFormat = 0;
        Node.FailOver();

        Assert.True(Bank.Machine.LogsDecisions && Bank.Machine.WantsSnapshot);
        Assert.Equal(3, Now(Get("ann").AskAsync(new Add(1))));
        Assert.NotNull(Entries.ParseCommand(Node.Log[^1].Command)!.Decision);
    }

    [Fact]
    public void The_operator_learns_when_the_upgrade_is_over()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        Assert.Equal(0, Bank.Upgrades);

        Node.FailOver();

        Assert.Equal(1, Bank.Upgrades);
    }

    [Fact]
    public void The_operator_learns_it_from_a_node_that_gets_the_upgrade_in_a_snapshot_too()
    {
        using var behind = new Bank();
        Assert.True(behind.StartAsync().IsCompletedSuccessfully);
        Now(Get("ann").AskAsync(new Add(1)));
        Node.FailOver();

        behind.Machine.RestoreFrom(Bank);
        behind.Machine.RestoreFrom(Bank);

        Assert.Equal(1, behind.Upgrades);
    }

    [Fact]
    public void A_new_group_does_not_wait_for_a_member_that_is_silent()
    {
        Node.MembersFormat = 0;
        Node.FailOver();

        Assert.Equal("works", Now(WorkAsync("ann", (_, _) => Task.FromResult("works"))));
    }

    [Fact]
    public void The_first_decision_builds_on_the_commands_before_the_upgrade()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        Now(Get("ann").AskAsync(new Add(2)));
        Node.HoldsCommits = true;
        Node.FailOver();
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
        Node.FailOver();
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
        Node.FailOver();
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
        Node.FailOver();
        var context = new CommandContext(new LogIndex(9));

        Bank.Machine.Apply(context, call);

        Assert.Equal((true, 1), (context.IsVoid, CountOf("ann")));
    }

    [Fact]
    public void An_asynchronous_handler_is_never_replayed_as_a_refusal()
    {
        var old = new ActorCommand { Groups = 1, Version = 1, Call = new Call { Kind = "Worker", Name = "ann", Type = "Tag" } };
        Assert.Throws<InvalidOperationException>(
            () => Bank.Machine.Apply(new CommandContext(new LogIndex(9)), old.ToByteArray()));
    }

    [Fact]
    public void Replicas_that_differed_are_healed_by_the_next_command()
    {
        using var leader = new Bank(options => options.Add<Doubling>(), decides: true);
        var purse = leader.Actors.Get<Doubling>("ann");
        leader.Node.PassCommands();
        Now(purse.AskAsync(new Add(1)));
        Assert.Null(leader.Machine.CaptureCanonical());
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
        Node.FailOver();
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

    [StoredName("Purse")]
    public sealed class Doubling : ReplicatedActor<WorkerState>
    {
        public int Handle(Add add) => State.Count += 2 * add.Count;
    }
}
