using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Applying;

/// <summary>
/// Decides whether there is space for a command. Only the leader asks, before it appends: a committed command is applied on every
/// node, whatever its quota (docs/design/node.md).
/// </summary>
internal sealed class SpaceQuota(RaftSettings settings)
{
    /// <summary>The state machine; null if it does not know its size.</summary>
    public ISizedStateMachine? Machine { get; set; }

    /// <summary>The size that the state machine reported last.</summary>
    public long StateBytes { get; set; }

    /// <summary>The quota in bytes; 0 for none.</summary>
    public long MaxBytes { get; set; } = settings.MaxStateBytes;

    /// <summary>Whether the disk has no room for the next commit of the state store.</summary>
    public bool StoreLacksRoom { get; set; }

    public bool IsShort => IsExceeded || IsDiskFull;

    /// <summary>What is short and what to do, as sentences; null if there is space.</summary>
    public string? Alarm => IsDiskFull
        ? $"The disk of {settings.NodeId} is full. Enlarge it, or free up space outside the data folder."
        : IsExceeded
            ? $"The state exceeds its quota of {MaxBytes} bytes. Delete unused items through the API, or raise "
                + "raft.max-state-bytes."
            : null;

    private bool IsDiskFull => StoreLacksRoom || settings.IsOnReserve();

    private bool IsExceeded => MaxBytes > 0 && StateBytes > MaxBytes;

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
}
