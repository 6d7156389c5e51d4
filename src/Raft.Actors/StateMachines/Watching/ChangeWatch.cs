namespace Raft.Actors.Watching;

/// <summary>
/// Follows changes in the order of the log, each once. The enumeration waits for the next change, and completes when the
/// ActorSystem terminates. Only one enumeration may run at a time.
/// </summary>
public sealed class ChangeWatch : IAsyncEnumerable<Change>
{
    private readonly Lock _lock = new();
    private readonly ChangeLog _log;
    private readonly string _topic;
    private readonly bool _isPrefix;

    /// <summary>All changes up to here were handled or concern other topics.</summary>
    private ChangePosition _position;

    /// <summary>Where the search for the next change goes on.</summary>
    private ChangeBlock _block;
    private int _offset;
    private Change? _found;
    private Change? _returned;
    private bool _isGone;
    private TaskCompletionSource? _waiting;

    internal ChangeWatch(ChangeLog log, string topic, bool isPrefix, ChangePosition? after)
    {
        (_log, _topic, _isPrefix) = (log, topic, isPrefix);
        _block = log.Start;
        _position = after ?? ChangePosition.Max(new ChangePosition(log.Applied), _block.After);
        if (_block.After.IsAfter(_position)) throw log.GoneAfter(_position);
    }

    /// <summary>
    /// The position after which another watch can resume, on any node. It also moves with changes of other topics. The change
    /// that was returned last counts as soon as the next one is requested.
    /// </summary>
    public ChangePosition Position
    {
        get
        {
            lock (_lock)
            {
                if (_returned is null) Find();
                return _position;
            }
        }
    }

    /// <summary>Enumerates the changes.</summary>
    /// <param name="cancellationToken">Stops the watch.</param>
    /// <exception cref="ChangesGoneException">The watch was too slow: the next change is gone.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async IAsyncEnumerator<Change> GetAsyncEnumerator(CancellationToken cancellationToken = default)
    {
        _log.Watches.Open(this);
        try
        {
            while (true)
            {
                if (TryNext() is { } next) yield return next;
                else if (_log.Watches.HaveEnded) yield break;
                else await NewsAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            _log.Watches.Close(this);
        }
    }

    /// <summary>Returns the next change; null if there is none yet.</summary>
    /// <exception cref="ChangesGoneException">The node dropped changes before the watch got them.</exception>
    internal Change? TryNext()
    {
        lock (_lock)
        {
            if (_returned is not null) _position = _returned.End;
            _returned = null;
            Find();
            if (_isGone) throw _log.GoneAfter(_position);
            (_returned, _found) = (_found, null);
            return _returned;
        }
    }

    /// <summary>Ends the wait if there is something to return.</summary>
    internal void WakeIfNews()
    {
        lock (_lock)
        {
            if (_waiting is null || !HasNews()) return;
            _waiting.TrySetResult();
            _waiting = null;
        }
    }

    private Task NewsAsync()
    {
        lock (_lock)
        {
            if (HasNews()) return Task.CompletedTask;
            _waiting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _waiting.Task;
        }
    }

    private bool HasNews()
    {
        Find();
        return _found is not null || _isGone || _log.Watches.HaveEnded;
    }

    /// <summary>Looks for the next change of the topic, and moves the position past the others.</summary>
    private void Find()
    {
        while (_found is null && !_isGone)
        {
            // The changes of an entry are written before it counts as applied, and a block before there is a next one.
            var applied = new ChangePosition(_log.Applied);
            var next = _block.Next;
            if (next == ChangeBlock.Gone)
            {
                Enter(_log.Start);
            }
            else if (_offset < _block.Written && (next is null || next.After.IsAfter(_position)))
            {
                // A block that ends before the position is not read: a gateway begins a watch for each page.
                var change = _block.Read(_offset);

                // Which change is the last of the topic is known only when all of the entry are written.
                if (!change.IsLast && change.Position.IsAfter(applied)) return;
                Read(change);
            }
            else if (next is null)
            {
                _position = ChangePosition.Max(_position, applied);
                return;
            }
            else
            {
                Enter(next);
            }
        }
    }

    /// <summary>Changes are missing before a block that follows dropped ones, or a snapshot.</summary>
    private void Enter(ChangeBlock block)
    {
        (_block, _offset) = (block, 0);
        _isGone = block.After.IsAfter(ChangePosition.Max(_position, _returned?.Position ?? _position));
    }

    private void Read(StoredChange change)
    {
        _offset = change.End;
        if (!change.Position.IsAfter(_position)) return;
        if (Concerns(change.Topic)) _found = change.ToChange(IsLastOfTopic(change));
        else _position = change.IsLast ? new ChangePosition(change.Position.Index) : change.Position;
    }

    /// <summary>Looks ahead in the entry of the change that was just read. False if the rest of it is gone.</summary>
    private bool IsLastOfTopic(StoredChange change)
    {
        var (block, offset) = (_block, _offset);
        while (!change.IsLast)
        {
            if (offset == block.Written)
            {
                var next = block.Next!;
                (block, offset) = (next == ChangeBlock.Gone ? _log.Start : next, 0);
                if (block.After != change.Position) return false;
            }

            change = block.Read(offset);
            if (Concerns(change.Topic)) return false;
            offset = change.End;
        }

        return true;
    }

    private bool Concerns(ReadOnlySpan<char> topic) =>
        _isPrefix ? topic.StartsWith(_topic, StringComparison.Ordinal) : topic.SequenceEqual(_topic);
}
