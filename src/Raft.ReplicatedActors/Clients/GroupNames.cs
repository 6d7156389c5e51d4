namespace Raft.ReplicatedActors.Clients;

/// <summary>The groups of a service are named NAME-0, NAME-1, …</summary>
internal static class GroupNames
{
    /// <summary>Returns the name of any group, given those of the first ones.</summary>
    public static string NameOf(this IReadOnlyList<string> first, int group) =>
        group < first.Count ? first[group] : $"{first[0][..^1]}{group}";
}
