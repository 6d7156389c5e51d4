using System.CommandLine;
using System.Globalization;

namespace Raft.Benchmarks;

/// <summary>An option that accepts several whole numbers, separated by commas.</summary>
internal static class NumbersOption
{
    /// <summary>Creates the option.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="description">What the numbers are, as the beginning of a sentence.</param>
    /// <param name="max">The largest number allowed; the smallest is 1.</param>
    /// <param name="standard">The numbers without the option.</param>
    public static Option<int[]> Create(string name, string description, int max, params int[] standard) => new(name)
    {
        Description = $"{description}, separated by commas.",
        DefaultValueFactory = _ => standard,
        CustomParser = result =>
        {
            var numbers = result.Tokens[0].Value.Split(',').Select(part =>
                int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var n) && n <= max ? n : 0).ToArray();
            if (!numbers.Contains(0)) return [.. numbers.Distinct()];
            result.AddError($"{name} must be whole numbers from 1 to {max}, separated by commas.");
            return [];
        },
    };
}
