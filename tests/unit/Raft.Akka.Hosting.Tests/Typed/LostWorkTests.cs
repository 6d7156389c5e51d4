using Microsoft.Extensions.DependencyInjection;
using Raft.Simulation;

#pragma warning disable RAFT020, RAFT021, RAFT022 // The actor makes the mistakes that these rules warn of.

namespace Raft.Hosting.Tests.Typed;

/// <summary>Work that no command would commit fails where it happens.</summary>
public sealed class LostWorkTests
{
    private readonly Background _background = new();

    public interface IExport : IActor
    {
        Task Start();

        Task Release();

        Task Leak();
        Task TellTwice(ICounter counter);

        Task Count();

        [ReadOnly]
        Task<string> Status();
    }

    public interface IShelf : IActor
    {
        Task Add(bool isRefused);

        [ReadOnly]
        Task<int> Count();
    }

    public interface ITable : IActor
    {
        Task Fill(int rows);

        Task Count();

        [ReadOnly]
        Task<int> CountAtActivation();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_discarded_task_cannot_change_the_state_even_during_another_command(bool isDuringCommand) =>
        Host().Test(async test =>
        {
            var export = test.Actors.Get<IExport>("a");
            await export.Start();

            if (isDuringCommand) await export.Release();
            else _background.Gate.SetResult();

            var late = await Assert.ThrowsAsync<InvalidOperationException>(() => _background.Work!);
            Assert.Contains("outside its handlers, in work that Start has left running", late.Message, StringComparison.Ordinal);
            Assert.Equal("running", await export.Status());
            Assert.Contains("has left running", Assert.Single(test.Failures).Message, StringComparison.Ordinal);
        });

    [Fact]
    public void A_callback_cannot_change_the_state() => Host().Test(async test =>
    {
        await test.Actors.Get<IExport>("a").Leak();

        var thrown = default(Exception);
        var thread = new Thread(() => thrown = Record.Exception(_background.Callback!));
        thread.Start();
        thread.Join();

        var late = Assert.IsType<InvalidOperationException>(thrown);
        Assert.Contains("outside its handlers", late.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void A_change_between_commands_is_not_stored_by_the_next_one() => Host().Test(async test =>
    {
        var export = test.Actors.Get<IExport>("a");
        await export.Leak();

        _background.Leaked!.Status = "changed";
        await export.Release();

        Assert.Equal("", await export.Status());
    });
    [Fact]
    public void A_function_that_makes_two_calls_sends_neither() => Host().Test(async test =>
    {
        var counter = test.Actors.Get<ICounter>("c");

        var failed = await Assert.ThrowsAsync<ActorFailedException>(() => test.Actors.Get<IExport>("a").TellTwice(counter));

        await test.SettleAsync();
        Assert.Contains("use one function for each call", failed.Message, StringComparison.Ordinal);
        Assert.Equal(0, await counter.Count());
    });

    [Fact]
    public void A_command_that_would_change_a_copy_of_a_struct_fails() => Host().Test(async test => Assert.StartsWith(
        "State.Rows.Add() changes a copy",
        (await Assert.ThrowsAsync<ActorFailedException>(test.Actors.Get<IExport>("a").Count)).Message,
        StringComparison.Ordinal));

    [Fact]
    public void A_change_through_a_cached_part_of_the_state_is_stored_and_seen() =>
        Simulate.Actors(actors => actors.Add<Shelf>()).Test(async test =>
        {
            var shelf = test.Actors.Get<IShelf>("a");
            for (var count = 1; count <= 3; count++)
            {
                await shelf.Add(isRefused: false);
                await Assert.ThrowsAsync<ActorRefusedException>(() => shelf.Add(isRefused: true));
                await shelf.Add(isRefused: false);
                await shelf.Add(isRefused: false);

                Assert.Equal(3 * count, await shelf.Count());
            }
        });

    [Theory]
    [InlineData(1)]
    [InlineData(3000)]
    public void A_change_through_an_index_in_a_scoped_service_is_stored_and_seen(int rows) =>
        Simulate.Actors(actors => actors.Add<Table>()).Services(services => services.AddScoped<RowIndex>()).Test(async test =>
        {
            var table = test.Actors.Get<ITable>("a");
            await table.Fill(rows);
            for (var count = 1; count <= 3; count++)
            {
                await table.Count();

                Assert.Equal(count, await table.CountAtActivation());
            }
        });

    private ActorSimulation Host() => Simulate.Actors(actors => actors.Add<Export>().Add<Counter>())
        .Services(services => services.AddSingleton(_background));

    public record struct Tally(int Value)
    {
        public void Add() => Value++;
    }

    public sealed class Background
    {
        public TaskCompletionSource Gate { get; } = new();

        public Task? Work { get; set; }

        public ExportState? Leaked { get; set; }

        public Action? Callback { get; set; }
    }

    public sealed class ExportState
    {
        public string Status { get; set; } = "";

        public Tally Rows { get; set; }
    }

    public sealed class Shelf : ReplicatedActor<List<int>>, IShelf
    {
        private readonly Lazy<List<int>> _items;

        public Shelf() => _items = new(() => State);

        public async Task Add(bool isRefused)
        {
            _items.Value.Add(1);
            if (isRefused) throw new ActorRefusedException("The shelf is full.");
        }

        public async Task<int> Count() => _items.Value.Count;
    }

    public sealed class Row
    {
        public int Count { get; set; }
    }

    public sealed class RowIndex
    {
        public Dictionary<int, Row>? Rows { get; set; }

        public int First { get; set; }
    }

    public sealed class Table(IServiceProvider services) : ReplicatedActor<List<Row>>, ITable
    {
        private RowIndex Index => services.GetRequiredService<RowIndex>();

        public async Task Fill(int rows) => State = [.. Enumerable.Range(0, rows).Select(_ => new Row())];

        public async Task Count() => (Index.Rows ??= State.Index().ToDictionary())[0].Count++;

        public async Task<int> CountAtActivation() => Index.First;

        protected override async Task OnActivateAsync(CancellationToken cancellationToken) =>
            Index.First = State.FirstOrDefault()?.Count ?? 0;
    }

    public sealed class Export(Background background) : ReplicatedActor<ExportState>, IExport
    {
        /// <summary>Its type allows it to refer to the state, which it does not.</summary>
        [NotStored]
        private readonly List<ExportState> _earlier = [new()];

        public async Task Leak() =>
            (background.Leaked, background.Callback, _earlier[0]) = (State, () => State.Status = "done", new());

        public async Task Start()
        {
            State.Status = "running";
            background.Work = background.Gate.Task.ContinueWith(
                _ => State.Status = "done", default, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        }

        public async Task Release() => background.Gate.SetResult();

        public async Task TellTwice(ICounter counter) => Context.Tell(counter, async other =>
        {
            await other.Add(1);
            await other.Add(2);
        });

        public async Task Count() => State.Rows.Add();

        public async Task<string> Status() => State.Status;
    }
}
