using Orleans.Concurrency;
using Orleans.Placement;
using Raft.Benchmarks.Counters;
using Raft.Benchmarks.Typed;

namespace Raft.Benchmarks.Calls;

/// <summary><see cref="ITally"/> on Orleans.</summary>
internal interface ITallyGrain : IGrainWithStringKey
{
    Task<long> AddAsync(int by);

    Task<long> AddAfterAsync(string next, string? last);

    [ReadOnly]
    Task<long> ReadAsync();

    [ReadOnly]
    Task<long> SumAsync(int number);
}

/// <summary>It is placed at random: with the default, the share of local calls differs from run to run.</summary>
[RandomPlacement]
internal sealed class TallyGrain([PersistentState("tally")] IPersistentState<CounterGrainState> tally) : Grain, ITallyGrain
{
    public async Task<long> AddAsync(int by)
    {
        tally.State.Value += by;
        await tally.WriteStateAsync();
        return tally.State.Value;
    }

    public async Task<long> AddAfterAsync(string next, string? last)
    {
        await (last is null ? Other(next).AddAsync(1) : Other(next).AddAfterAsync(last, null));
        return await AddAsync(1);
    }

    public Task<long> ReadAsync() => Task.FromResult(tally.State.Value);

    public async Task<long> SumAsync(int number) =>
        (await Task.WhenAll(TallyNames.TenAfter(number).Select(name => Other(name).ReadAsync()))).Sum();

    private ITallyGrain Other(string name) => GrainFactory.GetGrain<ITallyGrain>(name);
}
