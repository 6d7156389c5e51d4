using Raft.Actors.Clients;

namespace Raft.ReplicatedActors.Broadcasts;

#pragma warning disable CA2213 // The source of the token has no timer, and an enumeration may use it after the disposal.

/// <inheritdoc/>
/// <param name="port">Reaches the hub.</param>
/// <param name="type">Reads the messages.</param>
/// <param name="key">The broadcast.</param>
/// <param name="client">For the references to actors in the messages.</param>
/// <param name="stop">Ends the watch.</param>
internal sealed class BroadcastWatch<TMessage>(
    BroadcastPort port, MessageType<TMessage> type, string key, IActorClient client, CancellationToken stop)
    : IBroadcastWatch<TMessage>
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ended = new();
    private CancellationTokenRegistration _registration;
    private Task? _started;
    private volatile FeedReader? _reader;
    private bool _isEnumerated;

    public long Lost => _reader is { } reader ? port.Hub.Feeds.LostBy(reader) : 0;

    public Task StartAsync() => StartAsync(isPatient: false);

    public async IAsyncEnumerator<TMessage> GetAsyncEnumerator(CancellationToken cancellationToken = default)
    {
        if (Interlocked.Exchange(ref _isEnumerated, true))
            throw new InvalidOperationException("A watch of a broadcast has one reader: call WatchAsync for each.");
        using var end = this;
        using var cancellation = cancellationToken.Register(Dispose);
        await StartAsync(isPatient: true).ConfigureAwait(false);
        while (true)
        {
            if (port.Hub.Feeds.Take(_reader!, out var woken) is { } arrival) yield return type.Read(arrival, client);
            else if (woken is not null) await port.WaitAsync(woken).ConfigureAwait(false);
            else break;
        }

        stop.ThrowIfCancellationRequested();
        cancellationToken.ThrowIfCancellationRequested();
        if (!_ended.IsCancellationRequested) throw StoppedWatch.Of(cause: null);
    }

    public void Dispose()
    {
        _ended.Cancel();
        lock (_lock)
        {
            _registration.Unregister();
            if (_reader is { } reader) port.Hub.Unwatch(reader);
        }
    }

    /// <param name="isPatient">Whether it waits for a node, as the watch does when it has lost one.</param>
    private Task StartAsync(bool isPatient)
    {
        lock (_lock) return _started ??= BeginAsync(isPatient);
    }

    private async Task BeginAsync(bool isPatient)
    {
        _registration = stop.Register(Dispose);
        while (true)
        {
            try
            {
                await PlaceAsync().ConfigureAwait(false);
                return;
            }
            catch (RaftUnavailableException e) when (isPatient && ClientAsks.IsSilence(e))
            {
                // The attempt has waited for the time of a request, so the next needs no pause.
                lock (_lock)
                {
                    if (_reader is { } reader) port.Hub.Unwatch(reader);
                }
            }
            catch (Exception e)
            {
                Dispose();
                stop.ThrowIfCancellationRequested();
                if (e is ObjectDisposedException { ObjectName: nameof(IActorClient) }) throw StoppedWatch.Of(e);
                throw;
            }
        }
    }

    private async Task PlaceAsync()
    {
        await port.PassAsync(key, message: null, _ended.Token).ConfigureAwait(false);
        Task placed;
        lock (_lock)
        {
            _ended.Token.ThrowIfCancellationRequested();
            (_reader, placed) = port.Hub.Watch(key);
        }

        await placed.WaitAsync(_ended.Token).ConfigureAwait(false);
    }
}
