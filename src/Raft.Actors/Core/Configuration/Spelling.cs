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

    /// <summary>Returns the number of characters to add, remove or replace (Levenshtein distance).</summary>
    public static int Distance(string one, string other)
    {
        var row = Enumerable.Range(0, other.Length + 1).ToArray();
        for (var i = 1; i <= one.Length; i++)
        {
            var diagonal = row[0];
            row[0] = i;
            for (var j = 1; j <= other.Length; j++)
            {
                var replaced = diagonal + (one[i - 1] == other[j - 1] ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.Min(replaced, 1 + Math.Min(row[j], row[j - 1]));
            }
        }

        return row[^1];
    }
}
