using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Broadcasts;
using Raft.ReplicatedActors.Protocol;

namespace Raft.Hosting.Tests.Broadcasts;

/// <summary>Real hubs in virtual time. As in Akka.Remote, frames between two processes keep their order or are lost.</summary>
/// <param name="heapBytes">The heap of each process.</param>
internal sealed class HubNetwork(long heapBytes = 1L << 30)
{
    private readonly Dictionary<string, HubProcess> _processes = [];
    private readonly List<(string From, string To, bool IsUp, byte[] Bytes)> _frames = [];
    private ulong _starts;

    public TimeSpan Now { get; private set; }

    /// <summary>Says whether a frame from one process to another is lost.</summary>
    public Func<string, string, bool> Loses { get; set; } = (_, _) => false;

    /// <summary>The pairs of processes between which frames wait.</summary>
    public HashSet<(string From, string To)> Stalled { get; } = [];

    public List<(string To, BroadcastFrame Frame)> Sent { get; } = [];

    /// <summary>Returns a process, which starts at its first use. The nodes are n1 to n3, and all others are clients.</summary>
    public HubProcess this[string name] => _processes.GetValueOrDefault(name) ?? Restart(name);

    public HubProcess Restart(string name) => _processes[name] = new HubProcess(this, name, ++_starts << 32, new(heapBytes));

    public void Send(string from, string to, bool isUp, BroadcastFrame frame)
    {
        Sent.Add((to, frame));
        if (!Loses(from, to)) _frames.Add((from, to, isUp, frame.ToByteArray()));
    }

    /// <summary>Delivers frames until there are none, without letting time pass.</summary>
    public void Settle()
    {
        while (true)
        {
            foreach (var process in _processes.Values) process.FlushIfDue();
            var next = _frames.FindIndex(one => !Stalled.Contains((one.From, one.To)));
            if (next < 0) return;
            var (from, to, isUp, bytes) = _frames[next];
            _frames.RemoveAt(next);
            var frame = BroadcastFrame.Parser.ParseFrom(bytes);
            if (isUp) this[to].Hub.OnUp(frame, reply => Send(to, from, isUp: false, reply));
            else this[to].Hub.OnDown(frame);
        }
    }

    public void Advance(double seconds)
    {
        Settle();
        for (var end = Now + TimeSpan.FromSeconds(seconds); Now < end; Settle())
        {
            Now += BroadcastLimits.Tick;
            foreach (var process in _processes.Values.Where(one => one.Hub.IsActive)) process.Hub.Tick();
        }
    }
}

internal sealed class HubProcess : IBroadcastNetwork
{
    public static readonly string[] AllNodes = ["n1", "n2", "n3"];

    private readonly HubNetwork _network;
    private readonly string _name;
    private bool _isFlushDue;

    public HubProcess(HubNetwork network, string name, ulong id, HeapBudget heap)
    {
        (_network, _name, Id, Heap) = (network, name, id, heap);
        Hub = new BroadcastHub(this, heap);
    }

    public BroadcastHub Hub { get; }

    public HeapBudget Heap { get; }

    public ulong Id { get; }

    public bool IsClient => !AllNodes.Contains(_name);

    public TimeSpan Now => _network.Now;

    public TimeSpan RequestTimeout => TimeSpan.FromSeconds(10);

    public IEnumerable<string> Nodes => AllNodes.Where(node => node != _name);

    public void Send(string node, BroadcastFrame frame) => _network.Send(_name, node, isUp: true, frame);

    public void RequestFlush() => _isFlushDue = true;

    public void FlushIfDue()
    {
        if (Interlocked.Exchange(ref _isFlushDue, false)) Hub.Flush();
    }

    public Task Say(string key, string text, long term = 0)
    {
        var message = new BroadcastMessage { Key = key, Payload = ByteString.CopyFromUtf8(text), Shape = ByteString.Empty };
        if (term > 0) (message.Sender, message.Epoch) = (7, term);
        if (IsClient) return Hub.AskAsync(new BroadcastAsk { Key = key, Message = message });
        Hub.Send(message);
        return Task.CompletedTask;
    }

    /// <summary>Returns a watcher that is in place.</summary>
    public FeedReader Watch(string key)
    {
        var (reader, placed) = Hub.Watch(key);
        _network.Settle();
        Assert.True(placed.IsCompletedSuccessfully);
        return reader;
    }

    /// <summary>Returns what has come for a watcher.</summary>
    public List<string> Read(FeedReader reader)
    {
        var texts = new List<string>();
        while (reader.Next < reader.Feed.End && Hub.Feeds.Take(reader, out _) is { } arrival)
            texts.Add(arrival.Message.Payload.ToStringUtf8());
        return texts;
    }
}
