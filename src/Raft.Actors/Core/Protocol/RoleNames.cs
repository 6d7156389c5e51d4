namespace Raft.Actors.Protocol;

/// <summary>The roles as answers, traces and messages spell them.</summary>
internal static class RoleNames
{
    public static string Name(this RaftRole role) => role.ToString().ToLowerInvariant();
}
