using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Typed;

/// <summary>A stateless worker. Its class is elsewhere, because an earlier build must load the classes here.</summary>
internal interface IQuoter : IActor
{
    Task<int> Quote(string product, int count);
}
