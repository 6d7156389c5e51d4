using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Stores;

namespace Raft.Actors.Applying;

/// <summary>
/// Decides whether there is space for a command. Only the leader asks, before it appends: a committed command is applied on every
/// node, whatever its quota (docs/design/node.md).
/// </summary>
internal sealed class SpaceQuota(RaftSettings settings)
{
    private IStoreFolder? _folder;

    /// <summary>The size of the disk, if the quota follows it; otherwise 0.</summary>
    private long _diskBytes;

    /// <summary>The state machine; null if it does not know its size.</summary>
    public ISizedStateMachine? Machine { get; private set; }

    /// <summary>The size that the state machine reported last.</summary>
    public long StateBytes { get; private set; }

    /// <summary>The quota in bytes; 0 for none. Any thread may ask.</summary>
    public long MaxBytes => _diskBytes > 0 ? _folder!.Budget.QuotaOn(_diskBytes) : settings.MaxStateBytes;

    /// <summary>Whether the disk has no room for the next commit of the state store.</summary>
    public bool StoreLacksRoom { get; set; }

    public bool IsShort => IsExceeded || IsDiskFull;

    /// <summary>What is short and what to do, as sentences; null if there is space.</summary>
    public string? Alarm => IsDiskFull
        ? $"The disk of {settings.NodeId} is full. Enlarge it, or free up space outside the data folder."
        : IsExceeded
            ? $"The state exceeds its quota of {MaxBytes} bytes. Delete unused items through the API, or "
                + (_diskBytes > 0 ? "enlarge the disk." : "raise raft.max-state-bytes.")
            : null;

    private bool IsDiskFull => StoreLacksRoom || settings.IsOnReserve();

    private bool IsExceeded => IsOver() && (!MeasureDiskAgain() || IsOver());

    /// <param name="machine">The state machine; null if it does not know its size.</param>
    /// <param name="store">Its state store, which has started.</param>
    public void Start(ISizedStateMachine? machine, ReplicaStore store)
    {
        (Machine, _folder) = (machine, store.Folder);
        if (settings.IsQuotaAutomatic && store.TakesCheckpoints) _diskBytes = _folder!.Space.Total;
    }

    public void OnApplied(long stateBytes)
    {
        StateBytes = stateBytes;
        _folder?.Budget.Report(stateBytes);
    }

    /// <summary>Returns how much the state may still grow; null without a quota.</summary>
    public StateRoom? MeasureRoom()
    {
        MeasureDiskAgain();
        return Machine is not null && MaxBytes is > 0 and var max
            ? new StateRoom(Math.Max(0, max - StateBytes), IsShared: _diskBytes > 0)
            : null;
    }

    /// <summary>A client needs a session for its deletions, too. Sessions have limits of their own.</summary>
    public bool NeedsSpace(Proposal proposal)
    {
        try
        {
            return proposal.Kind == EntryKind.Command && (Machine?.NeedsSpace(proposal.Command) ?? true);
        }
#pragma warning disable CA1031 // The user's code may throw anything; only this command fails.
        catch (Exception)
#pragma warning restore CA1031
        {
            return true;
        }
    }

    private bool IsOver() => MaxBytes > 0 && StateBytes > MaxBytes;

    /// <summary>A disk can be enlarged while the node runs.</summary>
    /// <returns>Whether it was.</returns>
    private bool MeasureDiskAgain()
    {
        var before = _diskBytes;
        try
        {
            if (before > 0) _diskBytes = Math.Max(before, _folder!.Space.Total);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The journal reports a disk that fails, and the node must still be able to say so.
        }

        return _diskBytes > before;
    }
}
