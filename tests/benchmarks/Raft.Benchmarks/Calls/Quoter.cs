using Orleans.Concurrency;
using Raft.Benchmarks.Typed;

namespace Raft.Benchmarks.Calls;

/// <summary><see cref="IQuoter"/> on Orleans.</summary>
internal interface IQuoterGrain : IGrainWithStringKey
{
    Task<int> QuoteAsync(string product, int count);
}

[StatelessWorker]
internal sealed class QuoterGrain : Grain, IQuoterGrain
{
    public Task<int> QuoteAsync(string product, int count) => Task.FromResult(product.Length * count);
}

internal sealed class Quoter : ReplicatedActors.StatelessWorker, IQuoter
{
    public Task<int> Quote(string product, int count) => Task.FromResult(product.Length * count);
}
