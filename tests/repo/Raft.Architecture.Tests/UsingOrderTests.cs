using Xunit;

namespace Raft.Architecture.Tests;

/// <summary>
/// Holds the order in which <c>dotnet format</c> puts using directives. To check it, that tool would load and bind the whole
/// solution once more.
/// </summary>
public sealed class UsingOrderTests
{
    [Theory]
    [InlineData("src")]
    [InlineData("tests")]
    [InlineData("examples")]
    public void Namespaces_are_sorted_with_those_of_System_first(string folder) =>
        Assert.Empty(
            from file in Repository.Files(folder, ".cs")
            where !file.Contains("f196415", StringComparison.Ordinal)
            let names = NamespacesOf(file)
            where !names.SequenceEqual(
                names.OrderBy(name => name.Split('.')[0] != "System").ThenBy(name => name, StringComparer.OrdinalIgnoreCase))
            select $"{file} needs ./dev format.");

    private static string[] NamespacesOf(string file) =>
    [
        .. from line in File.ReadLines(file)
           where line.StartsWith("using ", StringComparison.Ordinal) && line.Split(' ') is [_, [.., ';']]
           select line["using ".Length..^1],
    ];
}
