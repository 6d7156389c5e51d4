using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>What the entries of a run add up to, whatever the workflow's code is.</summary>
/// <param name="run">The id of the run.</param>
internal sealed class History(Guid run)
{
    private readonly SortedDictionary<int, OpenStep> _open = [];
    private readonly Dictionary<string, Queue<(int Place, HistoryEntry Entry)>> _unread = new(StringComparer.Ordinal);

    public Guid Run => run;

    public HistoryEntry Start { get; private set; } = null!;

    /// <summary>The number of entries.</summary>
    public int Count { get; private set; }

    /// <summary>The number of steps that have begun.</summary>
    public int Steps { get; private set; }

    public long Bytes { get; private set; }

    public bool IsCancelled { get; private set; }

    /// <summary>Whether an operator has taken something that had failed as not done.</summary>
    public bool IsForced { get; private set; }

    /// <summary>The steps that have not ended, in their order.</summary>
    public IEnumerable<OpenStep> Open => _open.Values;

    public int UnreadCount { get; private set; }

    /// <summary>In the order of their arrival, which their dates don't tell if the clock was set back.</summary>
    public IEnumerable<HistoryEntry> Unread =>
        _unread.Values.SelectMany(signals => signals).OrderBy(signal => signal.Place).Select(signal => signal.Entry);

    public OpenStep? Find(int step) => _open.GetValueOrDefault(step);

    /// <summary>Returns the oldest unread signal of a name; null if there is none.</summary>
    public HistoryEntry? FirstUnread(string name) => _unread.GetValueOrDefault(name)?.Peek().Entry;

    /// <summary>Returns a sentence for an operator, whose orders to a parent don't help its child; null without one.</summary>
    public string? DescribeWaitForChild() => Open.FirstOrDefault(step => step.Began.Type == StepType.Child) is { } wait
        ? $"It waits for its child {wait.Began.Actor}: if that is paused, resume, force or terminate the child."
        : null;

    /// <summary>Returns a step as it would be if it began next.</summary>
    public OpenStep Next(HistoryEntry began) => new(run, began);

    /// <returns>The entry with what the method gets: for a wait that has received a signal, that; otherwise the same.</returns>
    public HistoryEntry Add(HistoryEntry entry)
    {
        (Count, Bytes) = (Count + 1, Bytes + entry.Bytes());
        switch (entry.Kind)
        {
            case EntryKind.Started: Start = entry; break;
            case EntryKind.Began: _open[Steps = entry.Step] = Next(entry); break;
            case EntryKind.Ended or EntryKind.Refused or EntryKind.Dropped: _open.Remove(entry.Step); break;
            case EntryKind.Received: return _open.Remove(entry.Step, out var wait) ? Take(wait.Began.Name!) : entry;
            case EntryKind.Signalled:
                if (!_unread.TryGetValue(entry.Name!, out var signals)) _unread[entry.Name!] = signals = new();
                signals.Enqueue((Count, entry));
                UnreadCount++;
                break;
            case EntryKind.Cancelled: IsCancelled = true; break;
            case EntryKind.Forced: IsCancelled = IsForced = true; break;
            case EntryKind.Resumed:
                foreach (var open in _open.Values) open.Resume(entry.At);
                break;
            case EntryKind.Paused: break;
            default: _open[entry.Step].Add(entry); break;
        }

        return entry;
    }

    private HistoryEntry Take(string name)
    {
        var signal = _unread[name].Dequeue().Entry;
        if (_unread[name].Count == 0) _unread.Remove(name);
        UnreadCount--;
        return signal;
    }
}

/// <summary>A step that has begun and not ended.</summary>
/// <param name="run">The id of its run.</param>
/// <param name="began">Its beginning.</param>
internal sealed class OpenStep(Guid run, HistoryEntry began)
{
    /// <summary>The number of failures that its receiver remembers.</summary>
    private int _answers;

    public HistoryEntry Began => began;

    public int Number => began.Step;

    /// <summary>Whether it is a function or a call, and no wait.</summary>
    public bool HasAttempts => began.Type is StepType.Function or StepType.Command or StepType.Query;

    /// <summary>Whether an attempt has begun and not ended.</summary>
    public bool IsRunning { get; private set; } = began.Type is StepType.Function or StepType.Command or StepType.Query;

    /// <summary>When its wait ends, or its next attempt begins.</summary>
    public long? Due { get; private set; } = began.Due;

    /// <summary>The failure after which no attempt follows; null if there is none.</summary>
    public HistoryEntry? LastFailure { get; private set; }

    /// <summary>The number of attempts without an end, since the workflow was last resumed.</summary>
    public int Failures { get; private set; }

    /// <summary>The number of attempts in a row that were interrupted.</summary>
    public int Interruptions { get; private set; }

    /// <summary>Whether an earlier copy of its current call may still be on its way.</summary>
    public bool IsDoubtful { get; private set; }

    public bool IsChildCancelled { get; private set; }

    /// <summary>Parallel branches may begin in another order after a restore, so this does not depend on the number.</summary>
    public string Key => new Guid(RecordIds.Hash($"{run} step {began.Name!.Length} {began.Name} {began.Text}").Span).ToString();

    /// <summary>The id of its current call. A receiver remembers a failure under the id that it had.</summary>
    public ByteString CallId => IdOf(_answers);

    public ByteString FirstCallId => IdOf(0);

    public bool HasFormerCall => _answers > 0;

    public void Add(HistoryEntry entry)
    {
        if (entry.Kind == EntryKind.ChildCancelled) IsChildCancelled = true;
        else (IsRunning, Due) = (entry.Kind == EntryKind.Retried, entry.Due);
        if (entry.Kind is not (EntryKind.Failed or EntryKind.Interrupted)) return;

        // An interrupted call is sent again under its id, so it has had no attempt of its own.
        if (entry.Kind == EntryKind.Failed || began.Type == StepType.Function) Failures++;
        Interruptions = entry.Kind == EntryKind.Interrupted ? Interruptions + 1 : 0;
        (IsDoubtful, LastFailure) = (!entry.IsAnswer, entry.Due is null ? entry : null);
        if (entry.IsAnswer) _answers++;
    }

    public void Resume(long now)
    {
        if (LastFailure is not null) (Due, LastFailure, Failures, Interruptions) = (now, null, 0, 0);
    }

    private ByteString IdOf(int answers) => RecordIds.Hash($"{run} call {Number} {answers}");
}
