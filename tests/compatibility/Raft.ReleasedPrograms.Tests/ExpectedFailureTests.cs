using Xunit;

namespace Raft.ReleasedPrograms.Tests;

/// <summary>When an exception explains a failure.</summary>
public sealed class ExpectedFailureTests
{
    private static readonly string[] Changelog = ["# Changelog", "## 2", "#### Name the folder", "## 1", "#### An old step"];

    [Theory]
    [InlineData("a, run | no folder | Name the folder")]
    [InlineData("# a, run | no folder | Name the folder", "has no exception")]
    [InlineData("a, run | no token | Name the folder", "Nothing fails", "has no exception")]
    [InlineData("b, run | no folder | Name the folder", "Nothing fails", "has no exception")]
    [InlineData("a, run | no folder | Another step", "has no step")]
    [InlineData("a, run | no folder | An old step", "has no step")]
    public void An_exception_names_the_check_the_text_and_a_step_of_the_next_release(string line, params string[] expected)
    {
        var problems = ExpectedFailure.Problems([new("a, run", "exit 2: no folder")], ExpectedFailure.Parse([line]), Changelog);

        Assert.Equal(expected, problems, (part, problem) => problem.Contains(part, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("a, run | no folder")]
    [InlineData("a, run | | Name the folder")]
    [InlineData("a, run | no folder | Name the folder | set Data")]
    public void An_incomplete_exception_is_refused(string line) =>
        Assert.Throws<FormatException>(() => ExpectedFailure.Parse([line]));
}
