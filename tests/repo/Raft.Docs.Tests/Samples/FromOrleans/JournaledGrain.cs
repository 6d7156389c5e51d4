using System.Text.Json.Serialization;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation;
using Xunit;

namespace Raft.Docs.Tests.Samples.FromOrleans;

/// <summary>docs/from-orleans.md: a state that is folded from its events.</summary>
public sealed class JournaledGrain
{
    private static ActorSimulation Bank => Simulate.Actors(actors => actors.Add<Ledger>()).WithFailovers(new SeedRange(1, 2));

    [Fact]
    public void The_history_has_each_event_once_and_the_state_follows_from_it() => Bank.Test(async test =>
    {
        var ledger = test.Actors.Get<ILedger>("ann");
        Entry[] entries = [new Deposited(100), new Withdrawn(30), new Deposited(5), new Withdrawn(1)];

        foreach (var entry in entries) await ledger.Raise(entry);

        Assert.Equal((74, 4), await ledger.Read());
        Assert.Equal(entries, await ledger.History(0, 4));
        Assert.Equal(entries[1..3], await ledger.History(1, 3));
    });

    [Fact]
    public void Of_two_conditional_events_for_one_version_exactly_one_is_raised() => Bank.Test(async test =>
    {
        var ledger = test.Actors.Get<ILedger>("ann");
        await ledger.Raise(new Deposited(100));
        var (balance, version) = await ledger.Read();

        var (first, second) = (ledger.RaiseIf(version, new Withdrawn(balance)), ledger.RaiseIf(version, new Withdrawn(balance)));

        Assert.NotEqual(await first, await second);
        Assert.Equal((0, 2), await ledger.Read());
    });

    internal interface ILedger : IActor
    {
        Task Raise(Entry entry);

        Task<bool> RaiseIf(int version, Entry entry);

        [ReadOnly]
        Task<List<Entry>> History(int from, int to);

        [ReadOnly]
        Task<(decimal Balance, int Version)> Read();
    }

    internal sealed record Deposited(decimal Amount) : Entry(Amount);

    internal sealed record Withdrawn(decimal Amount) : Entry(Amount);

    [JsonDerivedType(typeof(Deposited), "deposited")]
    [JsonDerivedType(typeof(Withdrawn), "withdrawn")]
    internal abstract record Entry(decimal Amount);

    internal sealed class LedgerState
    {
        public StoredList<Entry> Journal { get; } = new();
        public decimal Balance { get; private set; }

        public void Apply(Entry entry) => Balance += entry is Withdrawn ? -entry.Amount : entry.Amount;
    }

    internal sealed class Ledger : ReplicatedActor<LedgerState>, ILedger
    {
        public async Task Raise(Entry entry)
        {
            State.Journal.Add(entry);
            State.Apply(entry);
        }

        public async Task<bool> RaiseIf(int version, Entry entry)
        {
            if (State.Journal.Count != version) return false;
            await Raise(entry);
            return true;
        }

        public async Task<List<Entry>> History(int from, int to) => State.Journal.GetRange(from, to - from);

        public async Task<(decimal Balance, int Version)> Read() => (State.Balance, State.Journal.Count);
    }
}
