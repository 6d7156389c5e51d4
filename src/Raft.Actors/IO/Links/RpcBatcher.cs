using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Links;

/// <summary>
/// Sends the RPCs of all groups to another process in batches, in their order. Heartbeats and their answers wait a moment for
/// those of other groups. All other RPCs, and the messages between clients and nodes, wait only for the actors that are ready to
/// run. Thread-safe.
/// </summary>
/// <param name="own">This process's <see cref="LinkMonitor"/>, which calls <see cref="Send"/> when it is told to.</param>
/// <param name="other">The other process's <see cref="LinkMonitor"/>, which receives the batches.</param>
/// <param name="maxBytes">So many bytes fit into a frame of Akka.Remote.</param>
/// <param name="scheduler">Ends the wait of heartbeats.</param>
internal sealed class RpcBatcher(IActorRef own, IActorRef other, int maxBytes, IScheduler scheduler)
{
    /// <summary>More than the names and numbers of an RPC take.</summary>
    private const int HeaderBytes = 512;

    /// <summary>More than the numbers and the trace of a request or a reply take.</summary>
    private const long RequestBytes = 128;

    /// <summary>With fewer groups, too few messages meet to repay a detour of requests or a wait for other threads.</summary>
    private const int ManyGroups = 8;

    /// <summary>A single client causes smaller batches.</summary>
    private const int MinBusyMessages = 3;

    /// <summary>The nodes of a process handle a tick of their timers within this time, unless they are very many.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMilliseconds(2);

    private readonly Lock _lock = new();
    private List<GroupMessage> _waiting = [];
    private List<ClientMessage> _ofClients = [];
    private long _bytes;
    private bool _isUrgent;
    private bool _wasProbed;
    private volatile bool _readsClientMessages;

    /// <summary>
    /// Whether RPCs take this way: this process has several groups, and the other one has probed it. Earlier versions do
    /// not, and do not receive batches.
    /// </summary>
    public bool IsOpen { get; private set; }

    /// <summary>The number of groups of this process.</summary>
    public int Groups { get; set; }

    /// <summary>Whether the messages between clients and nodes take this way too.</summary>
    public bool TakesClientMessages => IsOpen && _readsClientMessages && Groups >= ManyGroups;

    /// <summary>Whether the last batch had several messages, so that more are likely to join the next.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>Each probe counts, because the other process may have been rolled back to an earlier release.</summary>
    public void OnProbe(LinkProbe probe) => _readsClientMessages = probe.TakesClientMessages;

    /// <summary>The link monitor checks the connection. One lost probe does not count.</summary>
    /// <param name="isProbed">Whether a probe has arrived since the last check.</param>
    public void Check(bool isProbed) => (IsOpen, _wasProbed) = (Groups > 1 && (isProbed || _wasProbed), isProbed);

    /// <summary>Adds a message to the next batch.</summary>
    public void Add(GroupMessage message, bool isUrgent)
    {
        var bytes = BytesOf(message.Message);
        lock (_lock)
        {
            MakeRoom(bytes);
            _waiting.Add(message);
            if (isUrgent) Hurry();
            else if (!_isUrgent && _waiting.Count == 1) scheduler.Advanced.ScheduleOnce(MaxDelay, Send);
        }
    }

    /// <summary>Adds a request or a reply to the next batch.</summary>
    public void AddOfClient(ClientMessage message)
    {
        var bytes = HeaderBytes + BytesOf(message);
        lock (_lock)
        {
            MakeRoom(bytes);
            _ofClients.Add(message);
            Hurry();
        }
    }

    /// <summary>Sends what waits. The lock keeps a later batch from overtaking this one.</summary>
    public void Send()
    {
        lock (_lock)
        {
            if (_bytes == 0) return;
            IsBusy = Groups >= ManyGroups && _waiting.Count + _ofClients.Count >= MinBusyMessages;
            other.Tell(new RpcBatch(_waiting) { IsUrgent = _isUrgent, ClientMessages = _ofClients }, own);
            (_waiting, _ofClients, _bytes, _isUrgent) = ([], [], 0, false);
        }
    }

    private void MakeRoom(long bytes)
    {
        if (_bytes + bytes > maxBytes) Send();
        _bytes += bytes;
    }

    private void Hurry()
    {
        if (!_isUrgent) own.Tell(new BatchDue(this), ActorRefs.NoSender);
        _isUrgent = true;
    }

    /// <summary>The rare replies with news of slow requests travel alone.</summary>
    private long BytesOf(ClientMessage message) => message.Message switch
    {
        Propose propose => propose.Proposals.Sum(
            one => RequestBytes + one.Command.Length + one.Metadata.Length + (one.Origin?.EncodedBytes ?? 0L)),
        ClientQuery query => query.Queries.Sum(one => RequestBytes + one.Payload.Length),
        ClientReplies { Slow.Count: 0 } replies => replies.Replies.Sum(one => RequestBytes + one.PayloadBytes()),
        _ => maxBytes,
    };

    /// <summary>The rare RPCs with members or texts travel alone.</summary>
    private long BytesOf(RaftRpc rpc) => rpc switch
    {
        AppendEntries append => HeaderBytes + append.Entries.Sum(entry => (long)entry.EncodedBytes)
            + (append.Head is { } head ? HeaderBytes + head.Certificate.Length + head.Signature.Length : 0),
        EntriesLent lent => BytesOf(lent.Append),
        InstallSnapshot or StateLent or RpcRefused or JournalForgot => maxBytes,
        _ => HeaderBytes,
    };
}

/// <summary>Tells the <see cref="LinkMonitor"/> that an urgent message waits.</summary>
/// <param name="Batcher">Where it waits.</param>
internal sealed record BatchDue(RpcBatcher Batcher) : INoSerializationVerificationNeeded;
