namespace Raft.Host.Access;

/// <summary>What a token allows. Each role includes those before it. The replicated state has the numbers.</summary>
internal enum Role
{
    /// <summary>No token is needed.</summary>
    None = 0,

    /// <summary>Reads keys, the log, the status and the metrics.</summary>
    Read = 1,

    /// <summary>Writes and deletes keys.</summary>
    Write = 2,

    /// <summary>Everything.</summary>
    Admin = 3,
}

/// <summary>Who sent a request.</summary>
/// <param name="Name">The name of the token.</param>
/// <param name="Role">Its role.</param>
internal sealed record Caller(string Name, Role Role)
{
    /// <summary>The owner of the root token.</summary>
    public static Caller Root { get; } = new("root", Role.Admin);
}
