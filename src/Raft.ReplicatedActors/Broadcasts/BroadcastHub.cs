using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Broadcasts;

/// <summary>
/// The broadcasts of one process (docs/design/actors.md). It sends frames and wakes watchers only in <see cref="Flush"/>, so a
/// sender pays for neither. Thread-safe, but the process takes frames, ticks and flushes one at a time.
/// </summary>
internal sealed class BroadcastHub
{
    private const int SessionBytes = 2 << 10;
    private const string TooManyNames = "Too many names of broadcasts are watched: end some watches, or give the processes more "
        + "memory.";

    private readonly Lock _lock = new();
    private readonly IBroadcastNetwork _network;
    private readonly HeapBudget _heap;
    private readonly Upstreams _upstreams;
    private readonly Routes _routes;
    private readonly Dictionary<ulong, Downstream> _downstreams = [];
    private readonly HashSet<FeedReader> _readers = [];
    private readonly long _maxBytes;
    private ulong _ids;
    private long _sent;
    private long _abandoned;
    private long _askedBytes;
    private long _charged;
    private bool _isFlushDue;
    private volatile bool _isStopped;

    public BroadcastHub(IBroadcastNetwork network, HeapBudget heap)
    {
        (_network, _heap, _maxBytes) = (network, heap, BroadcastLimits.BytesOf(heap));
        (Feeds, _upstreams) = (new Feeds(_maxBytes), new Upstreams(network, NewId));
        _routes = new Routes(Feeds, _upstreams);
    }

    public Feeds Feeds { get; }

    /// <summary>Runs the filters for a client. It never fails.</summary>
    public Func<BroadcastAsk, Task<BroadcastAnswer>> Check { get; set; } = static _ => Task.FromResult(new BroadcastAnswer());

    public bool IsClient => _network.IsClient;

    public bool IsStopped => _isStopped;

    /// <summary>Whether it needs <see cref="Tick"/>. A service that uses no broadcast has no timer and no traffic.</summary>
    public bool IsActive
    {
        get
        {
            lock (_lock) return !_isStopped && (_upstreams.IsActive || _downstreams.Count > 0);
        }
    }

    /// <summary>The number of messages that have set out at this node.</summary>
    public long Sent => Volatile.Read(ref _sent);

    /// <summary>How often this process has dropped a message for a process or for the watchers of a name.</summary>
    public long Dropped => Feeds.Dropped + _routes.Dropped + Volatile.Read(ref _abandoned);

    public IEnumerable<LimitUse> Limits =>
        [new(LimitNames.BroadcastNames, NameBytes, MaxNameBytes), new(LimitNames.BroadcastBytes, Feeds.Bytes, _maxBytes)];

    private long NameBytes => _routes.Bytes + (SessionBytes * _downstreams.Count);

    private long MaxNameBytes => 2 * _heap.MaxValueBytes;

    public static ObjectDisposedException Stopped() => new(nameof(IActorClient), "The host has stopped.");

    /// <summary>Sends a message from this node, which owns it from now on.</summary>
    public void Send(BroadcastMessage message)
    {
        lock (_lock)
        {
            (message.Origin, message.Number) = (_network.Id, ++_sent);
            if (!_routes.Pass(message, isOwn: true)) return;
        }

        RequestFlush();
    }

    /// <summary>Asks the node of a client.</summary>
    /// <exception cref="RaftClientException">None has answered.</exception>
    public Task<BroadcastAnswer> AskAsync(BroadcastAsk ask)
    {
        Task<BroadcastAnswer> answer;
        lock (_lock)
        {
            if (_isStopped) throw Stopped();
            _upstreams.Use();
            answer = _upstreams.Asks.AddAsync(ask, _network.Now);
        }

        RequestFlush();
        return answer;
    }

    /// <returns>The watcher's place, and a task that ends when the nodes know of it.</returns>
    /// <exception cref="OverloadedException">There is no room for another name.</exception>
    public (FeedReader Reader, Task Placed) Watch(string key)
    {
        FeedReader reader;
        Task placed;
        lock (_lock)
        {
            if (_isStopped) throw Stopped();
            if (!HasRoomFor(key)) throw new OverloadedException(TooManyNames);
            _readers.Add(reader = Feeds.Open(key));
            placed = _upstreams.WhenPlacedAsync(_routes.Add(key, process: null));
        }

        RequestFlush();
        return (reader, placed);
    }

    public void Unwatch(FeedReader reader)
    {
        lock (_lock)
        {
            if (!_readers.Remove(reader)) return;
            _routes.Remove(reader.Feed.Key, process: null);
            Feeds.Close(reader);
        }

        RequestFlush();
    }

    /// <summary>Takes a frame of a process that has a session at this node, or opens one.</summary>
    /// <param name="frame">The frame.</param>
    /// <param name="reply">Sends a frame to that process.</param>
    public void OnUp(BroadcastFrame frame, Action<BroadcastFrame> reply)
    {
        Downstream? process;
        BroadcastLoad? load;
        lock (_lock)
        {
            process = SessionOf(frame, reply);
            load = process?.Exchange.Accept(frame, _network.Now);
            if (process is not null && (frame.IsClosed || (load is not null && !TryApply(load, process)))) Close(process);
        }

        // One that can't even open a session would try again at once.
        if (process is null && frame is { IsClosed: false, Token: not 0 }) reply(Closing(frame.Session));
        foreach (var ask in load?.Asks ?? []) _ = AnswerAsync(ask, process!);
        RequestFlush();
    }

    /// <summary>Takes a frame of a node at which this process has a session.</summary>
    public void OnDown(BroadcastFrame frame)
    {
        lock (_lock)
        {
            var (load, shape) = (_upstreams.Accept(frame), ByteString.Empty);
            foreach (var loss in load?.Losses ?? []) _routes.OnMissed(loss.Key, loss.Count, isOwn: false);
            foreach (var message in load?.Messages ?? [])
            {
                message.Shape = shape = message.HasShape ? message.Shape : shape;
                _routes.Pass(message, isOwn: false);
            }
        }

        RequestFlush();
    }

    public void Tick()
    {
        lock (_lock)
        {
            var oldest = _network.Now - BroadcastLimits.Expiry;
            foreach (var silent in _downstreams.Values.Where(one => one.Exchange.HeardAt <= oldest || one.IsStuck).ToArray())
                Close(silent);
            if (!_isStopped) _upstreams.Tick();
        }

        Flush();
    }

    public void Flush()
    {
        var (sends, waiting) = (new List<Action>(), 0L);
        lock (_lock)
        {
            _isFlushDue = false;
            _upstreams.Flush(sends);
            var (placed, now) = (_upstreams.Placed, _network.Now);
            foreach (var process in _downstreams.Values)
            {
                if (process.Next(placed, now) is { } frame) sends.Add(() => process.Send(frame));
                waiting += process.Bytes;
            }
        }

        foreach (var send in sends) send();
        Feeds.Wake();
        waiting += Feeds.Bytes;
        _heap.Add(HeapHolder.Pages, waiting - Interlocked.Exchange(ref _charged, waiting));
    }

    /// <summary>Ends the watches, and tells the other processes, so that none waits for this one.</summary>
    public void Stop()
    {
        Flush();
        var sends = new List<Action>();
        lock (_lock)
        {
            _isStopped = true;
            _upstreams.Stop(sends, Stopped);
            foreach (var process in _downstreams.Values.ToArray())
            {
                Close(process);
                sends.Add(() => process.Send(Closing(process.Session)));
            }

            foreach (var reader in _readers) Feeds.Close(reader);
            _readers.Clear();
        }

        foreach (var send in sends) send();
        Flush();
    }

    private static BroadcastFrame Closing(ulong session) => new() { Session = session, IsClosed = true };

    private ulong NewId() => Math.Max(1, unchecked(_network.Id + ++_ids));

    private bool HasRoomFor(string key) => NameBytes < MaxNameBytes || _routes.IsWanted(key);

    private void RequestFlush()
    {
        if (!Interlocked.Exchange(ref _isFlushDue, true)) _network.RequestFlush();
    }

    private Downstream? SessionOf(BroadcastFrame frame, Action<BroadcastFrame> reply)
    {
        if (_downstreams.TryGetValue(frame.Session, out var known))
            return frame.Token == 0 || frame.Token == known.Token ? known : null;
        if (frame.Token != 0 || _isStopped || IsClient || NameBytes >= 2 * MaxNameBytes) return null;
        var opened = _downstreams[frame.Session] = new Downstream(frame, NewId(), reply, _network.Now);
        ShareRoom();
        return opened;
    }

    /// <summary>Each process has a share of its own, so that those which take nothing leave room for the others.</summary>
    private void ShareRoom() =>
        _routes.MaxSessionBytes = Math.Min(BroadcastLimits.MaxBufferBytes, _maxBytes / Math.Max(1, _downstreams.Count));

    /// <summary>Processes refuse new names when they are full, so twice the limit leaves room for those that cross.</summary>
    /// <returns>False if the names exceed that.</returns>
    private bool TryApply(BroadcastLoad load, Downstream process)
    {
        foreach (var key in load.Unwatched.Where(process.Unwatch)) _routes.Remove(key, process);
        foreach (var key in load.Watched.Where(process.Keys.Add)) _routes.Add(key, process);
        if (load.Ticket > 0) process.OnTicket(load.Ticket, process.IsClient ? _upstreams.Ticket : 0);
        return load.Watched.Count == 0 || NameBytes < 2 * MaxNameBytes;
    }

    private void Close(Downstream process)
    {
        _downstreams.Remove(process.Session);
        _abandoned += process.Count;
        foreach (var key in process.Keys) _routes.Remove(key, process);
        ShareRoom();
    }

    private async Task AnswerAsync(BroadcastAsk ask, Downstream process)
    {
        var weight = BroadcastLimits.WeightOf(ask);
        var answer = Interlocked.Add(ref _askedBytes, weight) > Math.Max(weight, _maxBytes)
            ? new BroadcastAnswer { Overloaded = "Too many messages and watches of broadcasts wait for the node's filters." }
            : await Check(ask).ConfigureAwait(false);
        Interlocked.Add(ref _askedBytes, -weight);
        if (answer.ProblemCase == BroadcastAnswer.ProblemOneofCase.None && ask.Message is { } message)
        {
            // The filters have seen this key.
            message.Key = ask.Key;
            if (message.CalculateSize() <= 2 * BroadcastLimits.MaxMessageBytes) Send(message);
            else answer.Failed = "The message is too large for a broadcast.";
        }

        lock (_lock)
        {
            if (answer.ProblemCase == BroadcastAnswer.ProblemOneofCase.None && ask.Message is null && !HasRoomFor(ask.Key))
                answer.Overloaded = TooManyNames;
            answer.Id = ask.Id;
            process.Answer(answer);
        }

        RequestFlush();
    }
}
