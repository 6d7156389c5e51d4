using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Broadcasts;

/// <summary>
/// The messages that wait for the watchers of this process. Those of one name share a buffer, so a message is kept once, until
/// the last of them has read it. When a buffer or the process is full, the oldest message leaves. Thread-safe.
/// </summary>
/// <param name="maxBytes">The limit for all names together.</param>
internal sealed class Feeds(long maxBytes)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Feed> _feeds = new(StringComparer.Ordinal);
    private readonly LinkedList<Arrival> _all = [];
    private readonly List<Feed> _news = [];
    private long _bytes;
    private long _dropped;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>The number of messages that have left before all their watchers had read them.</summary>
    public long Dropped => Volatile.Read(ref _dropped);

    public FeedReader Open(string key)
    {
        lock (_lock)
        {
            if (!_feeds.TryGetValue(key, out var feed)) _feeds[key] = feed = new Feed(key);
            feed.Readers++;
            return new FeedReader(feed) { Next = feed.End, Lost = -feed.Missed };
        }
    }

    /// <returns>False if it was closed before.</returns>
    public bool Close(FeedReader reader)
    {
        lock (_lock)
        {
            if (reader.IsClosed) return false;
            var feed = reader.Feed;
            (reader.Lost, reader.IsClosed) = (CountLost(reader), true);
            for (var at = Math.Max(reader.Next, feed.First); at < feed.End; at++) feed[at].Unread--;
            while (feed.First < feed.End && feed[feed.First].Unread == 0) RemoveFirst(feed);
            if (--feed.Readers == 0) _feeds.Remove(feed.Key);
            if (reader.Place.List is not null) feed.Waiting.Remove(reader.Place);
        }

        reader.Woken?.TrySetResult();
        return true;
    }

    /// <summary>Keeps a message for the watchers of its name. They learn of it in <see cref="Wake"/>.</summary>
    public void Add(BroadcastMessage message)
    {
        lock (_lock)
        {
            if (!_feeds.TryGetValue(message.Key, out var feed)) return;
            var arrival = new Arrival(message, feed) { Unread = feed.Readers };
            feed.Add(arrival);
            _all.AddLast(arrival.Place);
            _bytes += arrival.Weight;
            for (; feed.Bytes > BroadcastLimits.MaxBufferBytes; _dropped++) RemoveFirst(feed);
            for (; _bytes > maxBytes && _all.Count > 1; _dropped++) RemoveFirst(_all.First!.Value.Feed);
            if (feed.Waiting.Count == 0 || feed.HasNews) return;
            feed.HasNews = true;
            _news.Add(feed);
        }
    }

    /// <summary>Messages of a name were dropped on their way here.</summary>
    public void OnMissed(string key, long count)
    {
        lock (_lock) _feeds.GetValueOrDefault(key)?.Missed += count;
    }

    public long LostBy(FeedReader reader)
    {
        lock (_lock) return reader.IsClosed ? reader.Lost : CountLost(reader);
    }

    /// <summary>Returns a reader's next message; null if there is none.</summary>
    /// <param name="reader">The reader.</param>
    /// <param name="woken">Without a message: ends when there may be one, or null if the reader is closed.</param>
    public Arrival? Take(FeedReader reader, out Task? woken)
    {
        woken = null;
        lock (_lock)
        {
            if (reader.IsClosed) return null;
            var feed = reader.Feed;
            if (reader.Next < feed.First) (reader.Lost, reader.Next) = (reader.Lost + feed.First - reader.Next, feed.First);
            if (reader.Next < feed.End)
            {
                var arrival = feed[reader.Next++];
                if (--arrival.Unread == 0) RemoveFirst(feed);
                return arrival;
            }

            woken = (reader.Woken = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            feed.Waiting.AddLast(reader.Place);
            return null;
        }
    }

    /// <summary>Lets the readers go on for which messages have come. No sender pays for their number.</summary>
    public void Wake()
    {
        var woken = new List<TaskCompletionSource>();
        lock (_lock)
        {
            foreach (var feed in _news)
            {
                foreach (var reader in feed.Waiting) woken.Add(reader.Woken!);
                feed.Waiting.Clear();
                feed.HasNews = false;
            }

            _news.Clear();
        }

        foreach (var one in woken) one.TrySetResult();
    }

    private static long CountLost(FeedReader reader) =>
        reader.Lost + reader.Feed.Missed + Math.Max(0, reader.Feed.First - reader.Next);

    private void RemoveFirst(Feed feed)
    {
        var arrival = feed.RemoveFirst();
        _all.Remove(arrival.Place);
        _bytes -= arrival.Weight;
    }
}

/// <summary>The messages of one name, by their positions. <see cref="Feeds"/> guards it.</summary>
internal sealed class Feed(string key)
{
    private const int SmallCapacity = 16;

    private readonly List<Arrival?> _arrivals = [];

    /// <summary>The position of the list's first place.</summary>
    private long _offset;

    public string Key => key;

    public long First { get; private set; }

    public long End => _offset + _arrivals.Count;

    public long Bytes { get; private set; }

    public int Readers { get; set; }

    /// <summary>The number of messages that were dropped on their way here.</summary>
    public long Missed { get; set; }

    public LinkedList<FeedReader> Waiting { get; } = [];

    public bool HasNews { get; set; }

    public Arrival this[long position] => _arrivals[(int)(position - _offset)]!;

    public void Add(Arrival arrival)
    {
        _arrivals.Add(arrival);
        Bytes += arrival.Weight;
    }

    public Arrival RemoveFirst()
    {
        var (arrival, gone) = (this[First], (int)(++First - _offset));
        (_arrivals[gone - 1], Bytes) = (null, Bytes - arrival.Weight);
        if (2 * gone < _arrivals.Count) return arrival;
        _arrivals.RemoveRange(0, gone);
        _offset = First;
        if (_arrivals is { Count: 0, Capacity: > SmallCapacity }) _arrivals.Capacity = SmallCapacity;
        return arrival;
    }
}

/// <summary>The place of a watcher in a feed. <see cref="Feeds"/> guards it.</summary>
internal sealed class FeedReader(Feed feed)
{
    public Feed Feed => feed;

    public long Next { get; set; }

    /// <summary>What it has skipped, less what the feed had missed before it came.</summary>
    public long Lost { get; set; }

    public bool IsClosed { get; set; }

    public TaskCompletionSource? Woken { get; set; }

    public LinkedListNode<FeedReader> Place => field ??= new(this);
}

/// <summary>A message in a feed.</summary>
internal sealed class Arrival(BroadcastMessage message, Feed feed)
{
    public BroadcastMessage Message => message;

    public Feed Feed => feed;

    /// <summary>It counts with the object that its watchers may share.</summary>
    public long Weight { get; } = BroadcastLimits.WeightOf(message) + (HeapBudget.ObjectPerByte * message.Payload.Length);

    public int Unread { get; set; }

    public LinkedListNode<Arrival> Place => field ??= new(this);

    /// <summary>The object for all watchers; null if each needs its own, or none has read it. Thread-safe.</summary>
    public object? Shared { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The type that is known to read it as it was written. Thread-safe.</summary>
    public MessageType? CheckedBy { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
}
