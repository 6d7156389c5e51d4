using System.ComponentModel;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>The owner of the token of a request.</summary>
internal sealed record CallerAnswer(
    string Name,
    [property: Description("`read`, `write` or `admin`.")] string Role,
    [property: Description(CallerAnswer.Expiry)] DateTimeOffset? ExpiresAt = null,
    [property: Description(CallerAnswer.Limits)] IReadOnlyList<string>? Prefixes = null)
{
    public const string Expiry = "When the token expires; null if it does not.";

    public const string Limits = "The token reaches only keys that start with one of these; null if it reaches all keys.";
}
