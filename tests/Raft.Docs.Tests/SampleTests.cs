using Xunit;

namespace Raft.Docs.Tests;

/// <summary>The C# in the docs is code that CI compiles. Code that no example, template or test has goes into Samples.</summary>
public sealed class SampleTests
{
    private const string Omission = "// …";
    private static readonly string[] CompiledFolders = ["src", "tests", "examples", "templates"];

    [Fact]
    public void Every_sample_is_an_excerpt_of_a_compiled_file()
    {
        var files = WorkingCopy.Files(".cs")
            .Where(file => CompiledFolders.Contains(file.Split('/')[0]))
            .Select(file => Lines(WorkingCopy.Read(file)))
            .ToArray();
        var samples = (
            from page in Page.Guides
            from block in page.Blocks("csharp", "cs", "c#")
            where !page.IsSavedByTheWalk(block)
            select (Place: page.PlaceOf(block), Lines: Lines(block.Lines.ToString()))).ToArray();

        Assert.NotEmpty(samples);
        Problems.AssertNone(
            from sample in samples
            where !files.Any(file => IsExcerpt(sample.Lines, file))
            select $"{sample.Place}: no .cs file has these lines. Copy them from one, with a line '{Omission}' for each gap.");
    }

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
