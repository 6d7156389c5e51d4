using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Raft.Mutants.Catalogues;

/// <summary>Which mutants a run takes.</summary>
internal static class Selection
{
    /// <summary>
    /// A recorded seed is the first one that caught its mutant. A low one promises a short search when seeds have shifted.
    /// </summary>
    public const int LastCheapSeed = 5;

    /// <summary>The mutants with these numbers or names; all if there are none.</summary>
    /// <exception cref="MutantsException">There is no such mutant.</exception>
    public static IReadOnlyList<Mutant> Named(IReadOnlyList<Mutant> all, IReadOnlyList<string> names) => names.Count == 0
        ? all
        : [.. names.Select(name => all.FirstOrDefault(mutant => Is(mutant, name))
            ?? throw new MutantsException($"The catalogue has no mutant '{name}'.")).Distinct()];

    /// <summary>Some cheap mutants: the same ones for the same commit, and others for the next.</summary>
    public static IReadOnlyList<Mutant> Slice(IEnumerable<Mutant> all, int count, string commit) =>
    [
        .. all.Where(mutant => mutant.Seed <= LastCheapSeed)
            .OrderBy(mutant => BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes($"{commit} {mutant.Name}"))))
            .Take(count)
            .OrderBy(mutant => mutant.Number),
    ];

    private static bool Is(Mutant mutant, string name) =>
        name == mutant.Name || (int.TryParse(name, CultureInfo.InvariantCulture, out var number) && number == mutant.Number);
}
