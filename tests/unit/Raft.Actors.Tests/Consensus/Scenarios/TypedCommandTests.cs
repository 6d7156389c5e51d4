using System.Buffers;
using System.Text.Json;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A typed command is applied as it was written, or not at all.</summary>
public sealed class TypedCommandTests : RaftScenario
{
    private const string Hundred = """{"Amount":100}""";

    private static readonly KeyedCommand Key = new(new IdempotencyKey("first"));

    private Func<IStateMachine> _build = () => new Ledger<Pay, long>();

    private interface IPayment
    {
        int Sum();
    }

    [Theory]
    [InlineData("garbage", "not a valid Pay")]
    [InlineData("null", "can't be null")]
    [InlineData("""{"Amount":100,"IsDryRun":true}""", "Pay.IsDryRun has a value that this build does not read")]
    [InlineData("""{"Amount":100,"Kind":2}""", "Kind has no member 2")]
    public void A_leader_refuses_a_command_that_it_would_misread(string command, string why)
    {
        Leader(members: 1);

        Client.Proposes(command);

        Assert.Contains(why, Client.Expects<RequestRefused>().Reason, StringComparison.Ordinal);
        Client.ExpectsApplied(Client.Proposes(Hundred), "100");
        Assert.Equal(2, Status().LastLogIndex.Value);
    }

    [Fact]
    public void A_query_that_would_be_misread_is_refused()
    {
        Leader(members: 1);

        Client.Asks("""{"Cents":1}""");

        Assert.Contains("Pay.Cents", Client.Expects<RequestRefused>().Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_build_with_a_renamed_member_halts_at_the_command_and_changes_nothing(bool followsSnapshot)
    {
        Leader(members: 1);
        if (followsSnapshot) Snapshot();
        Client.ExpectsApplied(Client.Proposes(Hundred), "100");

        Deploy(() => new Ledger<Renamed, long>());

        var reason = HaltReason();
        Assert.Contains("""put [JsonPropertyName("Amount")] on it""", reason, StringComparison.Ordinal);
        Assert.Contains("set raft.skip-commands to", reason, StringComparison.Ordinal);
        _build = () => new Ledger<Pay, long>();
        Start(members: 1);
        Settle();
        WinElection(members: 1);
        Client.ExpectsAnswer(Client.Asks("{}"), "100");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_build_with_a_shifted_enum_halts_at_a_command_that_has_it(bool followsSnapshot)
    {
        Leader(members: 1);
        if (followsSnapshot) Snapshot();
        Client.ExpectsApplied(Client.Proposes("""{"Amount":100,"Kind":1}"""), "100");

        Deploy(() => new Ledger<Shifted.Pay, long>());

        Assert.Contains("Kind has stored Debit as 1, which is Refund", HaltReason(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_build_with_a_shifted_enum_halts_at_a_snapshot_that_has_it()
    {
        _build = () => new Ledger<Pay, Kind>();
        Leader(members: 1);
        Client.ExpectsApplied(Client.Proposes("""{"Amount":1}"""), "1");
        Snapshot();

        _build = () => new Ledger<Pay, Shifted.Kind>();
        Crash();
        AdvanceUnwatched(RestartPause);

        Assert.Contains("Kind has stored Debit as 1, which is Refund", HaltReason(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_repetition_gets_its_first_answer_from_a_build_that_can_not_read_it()
    {
        Leader(members: 1);
        Client.ExpectsApplied(Client.Proposes(Hundred, Key), "100");
        Snapshot();

        Deploy(() => new Ledger<Renamed, long>());

        Settle();
        Client.ExpectsApplied(Client.Proposes(Hundred, Key), "100");
    }

    [Fact]
    public void Commands_that_no_leader_has_checked_are_applied_as_before_and_stay_in_the_log()
    {
        Leader([Entry(1, 1, "garbage"), Entry(2, 1, """{"Amount":100,"Other":1}""")], members: 1);

        Client.ExpectsAnswer(Client.Asks("{}"), "100");
        Assert.Contains(Warnings(), warning => warning.Contains("can't read command", StringComparison.Ordinal));
        Assert.Equal(0, Status().SnapshotIndex.Value);
    }

    [Fact]
    public void A_snapshot_replaces_unchecked_commands_before_a_later_build_can_misread_them()
    {
        Leader([Entry(1, 1, Hundred)], members: 1);
        Client.ExpectsAnswer(Client.Asks("{}"), "100");

        Deploy(() => new Ledger<Renamed, long>());

        Settle();
        Client.ExpectsAnswer(Client.Asks("{}"), "100");
    }

    [Fact]
    public void A_leader_of_an_earlier_release_may_append_garbage_after_a_checked_term()
    {
        Node(term: 2);
        var checking = new LogEntry(new LogIndex(1), new Term(1), EntryKind.NoOp, TextMachine.Bytes("{}"));

        N2.Appends(term: 2, previous: (0, 0), [checking, Entry(2, 2, "garbage"), Entry(3, 2, Hundred)], commit: 3);

        Client.ExpectsAnswer(Client.Asks("{}", ReadConsistency.Stale), "100");
    }

    [Fact]
    public void A_build_whose_replay_gives_other_results_halts_and_the_former_one_has_everything()
    {
        using var folder = new MarkerFolder();
        Leader(members: 1, settings: folder.Setting);
        Client.ExpectsApplied(Client.Proposes(Hundred), "100");

        Deploy(() => new Ledger<Doubled, long>());

        Assert.Contains("up to entry 2 have given other results", HaltReason(), StringComparison.Ordinal);
        Assert.Equal("100", SumAfterStart(() => new Ledger<Pay, long>(), folder.Setting));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void Another_comparison_version_accepts_the_new_results(int version)
    {
        using var folder = new MarkerFolder();
        Leader(members: 1, settings: folder.Setting);
        Client.ExpectsApplied(Client.Proposes(Hundred), "100");
        Deploy(() => new Ledger<Doubled, long>());
        HaltReason();

        Assert.Equal("200", SumAfterStart(_build, $"{folder.Setting}, raft.comparison-version = {version}"));
    }

    [Fact]
    public void The_commands_in_a_snapshot_keep_their_meaning()
    {
        using var folder = new MarkerFolder();
        Leader(members: 1, settings: folder.Setting);
        Client.ExpectsApplied(Client.Proposes(Hundred), "100");
        Snapshot();

        Deploy(() => new Ledger<Doubled, long>());

        Settle();
        Client.ExpectsApplied(Client.Proposes(Hundred), "300");
    }

    private protected override IStateMachine Wrap(TextMachine machine) => _build();

    private string SumAfterStart(Func<IStateMachine> build, string settings)
    {
        _build = build;
        Start(members: 1, settings);
        Settle();
        WinElection(members: 1);
        Client.Asks("{}");
        return TextMachine.Text(Client.Expects<QueryAnswered>().Result);
    }

    private void Snapshot()
    {
        Tell(TakeSnapshot.Instance, CreateTestProbe().Ref);
        Assert.Equal(Status().LastLogIndex, Status().SnapshotIndex);
    }

    private void Deploy(Func<IStateMachine> build)
    {
        _build = build;
        CrashAndRestart();
        AdvanceUnwatched(ElectionTimeout);
    }

    internal enum Kind
    {
        Credit,
        Debit,
    }

    private sealed record Pay(int Amount, Kind Kind) : IPayment
    {
        public int Sum() => Amount;
    }

    private sealed record Renamed(int Cents, Kind Kind) : IPayment
    {
        public int Sum() => Cents;
    }

    private sealed record Doubled(int Amount, Kind Kind) : IPayment
    {
        public int Sum() => 2 * Amount;
    }

    private sealed class MarkerFolder : IDisposable
    {
        private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("raft-marker-");

        public string Setting => $"raft.apply-marker-folder = {HoconText.Quoted(_folder.FullName)}";

        public void Dispose() => _folder.Delete(recursive: true);
    }

    private static class Shifted
    {
        public enum Kind
        {
            Credit,
            Refund,
            Debit,
        }

        public sealed record Pay(int Amount, Kind Kind) : IPayment
        {
            public int Sum() => Amount;
        }
    }

    /// <summary>Its snapshot is its sum as a <typeparamref name="TStored"/>.</summary>
    private sealed class Ledger<TPayment, TStored>()
        : RaftStateMachine<TPayment, long, TPayment, long>(new JsonRaftCodec(JsonSerializerOptions.Default))
        where TPayment : IPayment
    {
        private long _sum;

        protected override long Unreadable => -1;

        public override void TakeSnapshot(IBufferWriter<byte> snapshot) =>
            Codec.Write(snapshot, JsonSerializer.SerializeToElement(_sum).Deserialize<TStored>());

        public override void Restore(ReadOnlySequence<byte> snapshot) =>
            _sum = JsonSerializer.SerializeToElement(Codec.Read<TStored>(snapshot)).GetInt64();

        protected override long Apply(CommandContext context, TPayment command) => _sum += command.Sum();

        protected override long Query(TPayment query) => _sum;
    }
}
