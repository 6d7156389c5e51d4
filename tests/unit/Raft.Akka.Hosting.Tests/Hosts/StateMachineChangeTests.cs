using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Serialization;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.StateMachines;

namespace Raft.Hosting.Tests.Hosts;

public sealed class StateMachineChangeTests : IDisposable
{
    /// <summary>The next start replays the log, as after a crash.</summary>
    private const string WithoutSnapshots = "SnapshotAfterBytes=0";

    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_build_with_a_renamed_command_halts_and_a_mended_one_has_everything()
    {
        await using (var first = await StartAsync<Ledger<Pay>>(WithoutSnapshots))
        {
            var ledger = first.Get<IRaftClient<Ledger<Pay>>>();
            Assert.Equal(100, await ledger.ProposeAsync(new Pay(100)));
            await Assert.ThrowsAsync<RequestRefusedException>(() => ledger.Group.ProposeAsync("{\"Cents\":1}"u8.ToArray()));
        }

        await using (var second = await StartAsync<Ledger<Renamed>>())
        {
            await Eventually.TrueAsync(async () =>
                await Record.ExceptionAsync(() => second.Get<RaftGroup>().GetStatusAsync(TimeSpan.FromSeconds(5)))
                    is NodeDownException { Down: var down }
                && down.Reason.Contains("Renamed.Amount has a value", StringComparison.Ordinal)
                && down.Reason.Split("The last resort") is [var remedies, var skip]
                && remedies.Contains("). Nothing is lost: fix the type", StringComparison.Ordinal)
                && skip.Contains("loses it even if it was acknowledged", StringComparison.Ordinal));
        }

        await using var third = await StartAsync<Ledger<Mended>>();
        Assert.Equal(100, await third.Get<IRaftClient<Ledger<Mended>>>().QueryAsync(0));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_new_rule_applies_only_to_the_commands_after_an_orderly_stop()
    {
        await using (var first = await StartAsync<Ledger<Pay>>())
            Assert.Equal(100, await first.Get<IRaftClient<Ledger<Pay>>>().ProposeAsync(new Pay(100)));

        await using var second = await StartAsync<Ledger<Doubled>>();

        Assert.Equal(102, await second.Get<IRaftClient<Ledger<Doubled>>>().ProposeAsync(new Doubled(1)));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_result_or_an_answer_that_JSON_would_alter_does_not_arrive()
    {
        await using var service = await StartAsync<Gate>();
        var gate = service.Get<IRaftClient<Gate>>();

        var result = await Assert.ThrowsAsync<FormatException>(() => gate.ProposeAsync(1));
        var answer = await Assert.ThrowsAsync<RequestRefusedException>(() => gate.QueryAsync(1));

        Assert.StartsWith("The command was applied, but", result.Message, StringComparison.Ordinal);
        Assert.All([result.Message, answer.Message], why => Assert.Contains("Denied", why, StringComparison.Ordinal));
        Assert.Equal(new Verdict(1), await gate.QueryAsync(0));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_state_that_can_not_be_stored_is_named_after_its_first_command_and_keeps_serving()
    {
        await using var service = await StartAsync<Twice>();
        await service.Get<IRaftClient<Twice>>().ProposeAsync(1);

        string? problem = null;
        await Eventually.TrueAsync(async () =>
            (problem = (await service.Get<RaftGroup>().GetStatusAsync(TimeSpan.FromSeconds(5))).SnapshotProblem) is not null);

        Assert.Contains("State[0] and State[1] are the same object", problem, StringComparison.Ordinal);
        Assert.Equal(4, await service.Get<IRaftClient<Twice>>().ProposeAsync(1));
    }

    [Fact]
    public void A_state_with_a_renamed_member_is_not_restored() => Assert.Contains(
        "Renamed.Amount has a value",
        Assert.Throws<FormatException>(() => Restored<List<Renamed>>("""[{"Amount":100}]""")).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_member_of_a_newer_build_is_kept() =>
        Assert.Equal("""[{"Amount":100,"Note":"a"}]""", Restored<List<Pay>>("""[{"Amount":100,"Note":"a"}]"""));

    [Fact]
    public void A_member_that_is_given_up_may_make_way_for_another() =>
        Assert.Equal("""[{"Cents":0}]""", Restored<List<Replaced>>("""[{"Amount":100}]"""));

    [Fact]
    public void A_state_with_fields_stacks_and_sets_is_restored_by_a_build_with_a_new_member()
    {
        var machine = new Holder<Rich>();
        machine.State.Fill();
        var snapshot = new ArrayBufferWriter<byte>();
        machine.TakeSnapshot(snapshot);
        var stored = Encoding.UTF8.GetString(snapshot.WrittenSpan);

        Assert.Equal(stored, Restored<Rich>(stored.Replace("\"New\":7,", "", StringComparison.Ordinal)));
    }

    private static string Restored<TState>(string snapshot)
    {
        var (machine, again) = (new Holder<TState>(), new ArrayBufferWriter<byte>());
        machine.Restore(new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(snapshot)));
        machine.TakeSnapshot(again);
        return Encoding.UTF8.GetString(again.WrittenSpan);
    }

    private Task<Service> StartAsync<TMachine>(params string[] settings)
        where TMachine : IStateMachine => Service.StartAsync(_root, raft => raft.AddStateMachine<TMachine>("ledger"), settings);

    public interface IPayment
    {
        int Sum();
    }

    public sealed record Pay(int Amount) : IPayment
    {
        public int Sum() => Amount;
    }

    public sealed record Renamed(int Cents) : IPayment
    {
        public int Sum() => Cents;
    }

    public sealed record Mended([property: JsonPropertyName("Amount")] int Cents) : IPayment
    {
        public int Sum() => Cents;
    }

    public sealed record Doubled(int Amount) : IPayment
    {
        public int Sum() => 2 * Amount;
    }

    public record Verdict(int Count);

    public sealed record Denied(int Count) : Verdict(Count);

    public sealed class Gate : RaftStateMachine<int, int, Verdict, int, Verdict>
    {
        protected override Verdict Apply(CommandContext context, int command) => new Denied(State += command);

        protected override Verdict Query(int query) => query == 0 ? new Verdict(State) : new Denied(State);
    }

    public sealed class Twice : RaftStateMachine<List<List<int>>, int, int, int, int>
    {
        protected override int Apply(CommandContext context, int command)
        {
            List<int> shared = [command];
            State.AddRange([shared, shared]);
            return State.Count;
        }

        protected override int Query(int query) => State.Count;
    }

    [FormerMember("Amount")]
    public sealed record Replaced(int Cents);

    public sealed class Rich
    {
        private readonly Dictionary<Pay, (int Row, string Name)> _places = [];
        private double _rate;

        public int New { get; set; } = 7;

        public Stack<int> Steps { get; } = [];

        public HashSet<string> Names { get; } = new(StringComparer.OrdinalIgnoreCase);

        public ImmutableHashSet<Pay> Paid { get; private set; } = [];

        public int Count => _places.Count + (double.IsNaN(_rate) ? 1 : 0);

        public void Fill()
        {
            (_places[new Pay(1)], _rate, Paid) = ((1, "a"), double.NaN, [new Pay(1), new Pay(2)]);
            Steps.Push(1);
            Steps.Push(2);
            Names.Add("Ann");
        }
    }

    public sealed class Ledger<TPayment> : RaftStateMachine<int, TPayment, int, int, int>
        where TPayment : IPayment
    {
        protected override int Apply(CommandContext context, TPayment command) => State += command.Sum();

        protected override int Query(int query) => State;
    }

    private sealed class Holder<TState> : RaftStateMachine<TState, int, int, int, int>
    {
        protected override int Apply(CommandContext context, int command) => command;

        protected override int Query(int query) => query;
    }
}
