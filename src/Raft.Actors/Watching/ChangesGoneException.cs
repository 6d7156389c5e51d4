using Raft.Actors.Protocol;

namespace Raft.Actors.Watching;

/// <summary>
/// The node no longer has all changes after the position of a watch: the watch was too slow or begins too early. To continue
/// without a gap, read the state, and watch the changes after the index of that read.
/// </summary>
/// <param name="after">The position of the watch.</param>
/// <param name="oldest">The node has all changes after this index.</param>
public sealed class ChangesGoneException(ChangePosition after, LogIndex oldest) : Exception(
    $"This node no longer has all changes after index {after.Index}, only those after {oldest}. Read the state, and watch the "
    + "changes after the index of that read.")
{
    /// <summary>The position of the watch.</summary>
    public ChangePosition After { get; } = after;

    /// <summary>The node has all changes after this index. A read of the state now reflects this index or a later one.</summary>
    public LogIndex Oldest { get; } = oldest;
}
