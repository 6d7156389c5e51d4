using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Raft.Docs.Tests;

/// <summary>A Markdown file, named by its path in the repository.</summary>
internal sealed class Page(string name, string text)
{
    private static readonly MarkdownPipeline LikeGitHub = new MarkdownPipelineBuilder()
        .UsePipeTables().UseAutoIdentifiers(AutoIdentifierOptions.GitHub).UsePreciseSourceLocation().Build();

    public static readonly IReadOnlyList<Page> All =
        [.. WorkingCopy.Files(".md").Select(file => new Page(file, WorkingCopy.Read(file)))];

    /// <summary>The pages that describe the present. The changelog may show what no longer exists.</summary>
    public static IEnumerable<Page> Guides => All.Where(page => page.Name != "CHANGELOG.md");

    public string Name => name;

    public MarkdownDocument Document { get; } = Markdown.Parse(text, LikeGitHub);

    public IEnumerable<string?> Anchors => Document.Descendants<HeadingBlock>().Select(heading => heading.GetAttributes().Id);

    public static Page Named(string name) => All.Single(page => page.Name == name);

    public IEnumerable<FencedCodeBlock> Blocks(params string[] languages) =>
        Document.Descendants<FencedCodeBlock>().Where(block => languages.Contains(block.Info));

    /// <summary>Whether tests/repo/walk compiles and runs the block itself.</summary>
    public bool IsSavedByTheWalk(FencedCodeBlock block) => Document.Descendants<HtmlBlock>().Any(comment =>
        comment.Line == block.Line - 1 && comment.Lines.ToString().StartsWith("<!-- walk: save ", StringComparison.Ordinal));

    public string PlaceOf(MarkdownObject part) => $"{name}:{part.Line + 1}";

    /// <summary>The path in the repository that a relative link leads to.</summary>
    public string TargetOf(LinkInline link) => link.Url!.Split('#')[0] is { Length: > 0 } path
        ? WorkingCopy.NameOf(Path.Combine(Repository.PathOf(name), "..", Uri.UnescapeDataString(path)))
        : name;
}
