using System.Runtime.CompilerServices;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Clients;

/// <summary>Asks a group a linearizable query.</summary>
internal delegate Task<ReadOnlyMemory<byte>> AskGroup(ReadOnlyMemory<byte> query, CancellationToken cancellationToken);

/// <summary>The subscriptions of this process. Each asks for more events when its reader has taken the last ones.</summary>
/// <param name="max">The maximum number of subscriptions.</param>
/// <param name="clock">A clock of this process that never goes back.</param>
internal sealed class ActorWatches(int max, Func<TimeSpan> clock)
{
    private const int SmallPageBytes = 2 << 10;

    /// <summary>The page, the object of an event, and its text for a browser.</summary>
    private const long BytesPerByte = 5;

    /// <summary>How long a subscription waits for its group. A restored cluster never answers its former clients.</summary>
    private static readonly TimeSpan MaxOutage = TimeSpan.FromMinutes(5);

    /// <summary>How long a node holds a query. A leader that is cut off without knowing it delays events no longer.</summary>
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private int _open;

    public LimitUse Limit => new(LimitNames.Subscriptions, Volatile.Read(ref _open), max);

    public HeapBudget Heap { get; init; } = HeapBudget.OfProcess;

    /// <summary>Waits before a query is repeated.</summary>
    public Func<TimeSpan, CancellationToken, Task> PauseAsync { get; init; } = Pause.ForAsync;

    /// <summary>Subscriptions leave half of a client's requests to calls.</summary>
    public static ActorWatches For(ClientSettings client, Func<TimeSpan> clock, Func<TimeSpan, CancellationToken, Task> pause) =>
        new(Math.Max(1, client.MaxPendingRequests / 2), clock) { PauseAsync = pause };

    /// <inheritdoc cref="IActorClient.GetPositionAsync{TActor}"/>
    public async Task<EventPosition> GetPositionAsync(EventCursor cursor, AskGroup ask, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _open) >= max) throw TooMany();
        cursor.OnAnswer(await ask(cursor.NextQuery(TimeSpan.Zero, isCheck: true), cancellationToken).ConfigureAwait(false));
        return cursor.Position!.Value;
    }

    /// <inheritdoc cref="IActorClient.WatchAsync{TActor,TEvent}"/>
    public async IAsyncEnumerable<ActorEvent<TEvent>> WatchAsync<TActor, TEvent>(
        Func<EventCursor> begin, IRaftCodec codec, AskGroup ask, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        IDisposable? held = null;
        try
        {
            if (Interlocked.Increment(ref _open) > max) throw TooMany();
            var cursor = begin();
            while (true)
            {
                held?.Dispose();
                (var events, held) = await NextAsync(cursor, ask, cancellationToken).ConfigureAwait(false);
                foreach (var stored in events)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    if (EventReader<TActor, TEvent>.TryRead(codec, cursor, stored.Event, out var read))
                        yield return new ActorEvent<TEvent>(read, stored.Mark.ToPosition());
                }
            }
        }
        finally
        {
            held?.Dispose();
            Interlocked.Decrement(ref _open);
        }
    }

    /// <summary>A slow reader keeps its page. So a large one is dropped until the process has room for it.</summary>
    private async Task<(IReadOnlyList<StoredEvent> Events, IDisposable? Held)> NextAsync(
        EventCursor cursor, AskGroup ask, CancellationToken cancellationToken)
    {
        var answer = await PollAsync(cursor, ask, cancellationToken).ConfigureAwait(false);
        if (answer.Length <= SmallPageBytes) return (cursor.OnAnswer(answer), null);
        var bytes = BytesPerByte * answer.Length;
        var held = Heap.TryHold(HeapHolder.Pages, bytes);
        try
        {
            if (held is null) answer = default;
            for (; held is null; held = Heap.TryHold(HeapHolder.Pages, bytes))
                await PauseAsync(RetryPause, cancellationToken).ConfigureAwait(false);
            if (answer.IsEmpty) answer = await PollAsync(cursor, ask, cancellationToken).ConfigureAwait(false);
            return (cursor.OnAnswer(answer), held);
        }
        catch
        {
            held?.Dispose();
            throw;
        }
    }

    /// <summary>Without a position there is no second try: the subscriber would not learn that it began late.</summary>
    private async Task<ReadOnlyMemory<byte>> PollAsync(EventCursor cursor, AskGroup ask, CancellationToken cancellationToken)
    {
        var began = clock();
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                return await ask(cursor.NextQuery(Wait), cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (IsOfStoppedClient(e))
            {
                throw StoppedWatch.Of(e);
            }
            catch (RaftClientException e)
                when (e is not RequestRefusedException && cursor.Position is not null && clock() - began < MaxOutage)
            {
                await PauseAsync(RetryPause, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>A client fails the requests that it has when it stops, and refuses later ones.</summary>
    private static bool IsOfStoppedClient(Exception e) => e is RaftClientException { IsClientStopped: true }
        || (e as ObjectDisposedException)?.ObjectName == typeof(RaftClient).FullName;

    private OverloadedException TooMany() => new(
        $"This process has {max} subscriptions, its limit. End some, or raise raft.client.max-pending-requests.");
}
