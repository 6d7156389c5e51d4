namespace Raft.Benchmarks.Counters;

/// <summary>A counter on Orleans.</summary>
internal interface ICounterGrain : IGrainWithStringKey
{
    /// <summary>Adds one, and returns the new value when it is in the database.</summary>
    Task<long> AddAsync();

    /// <summary>Returns the id of the process that has the activation.</summary>
    Task<int> GetProcessAsync();
}

/// <inheritdoc cref="ICounterGrain"/>
/// <param name="counter">The state.</param>
internal sealed class CounterGrain([PersistentState("counter")] IPersistentState<CounterGrainState> counter)
    : Grain, ICounterGrain
{
    /// <inheritdoc/>
    public async Task<long> AddAsync()
    {
        var value = ++counter.State.Value;
        await counter.WriteStateAsync();
        return value;
    }

    /// <inheritdoc/>
    public Task<int> GetProcessAsync() => Task.FromResult(Environment.ProcessId);
}

/// <summary>The state of a counter.</summary>
[GenerateSerializer]
internal sealed class CounterGrainState
{
    /// <summary>The value.</summary>
    [Id(0)]
    public long Value { get; set; }
}
