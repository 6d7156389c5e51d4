using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Events;

/// <summary>
/// The subscribers that wait at this node for an event. A node keeps nothing else of them, so a slow one costs nothing.
/// </summary>
/// <param name="logs">The committed events.</param>
/// <param name="turns">The turns of the state machine.</param>
/// <param name="isGone">Whether the program has lost the class of an event of a kind; null if nobody knows.</param>
internal sealed class EventPolls(EventLogs logs, IStateMachineTurns turns, Func<string, string, bool>? isGone = null)
{
    /// <summary>The number of polls that may wait in one group. It leaves room for the queries of actors.</summary>
    private const int MaxWaiting = 32_768;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, LinkedList<Waiter>> _waiting = new(StringComparer.Ordinal);

    /// <summary>The pages of the polls that have come together. Those who catch up often ask for the same.</summary>
    private readonly Dictionary<(string Kind, string Name, EventMark First, EventMark Last), byte[]> _pages = [];
    private int _count;

    /// <summary>Answers a poll as soon as there is an event for it, or when it has waited long enough.</summary>
    /// <param name="poll">The poll.</param>
    /// <param name="pending">Gets the answer.</param>
    /// <param name="slot">The actor's slot; null if no slots move.</param>
    public void Begin(PollEvents poll, IPendingQuery pending, int? slot = null)
    {
        var page = Read(poll, slot);
        if (page is not { Events.Count: 0, Next: not null } || poll.Wait <= 0)
        {
            pending.Answer(BytesOf(poll, page));
            return;
        }

        if (_count >= MaxWaiting)
        {
            pending.Overload();
            return;
        }

        poll.After = page.Next;
        var key = ActorKey.Of(poll.Kind, poll.Name);
        if (!_waiting.TryGetValue(key, out var waiters)) _waiting[key] = waiters = new LinkedList<Waiter>();
        var place = waiters.AddLast(new Waiter(poll, pending, slot));
        var wait = TimeSpan.FromMilliseconds(Math.Min(poll.Wait, MaxWait.TotalMilliseconds));
        place.Value.Timer = turns.Schedule(wait, () => OnWaited(key, place));
        _count++;
    }

    /// <summary>
    /// An actor has published. Its subscribers are answered in a later turn: after the callers, and with all events of the batch.
    /// </summary>
    public void OnPublished(string key)
    {
        if (_count == 0 || !_waiting.TryGetValue(key, out var waiters) || waiters.First!.Value.IsWoken) return;
        waiters.First.Value.IsWoken = true;
        turns.Post(() => Wake(key));
    }

    /// <summary>
    /// Sends subscribers away with their positions, because slots leave, the state is replaced or the node stops.
    /// </summary>
    /// <param name="slots">The slots that leave; null for all.</param>
    public void Release(SlotRange? slots = null)
    {
        foreach (var (key, waiters) in _waiting)
        {
            if (slots is { } leaving && waiters.First!.Value.Slot is { } slot && !leaving.Contains(slot)) continue;
            Answer(waiters, poll => new EventPage { Next = poll.After }.ToByteArray());
            _waiting.Remove(key);
        }
    }

    private EventPage Read(PollEvents poll, int? slot = null)
    {
        var page = logs.Read(poll, slot);
        if (isGone is not null && page.Events.Count > 0)
            page.Gone.Add(page.Events.Select(one => one.Event.Qualified?.Name).OfType<string>().Distinct()
                .Where(name => isGone(poll.Kind, name)));
        return page;
    }

    private byte[] BytesOf(PollEvents poll, EventPage page)
    {
        if (page.Events is not [var first, ..]) return page.ToByteArray();
        if (_pages.Count == 0) turns.Post(_pages.Clear);
        var key = (poll.Kind, poll.Name, first.Mark, page.Next);
        return _pages.TryGetValue(key, out var bytes) ? bytes : _pages[key] = page.ToByteArray();
    }

    private void Wake(string key)
    {
        if (!_waiting.Remove(key, out var waiters)) return;

        // Nearly all have the same position, and so get the same bytes.
        (EventMark? After, byte[] Page) last = (null, []);
        Answer(waiters, poll => (poll.After.Equals(last.After) ? last : last = (poll.After, Read(poll).ToByteArray())).Page);
    }

    private void Answer(LinkedList<Waiter> waiters, Func<PollEvents, byte[]> pageOf)
    {
        foreach (var waiter in waiters)
        {
            waiter.Timer?.Dispose();
            waiter.Pending.Answer(pageOf(waiter.Poll));
        }

        _count -= waiters.Count;
        waiters.Clear();
    }

    private void OnWaited(string key, LinkedListNode<Waiter> place)
    {
        if (place.List is not { } waiters) return;
        waiters.Remove(place);
        if (waiters.Count == 0) _waiting.Remove(key);
        _count--;
        place.Value.Pending.Answer(Read(place.Value.Poll, place.Value.Slot).ToByteArray());
    }

    private sealed record Waiter(PollEvents Poll, IPendingQuery Pending, int? Slot)
    {
        public IDisposable? Timer { get; set; }

        /// <summary>Of the first waiter of an actor: whether a turn that answers them all is on its way.</summary>
        public bool IsWoken { get; set; }
    }
}
