using Raft.Actors.Delivery;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Keeps the commands and answers of a group's handlers from passing between groups during a backup. So whatever a receiver's
/// snapshot has is a step in that of its caller, and whatever answer the caller's has is in the receiver's. Thread-safe.
/// </summary>
internal sealed class CallHold : IHeldCalls
{
    private readonly Lock _lock = new();
    private volatile TaskCompletionSource? _frozen;
    private volatile Func<bool>? _awaitsFormat;
    private volatile bool _isMoving;
    private volatile bool _isOn;

    public bool IsOn => _isOn;

    /// <summary>Whether slots are leaving the group. Snapshots of two groups could then have them twice, or not at all.</summary>
    public bool IsMoving
    {
        set => _isMoving = value;
    }

    /// <summary>Ends when commands and answers may pass.</summary>
    public Task Thawed => _frozen?.Task ?? Task.CompletedTask;

    /// <summary>Slots are about to leave.</summary>
    /// <returns>False if they must wait for the end of a backup.</returns>
    public bool TryBeginMove()
    {
        lock (_lock) return !_isOn && (_isMoving = true);
    }

    /// <param name="awaitsFormat">Whether the group may have half-done handlers without a record.</param>
    public void OnTermBegun(Func<bool> awaitsFormat) => _awaitsFormat = awaitsFormat;

    public void OnTermEnded() => (_awaitsFormat, _isMoving) = (null, false);

    public string? Hold(bool freezes)
    {
        lock (_lock)
        {
            _isOn = true;
            if (_awaitsFormat is not { } awaitsFormat) return "its leader has yet to apply the log";
            if (_isMoving) return "slots are moving";
            if (awaitsFormat()) return "not all its members have started with this release";
            if (freezes) _frozen ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return null;
        }
    }

    public void Open()
    {
        lock (_lock)
        {
            _frozen?.SetResult();
            (_frozen, _isOn) = (null, false);
        }
    }
}
