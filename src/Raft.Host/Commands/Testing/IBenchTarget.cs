namespace Raft.Host.Commands.Testing;

/// <summary>The key-value store that <c>raft bench</c> loads.</summary>
internal interface IBenchTarget
{
    /// <summary>Writes a value and returns when the cluster has acknowledged it.</summary>
    /// <param name="client">The number of the client, from 0.</param>
    /// <param name="key">The key.</param>
    /// <param name="value">The value. It must not change.</param>
    Task PutAsync(int client, string key, byte[] value);

    /// <summary>Reads a value linearizably and returns its size in bytes; null if the key does not exist.</summary>
    /// <param name="client">The number of the client, from 0.</param>
    /// <param name="key">The key.</param>
    Task<long?> GetAsync(int client, string key);

    /// <summary>Returns how long the JIT compilers of this process and of the nodes have worked, as far as known.</summary>
    /// <param name="cancellationToken">Stops asking.</param>
    Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken);
}
