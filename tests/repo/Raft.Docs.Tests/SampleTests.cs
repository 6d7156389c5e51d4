using System.Xml.Linq;
using Xunit;

namespace Raft.Docs.Tests;

/// <summary>The C# in the docs is code that CI compiles. Code that no example, template or test has goes into Samples.</summary>
public sealed class SampleTests
{
    private const string Omission = "// …";
    private static readonly string[] CompiledFolders = ["src", "tests", "examples", "templates"];

    [Fact]
    public void Every_sample_of_a_page_is_an_excerpt_of_a_compiled_file() => AssertCompiled(
    [
        .. from page in Page.Guides
           from block in page.Blocks("csharp", "cs", "c#")
           where !page.IsSavedByTheWalk(block)
           select (page.PlaceOf(block), block.Lines.ToString()),
    ]);

    [Fact]
    public void Every_sample_of_a_doc_comment_is_an_excerpt_of_a_compiled_file() => AssertCompiled(
    [
        .. from file in WorkingCopy.Files(".cs")
           where file.StartsWith("src/", StringComparison.Ordinal)
           from code in DocComments(file).Descendants("code")
           select (file, code.Value),
    ]);

    [Theory]
    [InlineData("b();\nc();", true)]
    [InlineData("a();\n\n        b();", true)]
    [InlineData("a();\n// …\nc();\n// …", true)]
    [InlineData("a();\nc();", false)]
    [InlineData("c();\n// …\na();", false)]
    [InlineData("a();\n// …\na();", false)]
    [InlineData("b()", false)]
    public void An_excerpt_has_whole_lines_in_their_order_and_marks_its_gaps(string sample, bool isExcerpt) =>
        Assert.Equal(isExcerpt, IsExcerpt(Lines(sample), Lines("a();\n    b();\n\nc();")));

    private static void AssertCompiled((string Place, string Code)[] samples)
    {
        var files = WorkingCopy.Files(".cs")
            .Where(file => CompiledFolders.Contains(file.Split('/')[0]))
            .Select(file => Lines(WorkingCopy.Read(file)))
            .ToArray();

        Assert.NotEmpty(samples);
        Problems.AssertNone(
            from sample in samples
            let lines = Lines(sample.Code)
            where !files.Any(file => IsExcerpt(lines, file))
            select $"{sample.Place}: no .cs file has these lines. Copy them from one, with a line '{Omission}' for each gap.");
    }

    private static XElement DocComments(string file)
    {
        var comments = Lines(WorkingCopy.Read(file)).Where(line => line.StartsWith("///", StringComparison.Ordinal));
        return XElement.Parse($"<file>{string.Join('\n', comments.Select(line => line[3..]))}</file>");
    }

    private static string[] Lines(string code) =>
        code.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static bool IsExcerpt(ReadOnlySpan<string> sample, ReadOnlySpan<string> file)
    {
        foreach (var part in sample.Split(Omission))
        {
            var start = file.IndexOf(sample[part]);
            if (start < 0) return false;
            file = file[(start + sample[part].Length)..];
        }

        return true;
    }
}
