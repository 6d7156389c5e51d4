using System.Formats.Tar;
using System.IO.Compression;
using System.Text.RegularExpressions;

namespace Raft.ReleasedPrograms.Tests;

/// <summary>The text of a file, by its path.</summary>
internal sealed record Source(string Path, string Text);

/// <summary>The files in the <c>programs.tar.gz</c> of the last release.</summary>
internal sealed class FrozenSources
{
    private readonly List<Source> _files = [];

    public FrozenSources()
    {
        var releases = Repository.PathOf("tests/compatibility/releases");
        var release = File.ReadLines(Path.Combine(releases, "releases.txt")).Last();
        using var archive = File.OpenRead(Path.Combine(releases, release, "programs.tar.gz"));
        using var tar = new TarReader(new GZipStream(archive, CompressionMode.Decompress));
        while (tar.GetNextEntry() is { } entry)
        {
            if (entry.DataStream is null) continue;
            using var text = new StreamReader(entry.DataStream);
            _files.Add(new Source(entry.Name, text.ReadToEnd()));
        }
    }

    /// <summary>Returns the files whose paths have a start, with another start in its place.</summary>
    public Source[] Below(string start, string replacement) => NotEmpty(
        start,
        from file in _files
        where file.Path.StartsWith(start, StringComparison.Ordinal)
        select file with { Path = replacement + file.Path[start.Length..] });

    /// <summary>Returns the C# blocks of a page, each with the path under which the page says to save it.</summary>
    public Source[] Blocks(string page) => NotEmpty(
        page,
        from block in Regex.Matches(
            _files.Single(file => file.Path == page).Text, @"(?s)(?:<!-- walk: save (\S+) -->\n)?```csharp\n(.*?)```")
        select new Source(block.Groups[1].Value, block.Groups[2].Value));

    private static Source[] NotEmpty(string name, IEnumerable<Source> found) =>
        found.ToArray() is [_, ..] all ? all : throw new InvalidOperationException($"The release has no code in {name}.");
}
