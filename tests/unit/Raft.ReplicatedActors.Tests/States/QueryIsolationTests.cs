using System.Buffers;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>A query that changes the state fails without a trace, and an immutable state is not read again.</summary>
public sealed class QueryIsolationTests
{
    private static readonly string[] Kinds = ["sort", "pop", "assign", "reset", "element", "private"];

    public static IEnumerable<object[]> Mistakes => Kinds.SelectMany(kind => new object[][] { [kind, true], [kind, false] });

    [Theory]
    [MemberData(nameof(Mistakes))]
    public async Task A_query_that_changes_the_state_fails_and_leaves_no_trace(string mistake, bool isJson)
    {
        using var bank = NewBank<Pile>(isJson);
        var pile = bank.Actors.Get<Pile>("ann");
        await pile.TellAsync(new Create());
        var stored = await pile.AskAsync(new Look("nothing"));

        await FailsAsync(pile.AskAsync(new Look(mistake)));

        Assert.Equal(stored, await pile.AskAsync(new Look("nothing")));
    }

    [Theory]
    [InlineData("assign")]
    [InlineData("private")]
    public async Task So_does_one_whose_actor_does_not_exist(string mistake)
    {
        using var bank = NewBank<Pile>(isJson: true);

        await FailsAsync(bank.Actors.Get<Pile>("ann").AskAsync(new Look(mistake)));
    }

    [Fact]
    public async Task So_does_one_within_a_transaction()
    {
        using var bank = NewBank<Pile>(isJson: true);

        await FailsAsync(bank.Actors.Get<Pile>("ann").TellAsync(new Inspect("bob", "private")));
    }

    [Theory]
    [InlineData("field")]
    [InlineData("rotate")]
    public async Task A_query_does_not_see_what_an_earlier_one_has_changed_in_a_readonly_field(string mistake)
    {
        using var bank = NewBank<Pile>(isJson: true);
        var pile = bank.Actors.Get<Pile>("ann");
        await pile.TellAsync(new Create());
        var stored = await pile.AskAsync(new Look("nothing"));

        Assert.NotEqual(stored, await pile.AskAsync(new Look(mistake)));

        Assert.Equal(stored, await pile.AskAsync(new Look("nothing")));
    }

    [Fact]
    public async Task Members_that_are_written_differently_each_time_are_no_change()
    {
        using var bank = NewBank<Vault>(isJson: true);
        var vault = bank.Actors.Get<Vault>("ann");
        await vault.TellAsync(new Create());

        Assert.Equal("secret", await vault.AskAsync(new Look("nothing")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_immutable_state_is_read_again_only_after_a_query_has_replaced_it(bool isJson)
    {
        using var bank = NewBank<Ledger>(isJson);
        var ledger = bank.Actors.Get<Ledger>("ann");
        await ledger.TellAsync(new Create());

        Assert.Equal("1, new", await ledger.AskAsync(new Look("nothing")));
        Assert.Equal("1, known", await ledger.AskAsync(new Look("nothing")));
        await FailsAsync(ledger.AskAsync(new Look("assign")));
        Assert.Equal("1, new", await ledger.AskAsync(new Look("nothing")));
    }

    [Theory]
    [InlineData("state")]
    [InlineData("element")]
    public async Task A_query_fails_if_a_mapper_sets_an_init_only_member(string target)
    {
        using var bank = NewBank<Ledger>(isJson: true);
        var ledger = bank.Actors.Get<Ledger>("ann");
        await ledger.TellAsync(new Create());

        await FailsAsync(ledger.AskAsync(new Map(target)));

        Assert.Equal("opened", await ledger.AskAsync(new Map("nothing")));
    }

    [Fact]
    public void A_change_is_noticed_in_any_immutable_collection()
    {
        Func<Entry, object>[] holders =
        [
            entry => ImmutableArray.Create(entry),
            entry => ImmutableDictionary<int, (int, Entry)>.Empty.Add(1, (1, entry)),
            entry => ImmutableSortedDictionary<string, ImmutableQueue<Entry>>.Empty.Add("a", [entry]),
            entry => new Dictionary<string, Entry> { ["a"] = entry }.ToFrozenDictionary(),
        ];
        Assert.All(holders, hold =>
        {
            var entry = new Entry("opened", DateTimeOffset.UnixEpoch);
            var members = new MemberSnapshot(new Holder<object>(hold(entry)));
            Assert.True(members.IsCurrent);

            typeof(Entry).GetProperty(nameof(Entry.Time))!.SetValue(entry, value: null);

            Assert.False(members.IsCurrent);
        });
    }

    [Fact]
    public async Task A_state_that_a_mapper_has_left_alone_is_not_read_again()
    {
        using var bank = NewBank<Ledger>(isJson: true);
        var ledger = bank.Actors.Get<Ledger>("ann");
        await ledger.TellAsync(new Create());
        await ledger.AskAsync(new Look("nothing"));

        await ledger.AskAsync(new Map("nothing"));

        Assert.Equal("1, known", await ledger.AskAsync(new Look("nothing")));
    }

    [Fact]
    public async Task A_query_does_not_see_a_change_that_the_bytes_of_the_state_would_not_show()
    {
        using var bank = NewBank<Pager>(isJson: true);
        var pager = bank.Actors.Get<Pager>("ann");
        await pager.TellAsync(new Create());

        Assert.Equal(("1", "1"), (await pager.AskAsync(new Look("")), await pager.AskAsync(new Look(""))));
    }

    [Fact]
    public async Task A_query_does_not_see_what_an_earlier_one_has_cached_while_a_snapshot_replaced_its_rows()
    {
        using var bank = NewBank<Shelf>(isJson: true);
        var shelf = bank.Actors.Get<Shelf>("ann");
        await shelf.TellAsync(new Create());
        bank.Node.HoldsHandlers = true;
        var interrupted = shelf.AskAsync(new Look(""));
        bank.Machine.RestoreFrom(bank);
        bank.Node.RunHandler();
        await Assert.ThrowsAsync<OverloadedException>(() => interrupted);
        bank.Node.HoldsHandlers = false;

        Assert.Equal("1,2", await shelf.AskAsync(new Look("")));
    }

    [Theory]
    [InlineData("element", 0)]
    [InlineData("row", 1)]
    [InlineData("row", 2000)]
    [InlineData("replace", 2)]
    [InlineData("add", 0)]
    [InlineData("add", 2)]
    [InlineData("clear", 2)]
    public async Task A_query_that_changes_a_stored_collection_fails(string mistake, int rows)
    {
        using var bank = NewBank<Pricer>(isJson: true);
        var pricer = bank.Actors.Get<Pricer>("ann");
        await pricer.TellAsync(new Fill(rows));

        await FailsAsync(pricer.AskAsync(new Look(mistake)));

        Assert.Equal("1", await pricer.AskAsync(new Look("nothing")));
    }

    [Theory]
    [InlineData("field")]
    [InlineData("lazy")]
    [InlineData("service")]
    public async Task What_a_query_has_cached_of_a_change_that_it_has_undone_reaches_no_other_query(string cache)
    {
        using var bank = NewBank<Quote>(isJson: true);
        var quote = bank.Actors.Get<Quote>("ann");
        await quote.TellAsync(new Create());

        Assert.Equal(10, await quote.AskAsync(new Total(cache, Discount: 90)));

        Assert.Equal(100, await quote.AskAsync(new Total(cache, Discount: 0)));
    }

    [Fact]
    public async Task What_the_activation_has_cached_of_a_mutable_state_serves_all_queries()
    {
        using var bank = NewBank<Quote>(isJson: true);
        var quote = bank.Actors.Get<Quote>("ann");
        await quote.TellAsync(new Create());

        Assert.Equal(await quote.AskAsync(new Look("")), await quote.AskAsync(new Look("")));
    }

    [Fact]
    public void A_state_counts_as_immutable_only_if_all_that_it_may_hold_is()
    {
        Assert.True(IsImmutable(new Holder<ImmutableDictionary<string, Holder<Entry>>>()));
        Assert.True(IsImmutable(new Holder<(decimal, DateTime?, DayOfWeek)>()));
        Assert.False(IsImmutable(new Holder<IReadOnlyList<int>>()));
        Assert.False(IsImmutable(new Holder<ImmutableArray<Tally>>()));
        Assert.False(IsImmutable(new Holder<Memory<int>>()));
        Assert.False(IsImmutable(new Holder<(int, int[])>()));
        Assert.False(IsImmutable(new Holder<SharingTests.Part>()));

        static bool IsImmutable(object state) => Storage.Default.Codec.IsImmutable(state.GetType(), state);
    }

    private static async Task FailsAsync(Task query) => Assert.Contains(
        "is a query, and has changed the state",
        (await Assert.ThrowsAsync<ActorFailedException>(() => query)).Message,
        StringComparison.Ordinal);

    private static Bank NewBank<TActor>(bool isJson)
        where TActor : ReplicatedActor => new(
            actors => actors.Add<TActor>().PlaceBy<TActor>(_ => "all").Codec = isJson ? actors.Codec : new OwnCodec(),
            decides: true,
            services: new ServiceCollection().AddScoped<Memo>());

    public sealed record Create : ICommand;

    public sealed record Look(string Mistake) : IQuery<string>;

    public sealed record Map(string Target) : IQuery<string>;

    public sealed class Tally
    {
        public int Count { get; set; }
    }

    public sealed record Inspect(string Other, string Mistake) : ICommand;

    public sealed record PileState(List<int> Items, ImmutableList<Tally> Tallies)
    {
        public int Tickets { get; private set; }

        public void TakeTicket() => Tickets++;
    }

    public sealed class Pile : ReplicatedActor<PileState>
    {
        private readonly List<int> _seen = [];
        private readonly Queue<int> _turns = new([1, 2]);

        public void Handle(Create create) => State = new([3, 1, 2], [new Tally(), new Tally()]);

        [Transaction]
        public async Task Handle(Inspect inspect) => await Context.Get<Pile>(inspect.Other).AskAsync(new Look(inspect.Mistake));

        public string Handle(Look look)
        {
            Action? mistake = look.Mistake switch
            {
                "sort" => State.Items.Sort,
                "pop" => () => State.Items.RemoveAt(0),
                "assign" => () => State = State with { Items = [7] },
                "reset" => () => State = null!,
                "element" => () => State.Tallies[0].Count++,
                "private" => State.TakeTicket,
                "field" => () => _seen.Add(1),
                "rotate" => () => _turns.Enqueue(_turns.Dequeue()),
                _ => null,
            };
            mistake?.Invoke();
            return $"{JsonSerializer.Serialize(State)} {_seen.Count} {_turns.Peek()}";
        }

        protected override PileState NewState() => new([], []);
    }

    public sealed record Entry(string Text, DateTimeOffset? Time);

    public sealed record LedgerState(ImmutableList<Entry> Entries);

    public sealed class Ledger : ReplicatedActor<LedgerState>
    {
        [NotStored]
        private LedgerState? _last;

        public void Handle(Create create) => State = new([new Entry("opened", Time: null)]);

        public string Handle(Look look)
        {
            var answer = $"{State.Entries.Count}, {(ReferenceEquals(_last, State) ? "known" : "new")}";
            if (look.Mistake == "assign") State = NewState();
            _last = State;
            return answer;
        }

        public string Handle(Map map)
        {
            if (map.Target == "element") typeof(Entry).GetProperty(nameof(Entry.Text))!.SetValue(State.Entries[0], "mapped");
            if (map.Target == "state")
                typeof(LedgerState).GetProperty(nameof(LedgerState.Entries))!.SetValue(State, ImmutableList<Entry>.Empty);
            return string.Concat(State.Entries.Select(entry => entry.Text));
        }

        protected override LedgerState NewState() => new([]);
    }

    public sealed class ShelfState
    {
        public StoredList<int> Books { get; } = [];
    }

    public sealed class Shelf : ReplicatedActor<ShelfState>
    {
        [NotStored]
        private string? _cached;

        public void Handle(Create create)
        {
            State.Books.Add(1);
            State.Books.Add(2);
        }

        public string Handle(Look look)
        {
            try
            {
                return _cached ??= string.Join(',', State.Books);
            }
            catch (ActorFailedException)
            {
                return _cached = "none";
            }
        }
    }

    public sealed record Fill(int Rows) : ICommand;

    public sealed class PricerState
    {
        public List<Tally> Prices { get; } = [];

        public StoredList<Tally> Sales { get; } = [];

        public StoredList<int> Returns { get; } = [];
    }

    public sealed class Pricer : ReplicatedActor<PricerState>
    {
        public void Handle(Fill fill)
        {
            State.Prices.Add(new Tally { Count = 1 });
            for (var i = 0; i < fill.Rows; i++) State.Sales.Add(new Tally());
        }

        public string Handle(Look look)
        {
            if (look.Mistake == "element") State.Prices[0].Count += 100;
            if (look.Mistake == "row") State.Sales[^1].Count += 100;
            if (look.Mistake == "replace") State.Sales[0] = new Tally { Count = 100 };
            if (look.Mistake == "add") State.Returns.Add(1);
            if (look.Mistake == "clear") State.Sales.Clear();
            return $"{State.Prices.Concat(State.Sales).Sum(one => one.Count)}";
        }
    }

    public sealed record Total(string Cache, int Discount) : IQuery<int>;

    public sealed class Memo
    {
        public int? Total { get; set; }
    }

    public sealed class Quote : ReplicatedActor<Tally>
    {
        private readonly Memo _memo;
        private readonly Lazy<int> _lazy;

        [NotStored]
        private int? _total;

        [NotStored]
        private List<string> _activation = [];

        public Quote(Memo memo) => (_memo, _lazy) = (memo, new Lazy<int>(() => State.Count));

        public void Handle(Create create) => State.Count = 100;

        public string Handle(Look look) => $"{State.Count} {_activation[0]}";

        public int Handle(Total total)
        {
            State.Count -= total.Discount;
            var answer = total.Cache switch
            {
                "field" => _total ??= State.Count,
                "lazy" => _lazy.Value,
                _ => _memo.Total ??= State.Count,
            };
            State.Count += total.Discount;
            return answer;
        }

        protected override async Task OnActivateAsync(CancellationToken cancellationToken) =>
            _activation = [$"{State.Count} {Guid.NewGuid()}"];
    }

    public sealed class VaultState
    {
        [JsonConverter(typeof(SaltingConverter))]
        public string Text { get; set; } = "";

        public string Nonce => $"{Text.Length} {Guid.NewGuid()}";
    }

    public sealed class Vault : ReplicatedActor<VaultState>
    {
        public void Handle(Create create) => State.Text = "secret";

        public string Handle(Look look) => State.Text;
    }

    public sealed class SaltingConverter : JsonConverter<string>
    {
        public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString()![32..];

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
            writer.WriteStringValue($"{Guid.NewGuid():N}{value}");
    }

    public record Holder<T>(T? Value = default);

    public sealed class PagerState
    {
        [JsonIgnore]
        public int Cursor { get; set; }
    }

    public sealed class Pager : ReplicatedActor<PagerState>
    {
        public void Handle(Create create) => State = new();

        public string Handle(Look look) => $"{++State.Cursor}";
    }

    private sealed class OwnCodec : IRaftCodec
    {
        private readonly JsonRaftCodec _json = new(JsonSerializerOptions.Default);

        public void Write<T>(IBufferWriter<byte> bytes, T value) => _json.Write(bytes, value);

        public T Read<T>(ReadOnlySequence<byte> bytes) => _json.Read<T>(bytes);
    }
}
