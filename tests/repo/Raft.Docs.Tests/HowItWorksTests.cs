using System.Text.RegularExpressions;
using Markdig.Extensions.Tables;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;
using Xunit;

namespace Raft.Docs.Tests;

/// <summary>The pages that lead through the code name members, tests and formats that exist.</summary>
public sealed partial class HowItWorksTests
{
    private const string Figure2 = "docs/paper-to-code.md";

    [Theory]
    [InlineData(Figure2)]
    [InlineData("docs/how-it-works.md")]
    public void Every_linked_member_is_in_its_file(string name)
    {
        var page = Page.Named(name);

        Problems.AssertNone(
            from link in LinksInto("src/", page.Document)
            from member in link.OfType<CodeInline>()
            let declaration = $@"\b(private|public|internal) [^=(\n]*\b{member.Content}\b"
            where !Regex.IsMatch(WorkingCopy.Read(page.TargetOf(link)), declaration)
            select $"{page.PlaceOf(link)}: {link.Url} does not declare {member.Content}.");
    }

    [Fact]
    public void Every_test_of_a_rule_is_in_its_file()
    {
        var page = Page.Named(Figure2);

        Problems.AssertNone(
            from link in LinksInto("tests/", page.Document)
            let test = string.Concat(link).Replace(' ', '_').Replace("'", "", StringComparison.Ordinal)
            where !Regex.IsMatch(WorkingCopy.Read(page.TargetOf(link)), $@"(void|Task) {test}(__\w+)?\(")
            select $"{page.PlaceOf(link)}: {link.Url} has no test {test}.");
    }

    [Fact]
    public void Every_rule_has_code_and_a_test()
    {
        var page = Page.Named(Figure2);
        var rules = page.Document.Descendants<TableRow>().Where(row => !row.IsHeader).ToArray();

        Assert.NotEmpty(rules);
        Problems.AssertNone(
            from rule in rules
            where !LinksInto("src/", rule).Any() || !LinksInto("tests/", rule).Any()
            select $"{page.PlaceOf(rule)}: link the code and a test of this rule.");
    }

    [Fact]
    public void The_formats_list_every_RPC_and_every_event_with_its_manifest()
    {
        var formats = Format().Matches(WorkingCopy.Read("src/Raft.Actors/Core/Serialization/RaftCodec.cs"));
        var rows = FormatRow().Matches(WorkingCopy.Read("docs/formats.md"));

        Assert.NotEmpty(formats);
        Assert.Equal(formats.Select(Describe).Order(), rows.Select(Describe).Order());

        static string Describe(Match format) => $"{format.Groups["manifest"]} {format.Groups["message"]}";
    }

    private static IEnumerable<LinkInline> LinksInto(string folder, ContainerBlock block) =>
        block.Descendants<LinkInline>().Where(link => link.Url!.StartsWith($"../{folder}", StringComparison.Ordinal));

    [GeneratedRegex("""(?<message>\w+(Rpc|Event))>\(\s*"(?<manifest>\w+)",""")]
    private static partial Regex Format();

    [GeneratedRegex(@"^\| `(?<manifest>\w{2,3})` \| `(?<message>\w+)` \|", RegexOptions.Multiline)]
    private static partial Regex FormatRow();
}
