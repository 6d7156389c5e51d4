using System.ComponentModel;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>A login link that was just created.</summary>
internal sealed record LoginLinkAnswer(
    [property: Description("The dashboard, with the code in its fragment.")] string Url, DateTimeOffset ExpiresAt);

/// <summary>A session that a login link has opened.</summary>
internal sealed record SessionAnswer(
    [property: Description("The secret. Send it like a token, to the same process.")] string Token, DateTimeOffset ExpiresAt);
