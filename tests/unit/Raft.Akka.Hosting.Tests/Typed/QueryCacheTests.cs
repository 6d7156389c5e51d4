using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Collections;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

/// <summary>Caches that queries fill and commands clear, although the two run on different objects.</summary>
public sealed class QueryCacheTests
{
    public interface ISum : IActor
    {
        Task Add(int number);

        [ReadOnly]
        Task<int> Total();
    }

    [Fact]
    public void One_in_a_field_follows_the_state() => FollowsTheState<InField>();

    [Fact]
    public void One_in_a_scoped_service_follows_the_state() => FollowsTheState<InService>();

    [Fact]
    public void One_in_an_object_that_is_not_marked_follows_the_state() => FollowsTheState<InObject>();

    [Fact]
    public void One_of_a_stored_collection_follows_its_rows() => FollowsTheState<OfRows>();

    private static void FollowsTheState<TActor>()
        where TActor : ReplicatedActor, ISum =>
        Simulate.Actors(actors => actors.Add<TActor>()).Services(services => services.AddScoped<Memo>()).Test(async test =>
        {
            var sum = test.Actors.Get<ISum>("a");
            for (var expected = 1; expected <= 6; expected++)
            {
                await sum.Add(1);

                Assert.Equal((expected, expected), (await sum.Total(), await sum.Total()));
            }
        });

    public sealed class Memo
    {
        public int? Total { get; set; }
    }

    public sealed class Rows
    {
        public StoredDictionary<string, int> Sums { get; } = new();
    }

    public sealed class InField : ReplicatedActor<int>, ISum
    {
        [NotStored]
        private int? _total;

        public async Task Add(int number) => (State, _total) = (State + number, null);

        public async Task<int> Total() => _total ??= State;
    }

    public sealed class InService(Memo memo) : ReplicatedActor<int>, ISum
    {
        public async Task Add(int number) => (State, memo.Total) = (State + number, null);

        public async Task<int> Total() => memo.Total ??= State;
    }

    public sealed class InObject : ReplicatedActor<int>, ISum, IDisposable
    {
        private readonly MemoryCache _cache = new(new MemoryCacheOptions());

        public async Task Add(int number)
        {
            State += number;
            _cache.Remove("total");
        }

        public async Task<int> Total() => _cache.GetOrCreate("total", _ => State);

        public void Dispose() => _cache.Dispose();
    }

    public sealed class OfRows : ReplicatedActor<Rows>, ISum
    {
        [NotStored]
        private int? _total;

        public async Task Add(int number)
        {
            State.Sums.TryGetValue("all", out var sum);
            (State.Sums["all"], _total) = (sum + number, null);
        }

        public async Task<int> Total() => _total ??= State.Sums["all"];
    }
}
