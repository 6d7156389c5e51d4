using Raft.Actors.Configuration;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Applying;

/// <summary>
/// Decides whether there is space for a command. Only the leader asks, before it appends: a committed command is applied on every
/// node, whatever its quota (docs/design/node.md).
/// </summary>
internal sealed class SpaceQuota(RaftSettings settings)
{
    /// <summary>How far idempotency keys alone may exceed the quota, through commands that need no space.</summary>
    private const long KeyReserve = 64 << 20;

    private ReplicaStore? _store;
    private bool _canWeigh;

    /// <summary>The size of the commands that the state machine has yet to weigh.</summary>
    private long _weighing;

    /// <summary>The size of the disk, if the quota follows it; otherwise 0.</summary>
    private long _diskBytes;

    /// <summary>The state machine; null if it does not know its size.</summary>
    public ISizedStateMachine? Machine { get; private set; }

    /// <summary>The size that the state machine reported last.</summary>
    public long MachineBytes { get; private set; }

    /// <inheritdoc cref="KeyUse"/>
    public KeyUse Keys { get; private set; }

    /// <summary>What counts towards the quota: the state machine and the idempotency keys.</summary>
    public long StateBytes { get; private set; }

    /// <summary>The quota in bytes; 0 for none. Any thread may ask.</summary>
    public long MaxBytes => _diskBytes > 0 ? _store!.Folder!.Budget.QuotaOn(_diskBytes) : settings.MaxStateBytes;

    /// <summary>Whether the disk has no room for the next commit of the state store.</summary>
    public bool StoreLacksRoom { get; set; }

    /// <summary>Whether it has none for that, or for a snapshot, or only the room that freeing space needs.</summary>
    public bool IsStoreShort => StoreLacksRoom || _store?.SpareBytes < 0;

    public bool IsShort => IsExceeded || IsDiskFull;

    /// <summary>What is short and what to do, as sentences; null if there is space.</summary>
    public string? Alarm => IsDiskFull
        ? $"The disk of {settings.NodeId} is full. Enlarge it, or free up space outside the data folder. Unless other files "
            + $"have filled it, you can also delete unused items through the API.{UnusedStores}"
        : IsExceeded
            ? $"The state exceeds its quota of {MaxBytes} bytes. Delete unused items through the API, or "
                + (_diskBytes > 0 ? "enlarge the disk." : "raise raft.max-state-bytes.") + OfKeys
            : null;

    private string OfKeys => Keys.Bytes == 0
        ? ""
        : $" Idempotency keys take {Keys.Bytes} bytes until they expire; raft.idempotency-key-lifetime sets when.";

    private string UnusedStores => _store?.Folder?.Unused is [_, ..] ? " It also keeps unused state stores: see the doctor." : "";

    private bool IsDiskFull => IsStoreShort || settings.Attached.IsOnReserve();

    private bool IsExceeded => IsOver() && (!MeasureDiskAgain() || IsOver());

    /// <param name="machine">What the state machine can do.</param>
    /// <param name="store">Its state store, which has started.</param>
    public void Start(Capabilities machine, ReplicaStore store)
    {
        (Machine, _store, _canWeigh) = (machine.Sized, store, machine.GrowthOf is not null);
        if (settings.IsQuotaAutomatic && store.TakesCheckpoints) _diskBytes = store.Folder!.Space.Total;
    }

    public void OnApplied(long machineBytes, KeyUse keys)
    {
        (MachineBytes, Keys, StateBytes) = (machineBytes, keys, machineBytes + keys.Bytes);
        _store?.Folder?.Budget.Report(StateBytes);
    }

    /// <summary>Returns how much the state may still grow; null without a quota.</summary>
    public StateRoom? MeasureRoom()
    {
        MeasureDiskAgain();
        return Machine is not null && MaxBytes is > 0 and var max
            ? new StateRoom(Math.Max(0, max - StateBytes), IsShared: _diskBytes > 0)
            : null;
    }

    /// <summary>Returns whether the state machine should first say how much a command adds, and counts it if so.</summary>
    public bool TryBeginWeighing(Proposal proposal)
    {
        if (!_canWeigh || proposal.Growth is not null || _weighing >= settings.MaxPendingBytes) return false;
        _weighing += proposal.Command.Length;
        return true;
    }

    public void OnWeighed(long bytes) => _weighing -= bytes;

    /// <summary>A client needs a session or a key for its deletions, too. Sessions have limits of their own.</summary>
    public bool NeedsSpace(Proposal proposal)
    {
        var key = (proposal.Origin as KeyedCommand)?.Key;
        if (key is not null && MaxBytes > 0 && Keys.Bytes - KeyReserve > MaxBytes) return true;

        // On a full disk, a command must also free the room that it takes in the log and in the store. With a key that stays for
        // long, it must free something.
        var needed = IsDiskFull ? 2L * proposal.Command.Length : key is { OwnLifetime: null } ? 1 : 0;
        if (proposal.Growth is { } growth) return growth + needed > 0;
        try
        {
            return proposal.Kind == EntryKind.Command
                && (Machine?.NeedsSpace(proposal.Command) ?? (IsDiskFull || key is not null));
        }
        catch (Exception)
        {
            // The user's code may throw anything; only this command fails.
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
            if (before > 0) _diskBytes = Math.Max(before, _store!.Folder!.Space.Total);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The journal reports a disk that fails, and the node must still be able to say so.
        }

        return _diskBytes > before;
    }
}
