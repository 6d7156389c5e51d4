using Google.Protobuf;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>Idempotency keys take their part of the quota until they expire.</summary>
public sealed class KeyQuotaTests : RaftScenario
{
    private const string Quota = "raft.max-state-bytes = 600";

    private static readonly Command Put = new() { Put = new Put { Key = "a", Value = ByteString.CopyFromUtf8("1") } };

    private bool _isSized = true;

    [Fact]
    public void Over_the_quota_a_new_key_is_refused_and_a_repetition_and_a_deletion_are_not()
    {
        var first = Fill();

        var refusal = Assert.IsType<ReadOnly>(Send(Put, "new"));

        Assert.True(refusal.LacksSpace);
        Assert.Contains("raft.idempotency-key-lifetime", refusal.Reason, StringComparison.Ordinal);
        Assert.Equal(first, Assert.IsType<CommandApplied>(Send(Put, "0")).Index);
        Assert.IsType<CommandApplied>(Send(Put, "own;raft-ttl=70"));
        Assert.IsType<CommandApplied>(Send(new Command { Delete = new Delete { Key = "a" } }, "delete"));
    }

    [Fact]
    public void Over_the_quota_another_caller_does_not_get_the_answer_either()
    {
        Fill(owner: "ann");

        Assert.IsType<RequestRefused>(Send(Put, "0", owner: "bob"));
        Assert.IsType<CommandApplied>(Send(Put, "0", owner: "ann"));
    }

    [Fact]
    public void A_state_machine_that_does_not_know_its_size_still_takes_commands_without_a_key()
    {
        _isSized = false;
        Fill();

        Assert.IsType<ReadOnly>(Send(Put, "new"));
        Client.Proposes("x");
        Client.Expects<CommandApplied>();
    }

    [Fact]
    public void An_idle_group_records_its_time_once_an_hour_and_gets_the_space_back_when_the_keys_expire()
    {
        Fill(settings: "raft.hibernate-after = 1s");
        var entries = Log.Count;

        for (var minutes = 0; minutes < 23 * 60; minutes += 30) Advance(TimeSpan.FromMinutes(30));
        Assert.NotNull(Status().SpaceAlarm);
        for (var minutes = 0; minutes < 4 * 60; minutes += 30) Advance(TimeSpan.FromMinutes(30));

        Assert.Equal((null, entries + 24), (Status().SpaceAlarm, Log.Count));
    }

    [Fact]
    public void An_idle_leader_goes_on_until_all_expired_keys_are_gone()
    {
        const int Keys = (2 * KeyTable.RemovedByNoOp) + 1;
        _isSized = false;
        EstablishedLeader(members: 1, settings: "raft.idempotency-key-lifetime = 5m");
        Proposal Keyed(int key) => new(key, TextMachine.Bytes("x")) { Origin = new KeyedCommand(new($"{key}")) };
        Tell(new Propose([.. Enumerable.Range(1, Keys).Select(Keyed)]), CreateTestProbe().Ref);

        Advance(TimeSpan.FromMinutes(5));
        for (var beat = 0; beat < 5; beat++) HeartbeatIntervalPasses();

        Assert.Equal(2 + Keys + 3, Status().LastLogIndex.Value);
    }

    private protected override IStateMachine Wrap(TextMachine machine) => _isSized ? new KeyValueStore() : machine;

    /// <returns>The index of the first write.</returns>
    private LogIndex Fill(string? owner = null, string settings = "")
    {
        EstablishedLeader(members: 1, settings: $"{Quota}\n{settings}");
        var first = Assert.IsType<CommandApplied>(Send(Put, "0", owner)).Index;
        for (var key = 1; Status().SpaceAlarm is null; key++)
            Assert.Equal((true, true), (Send(Put, $"{key}") is CommandApplied, key < 5));
        return first;
    }

    private ClientReply Send(Command command, string key, string? owner = null)
    {
        Client.Proposes(new Proposal(1, command.ToByteArray()) { Origin = new KeyedCommand(new(key) { Owner = owner }) });
        return Client.ExpectsReply();
    }
}
