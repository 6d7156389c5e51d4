using Raft.Actors.Configuration;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>How long a token lives, as people write it.</summary>
internal static class TokenLifetime
{
    public const string Rule = "a duration with a unit from 1s to 3650d, such as 12h or 30d.";

    private static readonly TimeSpan Min = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Max = TimeSpan.FromDays(3650);

    /// <returns>Null if the text breaks the <see cref="Rule"/>.</returns>
    public static TimeSpan? Parse(string text) =>
        DurationText.ParseOrNull(text) is { } life && life >= Min && life <= Max ? life : null;
}
