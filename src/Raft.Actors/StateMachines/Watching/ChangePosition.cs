using Raft.Actors.Protocol;

namespace Raft.Actors.Watching;

/// <summary>A position in the sequence of all changes, after which a watch begins or resumes.</summary>
/// <param name="Index">The log index of a command.</param>
/// <param name="Number">
/// The number of one of the command's changes, from 1. By default, the position is after all changes of the command.
/// </param>
public readonly record struct ChangePosition(LogIndex Index, int Number = int.MaxValue)
{
    /// <summary>Whether this position comes after another one.</summary>
    /// <param name="other">The other position.</param>
    public bool IsAfter(ChangePosition other) => Index > other.Index || (Index == other.Index && Number > other.Number);

    /// <summary>The later of two positions.</summary>
    internal static ChangePosition Max(ChangePosition left, ChangePosition right) => left.IsAfter(right) ? left : right;
}
