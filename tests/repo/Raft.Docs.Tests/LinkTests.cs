using System.Text.RegularExpressions;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;
using Xunit;

namespace Raft.Docs.Tests;

/// <summary>A reader reaches every page, and no link within the repository leads nowhere.</summary>
public sealed partial class LinkTests
{
    [Fact]
    public void Every_relative_link_leads_to_a_file_and_to_its_heading() => Problems.AssertNone(Page.All.SelectMany(BrokenLinks));

    [Theory]
    [InlineData("../CONTRIBUTING.md#rules", false)]
    [InlineData("../src/", false)]
    [InlineData("#whats-raft_data", false)]
    [InlineData("https://example.com/#nothing", false)]
    [InlineData("../contributing.md", true)]
    [InlineData("../CONTRIBUTING.md#nothing", true)]
    [InlineData("#nothing", true)]
    public void A_link_is_broken_without_its_file_or_its_heading(string url, bool isBroken) =>
        Assert.Equal(isBroken, BrokenLinks(new Page("docs/README.md", $"# What's `RAFT_DATA`?\n\n[text]({url})")).Any());

    [Fact]
    public void Every_page_is_in_the_table_of_contents()
    {
        var contents = WorkingCopy.Read("docs/toc.yml").ReplaceLineEndings("\n");

        Problems.AssertNone(
            from page in Page.Guides
            where page.Name.StartsWith("docs/", StringComparison.Ordinal)
            where !contents.Contains($"href: {page.Name["docs/".Length..]}\n", StringComparison.Ordinal)
            select $"Add {page.Name} to docs/toc.yml.");
    }

    [Fact]
    public void Every_page_for_operators_is_in_their_list_of_questions()
    {
        var list = Page.Named("docs/operate/README.md");

        Assert.Equal(
            [list.Name],
            Page.All.Select(page => page.Name)
                .Where(name => name.StartsWith("docs/operate/", StringComparison.Ordinal))
                .Except(list.Document.Descendants<LinkInline>().Select(list.TargetOf)));
    }

    [Fact]
    public void Every_page_that_a_message_or_a_comment_names_exists_with_its_heading() => Problems.AssertNone(
        from file in WorkingCopy.Files(".cs").Concat(WorkingCopy.Files(".conf"))
        where !file.StartsWith("tests/", StringComparison.Ordinal)
        from name in PageName().Matches(WorkingCopy.Read(file))
        where BrokenLinks(new Page("README.md", $"[text]({name.Value})")).Any()
        select $"{file}: {name.Value} does not exist.");

    private static IEnumerable<string> BrokenLinks(Page page) =>
        from link in page.Document.Descendants<LinkInline>()
        where !link.Url!.Contains(':', StringComparison.Ordinal) && !Resolves(page, link)
        select $"{page.PlaceOf(link)}: {link.Url} does not exist.";

    private static bool Resolves(Page page, LinkInline link)
    {
        var target = page.TargetOf(link);
        return link.Url!.Split('#') is [_, var anchor]
            ? Page.All.Prepend(page).Any(other => other.Name == target && other.Anchors.Contains(anchor))
            : WorkingCopy.Has(target);
    }

    [GeneratedRegex(@"(?<![\w/])docs/[\w/-]+\.md(#[\w-]+)?")]
    private static partial Regex PageName();
}
