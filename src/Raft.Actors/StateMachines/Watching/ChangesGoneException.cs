using Raft.Actors.Protocol;

namespace Raft.Actors.Watching;

/// <summary>
/// The node no longer has all changes after the position of a watch: the watch was too slow or begins too early. To continue
/// without a gap, read the state, and watch the changes after the index of that read.
/// </summary>
public sealed class ChangesGoneException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="after">The position of the watch.</param>
    /// <param name="oldest">The node has all changes after this index.</param>
    public ChangesGoneException(ChangePosition after, LogIndex oldest)
        : this(after, oldest, $"This node no longer has all changes after index {after.Index}, only those after {oldest}.")
    {
    }

    private ChangesGoneException(ChangePosition after, LogIndex oldest, string why)
        : base($"{why} Read the state, and watch the changes after the index of that read.") => (After, Oldest) = (after, oldest);

    /// <summary>The position of the watch.</summary>
    public ChangePosition After { get; }

    /// <summary>The node has all changes after this index. A read of the state now reflects this index or a later one.</summary>
    public LogIndex Oldest { get; }

    /// <summary>The position lies beyond the end of the cluster's log.</summary>
    internal static ChangesGoneException OfAnotherHistory(ChangePosition after, LogIndex oldest) => new(
        after, oldest, $"This cluster has not reached index {after.Index}, so that is an index of another cluster.");

    /// <summary>The position lies before the creation of the watcher's token.</summary>
    internal static ChangesGoneException BeforeToken(ChangePosition after, LogIndex oldest) => new(
        after, oldest, $"The token was created after index {oldest}, and earlier changes need the role admin.");
}
