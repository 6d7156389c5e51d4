using Xunit;

namespace Raft.Docs.Tests;

internal static class Problems
{
    /// <summary>Fails with all problems in full; <c>Assert.Empty</c> would print the beginnings of a few.</summary>
    public static void AssertNone(IEnumerable<string> problems)
    {
        if (string.Join('\n', problems) is { Length: > 0 } lines) Assert.Fail(lines);
    }
}
