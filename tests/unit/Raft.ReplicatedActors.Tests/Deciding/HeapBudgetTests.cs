using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Raft.ReplicatedActors.Tests.Shapes;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Actors share one budget with all other loads of their process.</summary>
public sealed class HeapBudgetTests
{
    private const int Large = 400_000;

    private readonly HeapBudget _heap = new(24 << 20);
    private readonly Things<Box> _things;

    public HeapBudgetTests() => _things = new(heap: _heap);

    [Fact]
    public void Idle_actors_leave_when_they_or_others_need_their_room()
    {
        Fill(10);
        for (var i = 0; i < 10; i++) _things.Read($"b{i}", box => box.Text.Length);
        Assert.InRange(_heap[HeapHolder.IdleActors], Large, _heap.Max);

        _heap.Add(HeapHolder.Bodies, _heap.Max);
        _things.Pass(TimeSpan.Zero);

        Assert.Equal((0, 0), (_heap[HeapHolder.IdleActors], _heap[HeapHolder.Handlers]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_state_of_many_small_objects_counts_as_about_what_they_take(bool isBuiltHere)
    {
        var heap = new HeapBudget(1L << 30) { Measures = true };
        var (things, other) = (new Things<Box>(heap: heap), new Things<Box>());
        var before = heap.Allocated;
        List<HashSet<int>> sets = [.. Enumerable.Range(0, 20_000).Select(number => new HashSet<int> { number })];
        var taken = heap.Allocated - before;

        (isBuiltHere ? things : other).Change("a", box => box.Sets = sets);
        if (!isBuiltHere) things.Bank.TakeOver(other.Bank);
        things.Change("a", box => box.Count++);

        Assert.InRange(heap[HeapHolder.IdleActors], taken * 9 / 10, 2 * taken);
    }

    [Fact]
    public void Idle_actors_have_left_when_the_handler_begins_that_needs_their_room()
    {
        Fill(10);

        Assert.Equal("true", _things.Read("b0", _ => _heap[HeapHolder.IdleActors] + _heap[HeapHolder.Handlers] <= _heap.Max));
    }

    [Fact]
    public void A_state_counts_as_one_of_tiny_objects_until_its_kind_is_measured()
    {
        var heap = new HeapBudget(1L << 30) { Measures = true };
        var restarted = new Things<Box>(heap: heap);
        Fill(1);
        restarted.Bank.TakeOver(_things.Bank);
        restarted.Bank.Node.HoldsHandlers = true;

        _ = restarted.BeginRead("b0", box => box.Count);

        Assert.InRange(heap[HeapHolder.Handlers], 30 * Large, 40 * Large);
    }

    [Theory]
    [InlineData(10, 5000)]
    [InlineData(Large, 0)]
    public void A_tiny_state_or_a_reading_that_was_not_measured_leaves_the_weight_of_its_kind(int bytes, long allocated)
    {
        var weights = new StateWeights(new HeapBudget(24 << 20) { Measures = true });
        var kind = _things.Bank.Catalog.Find("Thing")!;
        weights.OnRead(kind, Large, allocated: 10 * Large);

        weights.OnRead(kind, bytes, allocated);

        Assert.Equal(10 * Large, weights.Of(kind, Large));
    }

    [Fact]
    public void A_page_of_large_states_ends_early_and_the_next_ones_have_the_rest()
    {
        Fill(5);

        var first = Deployments.Now(_things.All.PageAsync(5));
        var second = Deployments.Now(_things.All.PageAsync(5, first.Continuation));

        Assert.Equal(["b0", "b1", "b2", "b3"], first.Items.Concat(second.Items).Select(found => found.Name));
        Assert.NotNull(second.Continuation);
    }

    [Fact]
    public void A_large_page_is_refused_while_other_work_has_the_room()
    {
        for (var i = 0; i < 10; i++) _things.Change($"b{i}", box => box.Grow(Large / 5));
        _heap.Add(HeapHolder.Pages, _heap.Max);

        Assert.Throws<OverloadedException>(() => Deployments.Now(_things.All.PageAsync(10)));

        Assert.Equal(_heap.Max, _heap[HeapHolder.Pages]);
    }

    [Fact]
    public void A_page_that_finds_no_room_is_not_offered_in_parts_until_there_is_some()
    {
        var transfers = new Transfers(_things.Bank.Node, new GroupMemory(_heap, _things.Bank.Node));
        TransferPart? Offer() => transfers.Offer(ByteString.CopyFromUtf8("page"), new byte[Large], partBytes: 10);
        _heap.Add(HeapHolder.Pages, _heap.Max);

        Assert.Null(Offer());
        _heap.Add(HeapHolder.Pages, -_heap.Max);
        Assert.Equal(Large, Offer()?.Length);
    }

    /// <summary>Nobody would resume it. A handler looks before it asks, so either can happen in between.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_handler_is_put_off_once_the_results_are_weighed_or_the_replica_has_stopped(bool hasStopped)
    {
        var (results, resumed) = (new UnweighedResults(maxBytes: 10), 0);
        results.Add(11);
        Assert.True(results.TryDefer(() => resumed++));

        if (hasStopped) results.Stop();
        else results.Add(-11);

        Assert.Equal((1, false), (resumed, results.TryDefer(() => resumed++)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Calls_of_large_actors_wait_for_room_and_all_are_answered(bool areCommands)
    {
        Fill(20);
        _things.Bank.Node.HoldsHandlers = true;

        Task[] calls =
        [
            .. Enumerable.Range(0, 20).Select(i =>
                areCommands ? _things.Begin($"b{i}", box => box.Count++) : _things.BeginRead($"b{i}", box => box.Count)),
        ];
        do Assert.InRange(_heap[HeapHolder.Handlers], 0, _heap.Max);
        while (_things.Bank.Node.RunHandler());

        Assert.All(calls, call => Assert.True(call.IsCompletedSuccessfully));
        Assert.Equal(0, _heap[HeapHolder.Handlers]);
    }

    [Fact]
    public void Commands_that_make_their_actors_large_run_again_when_there_is_room()
    {
        _things.Change("first", box => box.Count++);
        _things.Bank.Node.HoldsCommits = true;

        Task[] calls = [.. Enumerable.Range(0, 60).Select(i => _things.Begin($"b{i}", box => box.Grow(Large)))];
        Assert.InRange(_heap[HeapHolder.Handlers], _heap.Max / 2, _heap.Max);
        for (var i = 0; i < calls.Length; i++) _things.Bank.Node.Commit();

        Assert.All(calls, call => Assert.True(call.IsCompletedSuccessfully));
        Assert.Equal("1", _things.Read("b59", box => box.Count));
    }

    [Fact]
    public void A_call_that_waits_goes_on_when_another_part_of_the_process_makes_room()
    {
        Fill(1);
        _heap.Add(HeapHolder.Handlers, _heap.Max);
        var call = _things.BeginRead("b0", box => box.Count);
        Assert.False(call.IsCompleted);

        _heap.Add(HeapHolder.Handlers, -_heap.Max);
        _things.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(("1", 1), (Deployments.Now(call), _things.Bank.Node.LateReadings));
    }

    [Theory]
    [InlineData(800_000)]
    [InlineData(8_000_000)]
    public void A_state_that_the_heap_can_not_take_is_refused_with_that_reason(int length)
    {
        Fails.With<ActorFailedException>("768 KiB that a heap of 24", () => _things.Change("a", box => box.Grow(length)));

        Fill(1);
    }

    [Fact]
    public void A_state_from_a_larger_heap_can_be_read_and_shrink()
    {
        var ample = new Things<Box>();
        ample.Change("a", box => box.Grow(2_000_000));
        _things.Bank.TakeOver(ample.Bank);

        _things.Change("a", box => box.Grow(1_900_000));

        Assert.Equal("1900000", _things.Read("a", box => box.Text.Length));
    }

    [Fact]
    public void A_query_passes_over_more_elements_than_fit_and_those_that_it_keeps_stay_the_same_objects()
    {
        FillRows();

        Assert.Equal("1", _things.Read("a", box => box.Rows[7] is var kept && box.Rows.Count(row => row.Text.Length > 0) == 400
            ? box.Rows.Count(row => row == kept)
            : 0));
        Assert.Equal(0, _heap[HeapHolder.Handlers]);
    }

    [Fact]
    public void A_query_that_changes_an_element_fails_although_it_has_let_go_of_it()
    {
        FillRows();

        Fails.With<ActorFailedException>("has changed the state", () => _things.Read("a", box =>
        {
            box.Rows[0].Text = "changed";
            return box.Rows.Count(row => row.Text.Length > 0);
        }));
    }

    [Fact]
    public void A_handler_that_keeps_more_elements_than_fit_fails_and_its_actor_goes_on()
    {
        FillRows();

        Fails.With<ActorFailedException>("has no room for more", () => _things.Read("a", box => box.Rows.ToList().Count));
        Fails.With<ActorFailedException>(
            "has no room for more", () => _things.Change("a", box => box.Count = box.Rows.Sum(row => row.Text.Length)));

        Assert.Equal(("400", 0), (_things.Read("a", box => box.Rows.Count), _heap[HeapHolder.Handlers]));
    }

    [Fact]
    public void A_replica_that_stops_gives_all_back()
    {
        Fill(3);
        _things.Bank.Node.HoldsHandlers = true;
        _ = _things.BeginRead("b0", box => box.Count);
        _ = _things.Begin("b1", box => box.Count++);

        _things.Bank.Machine.Detach();

        Assert.Equal((0, 0), (_heap[HeapHolder.IdleActors], _heap[HeapHolder.Handlers]));
    }

    [Fact]
    public void A_name_and_an_exception_reach_the_log_as_text()
    {
        var lines = new Lines();

        ActorLog.HandlerFailed(new PrintableLogger(lines), new IOException("\u001b[2J\nfail:"), "Box/a\r\n\u202eb");

        Assert.StartsWith(@"A handler of Box/a\u000d\u000a\u202eb failed", lines.Text, StringComparison.Ordinal);
        Assert.Contains(@"IOException: \u001b[2J\u000afail:", lines.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_the_stacks_of_an_exception_get_lines_of_their_own()
    {
        var lines = new Lines();
        var inner = Assert.Throws<FileNotFoundException>(void () => throw new FileNotFoundException("No.", "a\nfail: forged"));

        ActorLog.HandlerFailed(new PrintableLogger(lines), new AggregateException(new IOException("Outer.", inner)), "Box/a");

        Assert.Contains(@"a\u000afail: forged", lines.Text, StringComparison.Ordinal);
        Assert.Contains("\n ---> System.IO.FileNotFoundException", lines.Text, StringComparison.Ordinal);
        Assert.Contains("\n   at Raft.", lines.Text, StringComparison.Ordinal);
    }

    private void Fill(int actors)
    {
        for (var i = 0; i < actors; i++) _things.Change($"b{i}", box => box.Grow(Large));
    }

    private void FillRows()
    {
        for (var i = 0; i < 20; i++)
            _things.Change("a", box => box.Rows.AddRange(new int[20].Select(_ => new Row { Text = new('x', 20_000) })));
    }

    internal sealed class Box
    {
        public int Count { get; set; }

        public List<HashSet<int>> Sets { get; set; } = [];
        public string Text { get; set; } = "";
        public StoredList<Row> Rows { get; } = [];

        public void Grow(int length) => (Count, Text) = (Count + 1, new string('x', length));
    }

    internal sealed class Row
    {
        public string Text { get; set; } = "";
    }

    private sealed class Lines : ILogger
    {
        public string Text { get; private set; } = "";

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Text += $"{formatter(state, exception)} {exception}";
    }
}
