using Fastenshtein;

namespace Raft.Actors.Configuration;

/// <summary>Compares words, to say what a misspelled one may mean.</summary>
internal static class Spelling
{
    /// <summary>Returns the refusal of an unknown setting, without its name.</summary>
    /// <param name="name">A key or a variable.</param>
    /// <param name="guess">What it may mean. As the lifetime of keys, their former retention would forget them too early.</param>
    public static string NoSetting(string name, string guess) =>
        name.Contains("idempotency", StringComparison.OrdinalIgnoreCase)
        && name.EndsWith("retention", StringComparison.OrdinalIgnoreCase)
            ? "is no longer a setting, because keys last for 24 hours; remove it."
            : $"is not a setting. {guess}";

    /// <summary>Returns the number of characters to add, remove or replace.</summary>
    public static int Distance(string one, string other) => Levenshtein.Distance(one, other);
}
