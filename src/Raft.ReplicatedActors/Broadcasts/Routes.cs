using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Broadcasts;

/// <summary>
/// Who watches which name, and the way of a message to them. A node passes its own messages to other nodes, and all messages to
/// its clients, so each takes at most two steps. The hub guards it.
/// </summary>
/// <param name="feeds">The watchers in this process.</param>
/// <param name="upstreams">Tells the nodes what they and this node's clients watch.</param>
internal sealed class Routes(Feeds feeds, Upstreams upstreams)
{
    /// <summary>Each start of a process adds one, and only those of the last seconds matter.</summary>
    private const int MaxMarks = 1 << 14;

    private readonly Dictionary<string, Route> _routes = new(StringComparer.Ordinal);

    /// <summary>The highest number that has come from each origin, and the highest epoch of each sender.</summary>
    private readonly Dictionary<ulong, long> _marks = [];

    /// <summary>What the names take, here and in the sessions of other processes.</summary>
    public long Bytes { get; private set; }

    /// <summary>The number of messages that found no room in a session, or were overtaken.</summary>
    public long Dropped { get; private set; }

    /// <summary>What may wait for each other process.</summary>
    public long MaxSessionBytes { get; set; }

    public bool IsWanted(string key) => _routes.GetValueOrDefault(key) is { Wanting: > 0 };

    /// <param name="key">The broadcast.</param>
    /// <param name="process">The process that watches it; null for a watcher in this one.</param>
    /// <returns>The ticket with which the other nodes know of it.</returns>
    public long Add(string key, Downstream? process)
    {
        if (!_routes.TryGetValue(key, out var route)) _routes[key] = route = new Route();
        if (process is not null) route.Processes.Add(process);
        if (process is not null || route.Watchers++ == 0) Bytes += BroadcastLimits.WeightOf(key);
        if (process is not { IsClient: false } && route.Wanting++ == 0) route.Ticket = upstreams.Watch(key);
        return route.Ticket;
    }

    /// <inheritdoc cref="Add" path="/param"/>
    public void Remove(string key, Downstream? process)
    {
        var route = _routes[key];
        if (process is not null) route.Processes.Remove(process);
        if (process is not null || --route.Watchers == 0) Bytes -= BroadcastLimits.WeightOf(key);
        if (process is not { IsClient: false } && --route.Wanting == 0) upstreams.Unwatch(key);
        if (route is { Watchers: 0, Processes: [] }) _routes.Remove(key);
    }

    /// <param name="message">The message.</param>
    /// <param name="isOwn">Whether it sets out here.</param>
    /// <returns>False if nobody watches it.</returns>
    public bool Pass(BroadcastMessage message, bool isOwn)
    {
        if (!_routes.TryGetValue(message.Key, out var route)) return false;

        // A client that changes its node may get a message from both.
        if (message.Number <= _marks.GetValueOrDefault(message.Origin)) return true;
        if (_marks.Count >= MaxMarks) _marks.Clear();
        _marks[message.Origin] = message.Number;
        if (message.Epoch < _marks.GetValueOrDefault(message.Sender))
        {
            // Its sender has gone on at another node, and a later message has come first.
            Dropped++;
            OnMissed(message.Key, 1, isOwn);
            return true;
        }

        if (message.Sender != 0) _marks[message.Sender] = message.Epoch;
        if (route.Watchers > 0) feeds.Add(message);
        foreach (var process in route.Processes)
        {
            if ((isOwn || process.IsClient) && !process.Add(message, MaxSessionBytes)) Dropped++;
        }

        return true;
    }

    /// <summary>Tells those who would have got some messages.</summary>
    public void OnMissed(string key, long count, bool isOwn)
    {
        feeds.OnMissed(key, count);
        foreach (var process in _routes.GetValueOrDefault(key)?.Processes ?? [])
        {
            if (isOwn || process.IsClient) process.OnMissed(key, count);
        }
    }

    private sealed class Route
    {
        public int Watchers { get; set; }

        /// <summary>The watchers here and this node's clients, who need the messages of all nodes.</summary>
        public int Wanting { get; set; }

        public long Ticket { get; set; }

        public List<Downstream> Processes { get; } = [];
    }
}
