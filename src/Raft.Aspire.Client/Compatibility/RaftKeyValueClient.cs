using System.ComponentModel;
using System.Runtime.CompilerServices;
using Current = Raft.Client;

namespace Raft.Aspire.Client;

/// <summary>The former name of <see cref="Current.RaftKeyValueClient"/>, to which it passes every call.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RaftKeyValueClient : IDisposable
{
    private readonly Current.RaftKeyValueClient _client;

    /// <inheritdoc cref="Current.RaftKeyValueClient(string)"/>
    public RaftKeyValueClient(string connectionString) => _client = new Current.RaftKeyValueClient(connectionString);

    internal RaftKeyValueClient(Current.RaftKeyValueClient client) => _client = client;

    /// <inheritdoc cref="Current.RaftKeyValueClient.GetAsync"/>
    public async Task<StoredValue?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        await Translated(_client.GetAsync(key, cancellationToken)).ConfigureAwait(false) is { } value
            ? new StoredValue(value.Bytes, value.Revision)
            : null;

    /// <inheritdoc cref="Current.RaftKeyValueClient.PutAsync(string, ReadOnlyMemory{byte}, long?, Guid?, CancellationToken)"/>
    public Task<long?> PutAsync(
        string key, ReadOnlyMemory<byte> value, long? ifRevision = null, Guid? idempotencyKey = null,
        CancellationToken cancellationToken = default) =>
        Translated(_client.PutAsync(key, value, ifRevision, idempotencyKey, cancellationToken));

    /// <inheritdoc cref="PutAsync(string, ReadOnlyMemory{byte}, long?, Guid?, CancellationToken)"/>
    public Task<long?> PutAsync(
        string key, string value, long? ifRevision = null, Guid? idempotencyKey = null,
        CancellationToken cancellationToken = default) =>
        Translated(_client.PutAsync(key, value, ifRevision, idempotencyKey, cancellationToken));

    /// <inheritdoc cref="Current.RaftKeyValueClient.DeleteAsync"/>
    public Task<bool> DeleteAsync(
        string key, long? ifRevision = null, Guid? idempotencyKey = null, CancellationToken cancellationToken = default) =>
        Translated(_client.DeleteAsync(key, ifRevision, idempotencyKey, cancellationToken));

    /// <inheritdoc cref="Current.RaftKeyValueClient.ListAsync"/>
    public async IAsyncEnumerable<string> ListAsync(
        string prefix = "", [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await using var keys = _client.ListAsync(prefix, cancellationToken).GetAsyncEnumerator(cancellationToken);
        while (await Translated(keys.MoveNextAsync().AsTask()).ConfigureAwait(false)) yield return keys.Current;
    }

    /// <summary>Closes the connections.</summary>
    public void Dispose() => _client.Dispose();

    private static async Task<T> Translated<T>(Task<T> call)
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (Current.RaftRequestException e)
        {
            throw new RaftRequestException(e);
        }
    }
}
