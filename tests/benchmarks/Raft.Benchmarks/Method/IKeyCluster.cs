namespace Raft.Benchmarks.Method;

/// <summary>A key-value store whose clients are in the benchmark's process, each with a connection of its own.</summary>
internal interface IKeyCluster : IBenchmarkedCluster
{
    Task PutAsync(int client, string key, byte[] value);

    /// <summary>Reads a key linearizably, and returns the length of its value.</summary>
    Task<long?> LengthOfAsync(int client, string key);
}
