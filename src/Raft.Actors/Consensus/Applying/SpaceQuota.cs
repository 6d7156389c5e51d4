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

    public bool IsShort => IsExceeded || settings.IsOnReserve();

    /// <summary>What is short and what to do, as sentences; null if there is space.</summary>
    public string? Alarm => settings.IsOnReserve()
        ? $"The disk of {settings.NodeId} is full. Enlarge it, or free up space outside the data folder."
        : IsExceeded
            ? $"The state exceeds its quota of {settings.MaxStateBytes} bytes. Delete unused items through the API, or raise "
                + "raft.max-state-bytes."
            : null;

    private bool IsExceeded => settings.MaxStateBytes > 0 && StateBytes > settings.MaxStateBytes;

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
