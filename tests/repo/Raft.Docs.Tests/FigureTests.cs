using System.Text.RegularExpressions;
using Xunit;

namespace Raft.Docs.Tests;

/// <summary>The benchmarks write docs/performance.md, and the README repeats some of its figures.</summary>
public sealed partial class FigureTests
{
    [Fact]
    public void The_figures_of_the_README_are_those_of_the_benchmarks()
    {
        var section = WorkingCopy.Read("README.md").Split("\n## ")
            .Single(text => text.StartsWith("Performance\n", StringComparison.Ordinal));
        var measured = Page.Named("docs/performance.md").Blocks("console").SelectMany(block => Numbers(block.Lines.ToString()));

        Assert.NotEmpty(Numbers(section));
        Assert.Empty(Numbers(section).Except(measured));
    }

    private static IEnumerable<string> Numbers(string text) => Number().Matches(text).Select(number => number.Value);

    [GeneratedRegex(@"\d+(,\d{3})*")]
    private static partial Regex Number();
}
