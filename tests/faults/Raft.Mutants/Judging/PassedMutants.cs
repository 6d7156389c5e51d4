using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Raft.Mutants.Catalogues;

namespace Raft.Mutants.Judging;

/// <summary>The mutants that have passed with one build, as files, so that a run can resume where another one ended.</summary>
internal sealed class PassedMutants
{
    private readonly string _folder;

    /// <param name="folder">Holds the verdicts. Those of other builds are deleted.</param>
    /// <param name="build">Differs whenever the code differs.</param>
    public PassedMutants(string folder, string build)
    {
        _folder = Directory.CreateDirectory(Path.Combine(folder, Hash(build))).FullName;
        foreach (var other in Directory.GetDirectories(folder).Except([_folder])) Directory.Delete(other, recursive: true);
    }

    /// <summary>The verdict, if the mutant has passed with the entry that it has now.</summary>
    public Verdict? Find(Mutant mutant) =>
        File.Exists(PathOf(mutant)) ? JsonSerializer.Deserialize<Verdict>(File.ReadAllText(PathOf(mutant))) : null;

    public void Note(Mutant mutant, Verdict verdict)
    {
        var path = PathOf(mutant);
        File.Delete(path);
        if (!verdict.Passed) return;

        // A run can be killed at any time, and must leave no half of a file.
        File.WriteAllText($"{path}.new", JsonSerializer.Serialize(verdict));
        File.Move($"{path}.new", path);
    }

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..16];

    private string PathOf(Mutant mutant) => Path.Combine(_folder, Hash(JsonSerializer.Serialize(mutant)));
}
