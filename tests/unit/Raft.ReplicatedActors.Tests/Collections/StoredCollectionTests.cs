using System.Text.Json.Nodes;
using Raft.Actors.Clients;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage.Rows;
using Raft.ReplicatedActors.Tests.Fixtures;
using Raft.ReplicatedActors.Tests.Shapes;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Collections;

public sealed class StoredCollectionTests
{
    private readonly Things<Rows> _things = new();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void They_behave_as_ordinary_collections_through_refusals_snapshots_and_pending_commits(int seed)
    {
        var (random, model, node) = (new Random(seed), new Model([], [], []), _things.Bank.Node);
        _things.Change("a", _ => { });
        node.HoldsCommits = true;
        for (var command = 0; command < 400; command++)
        {
            var next = new Model([.. model.List], new(model.Map), new(model.Queue));
            _ = _things.Begin("a", state =>
            {
                for (var steps = random.Next(1, 6); steps > 0; steps--) Step(random, state, next);
                if (random.Next(4) == 0) AssertEqual(next, state);
                model = random.Next(8) > 0 ? next : throw new ActorRefusedException("No.");
            });
            node.Commit(command % 50 == 49 ? int.MaxValue : random.Next(3));
            if (command % 50 == 49) _things.Bank.Restart();
        }

        Assert.Empty(_things.Bank.Failures);
        AssertEqual(model, Deployments.Now(_things.All.SingleAsync().AsTask()).State);
        Assert.Equal(model.List.Count + model.Map.Count + model.Queue.Count, _things.Store.Rows.In(KeyRange.All).Count());
    }

    [Fact]
    public void A_command_writes_only_the_rows_that_it_changes()
    {
        Fill(300);

        _things.Change("a", state => state.List.Single(item => item.Value == 150).Value = -1);

        Assert.Single(Entries.ParseCommand(_things.Bank.Node.Log[^1].Command)!.Decision.Changes[0].Rows.Rows);
        Assert.Equal("-1", _things.Read("a", state => state.List[150].Value));
    }

    [Fact]
    public void Removing_elements_near_the_ends_leaves_those_between_in_their_rows()
    {
        Fill(300);

        _things.Change("a", state => state.List.RemoveAll(item => item.Value is 1 or 298));

        Assert.Equal(4, Entries.ParseCommand(_things.Bank.Node.Log[^1].Command)!.Decision.Changes[0].Rows.Rows.Count);
    }

    [Fact]
    public async Task A_query_sees_the_rows_of_its_state_whatever_is_committed_while_it_runs()
    {
        Fill(2);
        _things.Bank.Node.HoldsHandlers = true;
        var query = _things.BeginRead("a", state => state.List.Select(item => item.Value));
        _things.Bank.Node.HoldsHandlers = false;

        _things.Change("a", state => state.List[0].Value = 9);
        _things.Delete("a");
        _things.Bank.Node.RunHandler();

        Assert.Equal("[0,1]", await query);
    }

    [Fact]
    public async Task A_query_is_asked_again_if_a_snapshot_replaces_its_rows()
    {
        Fill(2);
        _things.Bank.Node.HoldsHandlers = true;
        var query = _things.BeginRead("a", state => state.List);

        _things.Bank.Machine.RestoreFrom(_things.Bank);
        _things.Bank.Node.RunHandler();

        await Assert.ThrowsAsync<OverloadedException>(() => query);
    }

    [Fact]
    public void The_rows_of_a_cleared_collection_go_in_steps_which_the_next_leader_continues()
    {
        Fill(2 * CollectionRows.RowsPerSweep + 1);
        _things.Bank.Node.HoldsCommits = true;
        _ = _things.Begin("a", state => state.List.Clear());
        _things.Bank.Node.Commit(1);

        Assert.Equal(CollectionRows.RowsPerSweep + 1, _things.Store.Rows.In(KeyRange.All).Count());
        Assert.Empty(_things.Deploy<Rows>().Store.Rows.In(KeyRange.All));
    }

    [Fact]
    public void An_element_keeps_its_identity_within_a_query()
    {
        Fill(3);

        Assert.Equal("2", _things.Read("a", state => state.List.IndexOf(state.List[2])));
    }

    [Fact]
    public void What_would_be_two_objects_once_stored_is_refused()
    {
        Fill(1);

        Fails.With<ActorFailedException>("are the same object", () => _things.Change("a", one => one.Last = one.List[0]));
        Fails.With<ActorFailedException>("are the same object", () => _things.Change("a", one => one.List.Add(one.List[0])));
        Fails.With<ActorFailedException>("in two places", () => _things.Change("a", one => one.Archive["old"] = one.List));
    }

    [Fact]
    public void A_collection_moves_within_its_state_without_copying_its_rows()
    {
        Fill(2);

        _things.Change("a", state => (state.Archive["old"], state.List) = (state.List, []));

        Assert.Empty(Entries.ParseCommand(_things.Bank.Node.Log[^1].Command)!.Decision.Changes[0].Rows.Rows);
        Assert.Equal("""{"old":[{"Value":0},{"Value":1}]}""", _things.Read("a", state => state.Archive));
    }

    [Fact]
    public async Task A_collection_without_its_rows_has_a_count_and_gives_no_other_actor_those_rows()
    {
        Fill(2);

        var list = (await _things.All.WithoutRows().SingleAsync()).State.List;

        Assert.Equal(2, list.Count);
        Fails.With<ActorDefinitionException>("not available here", () => _ = list[0]);
        Fails.With<ActorFailedException>("not available here", () => _things.Change("b", state => state.List = list));
    }

    [Fact]
    public async Task Operators_see_the_count_and_the_last_elements()
    {
        Fill(30);

        var list = JsonNode.Parse((await _things.Bank.Inspector.FindAsync("Thing", "a")).State!.Value.Span)!["List"]!;

        Assert.Equal(30, (int)list["$count"]!);
        Assert.Equal(Enumerable.Range(10, 20), list["$last"]!.AsArray().Select(item => (int)item!["Value"]!));
    }

    [Fact]
    public void A_loop_over_the_reverse_of_a_collection_may_change_it()
    {
        Fill(6);
        _things.Change("a", state => state.List.ToList().ForEach(item => state.Map[item.Value] = 0));

        _things.Change("a", state =>
        {
            foreach (var item in state.List.Reverse().Where(item => item.Value % 2 == 0))
                state.List.Insert(0, new Item { Value = item.Value });
            foreach (var (key, _) in state.Map.Reverse().Take(2)) state.Map[-key] = 0;
        });

        Assert.Equal("[0,2,4,0,1,2,3,4,5]", _things.Read("a", state => state.List.Select(item => item.Value)));
        Assert.Equal("[-5,-4,0,1,2,3,4,5]", _things.Read("a", state => state.Map.Keys));
    }

    [Fact]
    public void An_element_that_was_only_read_is_not_written_although_a_computed_member_varies()
    {
        var things = new Things<StoredBoard>();
        things.Change("a", board => board.Posts.AddRange(Enumerable.Range(0, 100).Select(_ => new Post())));

        things.Change("a", board => board.Posts.ToList()[50].Votes++);

        var decision = Entries.ParseCommand(things.Bank.Node.Log[^1].Command)!.Decision;
        Assert.Equal("""{"Votes":1}""", Assert.Single(decision.Changes[0].Rows.Rows).Value.ToStringUtf8());
    }

    private static void AssertEqual(Model model, Rows state)
    {
        Assert.Equal(model.List, state.List.Select(item => item.Value).ToList());
        Assert.Equal(model.List.TakeLast(3), state.List.TakeLast(3).Select(item => item.Value).ToList());
        Assert.Equal(model.Map.ToList(), state.Map.ToList());
        Assert.Equal(model.Map.Where(entry => entry.Key >= 5), state.Map.From(5).ToList());
        Assert.Equal(model.Queue.ToList(), state.Queue.ToList());
        Assert.Equal(Enumerable.Reverse(model.List), state.List.Reverse().Select(item => item.Value).ToList());
        Assert.Equal(model.Map.Reverse(), state.Map.Reverse().ToList());
        Assert.Equal(model.Map.Reverse().Where(entry => entry.Key <= 5), state.Map.Reverse(5).ToList());
        Assert.Equal(model.Map.TakeLast(3), state.Map.TakeLast(3).ToList());
    }

    private static void Step(Random random, Rows state, Model model)
    {
        var (value, key, at) = (random.Next(100), random.Next(-40, 40), random.Next(model.List.Count + 1));
        var (count, item) = (Math.Min(random.Next(4), model.List.Count - at), new Item { Value = value });
        Action step = random.Next(200) switch
        {
            0 => Both(model.List.Clear, state.List.Clear),
            1 => Both(model.Map.Clear, state.Map.Clear),
            < 8 => () => Assert.Equal(model.List.RemoveAll(one => one < 9), state.List.RemoveAll(one => one.Value < 9)),
            < 25 => Both(() => model.List.RemoveRange(at, count), () => state.List.RemoveRange(at, count)),
            < 40 when count > 0 => () => Assert.Equal(++model.List[at], ++state.List[at].Value),
            < 50 when count > 0 => () => (model.List[at], state.List[at]) = (value, item),
            < 100 => Both(() => model.List.Insert(at, value), () => state.List.Insert(at, item)),
            < 125 => () => model.Map[key] = state.Map[key] = value,
            < 140 => () => Assert.Equal(model.Map.TryAdd(key, value), state.Map.TryAdd(key, value)),
            < 165 => () => Assert.Equal((model.Map.Remove(key, out var was), was), (state.Map.Remove(key, out var got), got)),
            < 185 => Both(() => model.Queue.Enqueue(value), () => state.Queue.Enqueue(value)),
            _ => () => Assert.Equal((model.Queue.TryDequeue(out var was), was), (state.Queue.TryDequeue(out var got), got)),
        };
        step();

        static Action Both(Action one, Action other) => one + other;
    }

    private void Fill(int count) =>
        _things.Change("a", state => state.List.AddRange(Enumerable.Range(0, count).Select(value => new Item { Value = value })));

    internal sealed class Post
    {
        public int Votes { get; set; }
        public string Age => $"{Votes} {Guid.NewGuid()}";
    }

    internal sealed class StoredBoard
    {
        public StoredList<Post> Posts { get; } = [];
    }

    internal sealed class Item
    {
        public int Value { get; set; }
    }

    internal sealed class Rows
    {
        public StoredList<Item> List { get; set; } = [];
        public StoredDictionary<int, int> Map { get; } = [];
        public StoredQueue<int> Queue { get; } = new();
        public Dictionary<string, StoredList<Item>> Archive { get; } = [];
        public Item? Last { get; set; }
    }

    private sealed record Model(List<int> List, SortedDictionary<int, int> Map, Queue<int> Queue);
}
