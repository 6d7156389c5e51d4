namespace Raft.Benchmarks.Counters;

/// <summary>Durable counters, each of which is an actor. This process is one of their three nodes. Disposal stops it.</summary>
internal interface ICounters : IAsyncDisposable
{
    /// <summary>Adds one to a counter, and completes when the new value is on disk.</summary>
    /// <param name="name">The counter's name.</param>
    Task AddAsync(string name);

    /// <summary>Returns whether this process has the counter at the moment: its activation, or the leader of its group.</summary>
    /// <param name="name">The counter's name.</param>
    Task<bool> HasAsync(string name);
}
