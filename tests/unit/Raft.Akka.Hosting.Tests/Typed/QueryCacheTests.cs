using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Collections;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

/// <summary>Caches that queries fill, and that commands can't clear because they run on another object.</summary>
public sealed class QueryCacheTests
{
    public interface ISum : IActor
    {
        Task Add(int number);

        [ReadOnly]
        Task<int> Total();
    }

    public interface ITeller : IActor
    {
        Task<string> AddTwice(ISum sum);
    }

    [Fact]
    public void One_in_a_field_follows_the_state() => FollowsTheState<InField>();

    [Fact]
    public void One_in_a_scoped_service_follows_the_state() => FollowsTheState<InService>();

    [Fact]
    public void One_in_an_object_that_is_not_marked_follows_the_state() => FollowsTheState<InObject>();

    [Fact]
    public void One_of_a_stored_collection_follows_its_rows() => FollowsTheState<OfRows>();

    [Fact]
    public void One_beside_a_singleton_of_its_class_follows_the_state() => FollowsTheState<BesideSingleton>();

    [Fact]
    public void One_that_no_command_clears_follows_the_state_also_within_a_transaction() =>
        Simulate.Actors(actors => actors.Add<Uncleared>().Add<Teller>().PlaceBy<Uncleared>(_ => "k").PlaceBy<Teller>(_ => "k"))
            .Test(async test =>
                Assert.Equal("0 1 2", await test.Actors.Get<ITeller>("t").AddTwice(test.Actors.Get<ISum>("a"))));

    [Fact]
    public void The_activation_for_a_query_within_a_transaction_can_read_an_actor_of_another_affinity_key() =>
        Simulate.Actors(actors =>
                actors.Add<Scaled>().Add<Teller>().Add<Counter>().PlaceBy<Scaled>(_ => "k").PlaceBy<Teller>(_ => "k"))
            .Test(async test =>
            {
                await test.Actors.Get<ICounter>("rate").Add(10);

                Assert.Equal("0 10 20", await test.Actors.Get<ITeller>("t").AddTwice(test.Actors.Get<ISum>("a")));
            });

    private static void FollowsTheState<TActor>()
        where TActor : ReplicatedActor, ISum => Simulate.Actors(actors => actors.Add<TActor>())
        .Services(services => services.AddScoped<Memo>().AddSingleton<Lookup>()).Test(async test =>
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

    public sealed class Lookup() : MemoryCache(new MemoryCacheOptions());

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

    public sealed class BesideSingleton(Lookup shared) : ReplicatedActor<int>, ISum, IDisposable
    {
        private readonly Lookup _own = new();

        public async Task Add(int number) => State += number * shared.GetOrCreate("rate", _ => 1);

        public async Task<int> Total() => _own.GetOrCreate("total", _ => State);

        public void Dispose() => _own.Dispose();
    }

    public sealed class Uncleared : ReplicatedActor<int>, ISum
    {
        [NotStored]
        private int? _total;

        public async Task Add(int number) => State += number;

        public async Task<int> Total() => _total ??= State;
    }

    public sealed class Scaled : ReplicatedActor<int>, ISum
    {
        [NotStored]
        private int _rate;

        public async Task Add(int number) => State += number;

        public async Task<int> Total() => _rate * State;

        protected override async Task OnActivateAsync(CancellationToken cancellationToken) =>
            _rate = await Context.Get<ICounter>("rate").Count(cancellationToken);
    }

    public sealed class Teller : ReplicatedActor<int>, ITeller
    {
        [Transaction]
        public async Task<string> AddTwice(ISum sum)
        {
            var before = await sum.Total();
            await sum.Add(1);
            var between = await sum.Total();
            await sum.Add(1);
            return $"{before} {between} {await sum.Total()}";
        }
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
