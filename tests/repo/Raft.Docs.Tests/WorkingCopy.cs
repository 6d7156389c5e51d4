using System.Diagnostics;
using Xunit;

namespace Raft.Docs.Tests;

/// <summary>The files that git does not ignore, by their paths in the repository. A fresh clone has no others.</summary>
internal static class WorkingCopy
{
    private static readonly string[] Names = List();

    public static IEnumerable<string> Files(string ending) => Names.Where(name => Path.GetExtension(name) == ending);

    public static bool Has(string fileOrFolder) =>
        Names.Any(name => name == fileOrFolder || name.StartsWith($"{fileOrFolder}/", StringComparison.Ordinal));

    public static string Read(string name) => File.ReadAllText(Repository.PathOf(name));

    public static string NameOf(string path) => Path.GetRelativePath(Repository.PathOf(""), path).Replace('\\', '/').TrimEnd('/');

    private static string[] List()
    {
        using var git = Process.Start(new ProcessStartInfo("git", "ls-files -z --cached --others --exclude-standard")
        {
            WorkingDirectory = Repository.PathOf(""),
            RedirectStandardOutput = true,
        })!;
        var names = git.StandardOutput.ReadToEnd().Split('\0');
        Assert.True(names.Contains("README.md"), "git lists no files. Run these tests in a clone of the repository.");
        return [.. names.Distinct().Where(name => File.Exists(Repository.PathOf(name)))];
    }
}
