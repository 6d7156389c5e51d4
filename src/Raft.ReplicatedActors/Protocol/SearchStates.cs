namespace Raft.ReplicatedActors.Protocol;

internal sealed partial class SearchStates
{
    /// <summary>Whether rows are read from the highest down.</summary>
    public bool ReadsDown => IsDescending != IsBackward;

    /// <summary>Whether the answer has only numbers.</summary>
    public bool IsTotal => Mode is SearchMode.Count or SearchMode.Sum;

    /// <inheritdoc cref="StatePage.HasHeeded"/>
    public bool NeedsHeed => Choices is not null || IsBackward || Mode == SearchMode.Sum;
}
