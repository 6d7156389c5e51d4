using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;
using Raft.Mutants.Catalogues;

namespace Raft.Mutants.Compiling;

/// <summary>Finds types, and text in their members, in whichever file they are. It parses only the files that it needs.</summary>
internal sealed partial class SourceIndex(IEnumerable<SourceFile> files)
{
    private readonly ILookup<string, SourceFile> _filesByType = files
        .SelectMany(file => TypeName().Matches(file.Text).Select(match => (Name: match.Groups[1].Value, File: file)).Distinct())
        .ToLookup(type => type.Name, type => type.File);

    private readonly Dictionary<SourceFile, SyntaxNode> _parsed = [];

    /// <summary>The declarations of the types with this name: several if the type is partial.</summary>
    public IEnumerable<(SourceFile File, TypeDeclarationSyntax Type)> Types(string name) =>
        from file in _filesByType[name]
        from type in Root(file)
            .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax)
            .OfType<TypeDeclarationSyntax>()
        where type.Identifier.Text == name
        select (file, type);

    /// <summary>The one place of an edit's old text among all overloads and accessors of its member.</summary>
    /// <exception cref="MutantsException">There is no such place, or more than one.</exception>
    public Place Find(Mutant mutant, Edit edit)
    {
        var bodies = edit.Member.Split('.') is [var type, var member] ? Bodies(type, member).ToArray() : [];
        if (bodies.Length == 0) throw new MutantsException($"{mutant.Name}: there is no member {edit.Member} with a body.");
        Place[] places =
        [
            .. bodies.SelectMany(body => Occurrences(edit.Old, body.Body).Select(span => new Place(body.File, body.Body, span))),
        ];
        return places is [var place]
            ? place
            : throw new MutantsException($"{mutant.Name}: {edit.Member} has '{edit.Old}' {places.Length} times, not once.");
    }

    /// <summary>Compares tokens, so that white space and comments don't matter and no part of a name matches.</summary>
    private static IEnumerable<TextSpan> Occurrences(string text, SyntaxNode body)
    {
        static SyntaxToken[] Tokens(string code) =>
            [.. SyntaxFactory.ParseTokens(code).Where(token => !token.IsKind(SyntaxKind.EndOfFileToken))];

        var wanted = Tokens(text);
        var tokens = Tokens(body.ToString());
        return from first in Enumerable.Range(0, wanted.Length == 0 ? 0 : Math.Max(0, tokens.Length - wanted.Length + 1))
               where wanted.Index().All(token => token.Item.Text == tokens[first + token.Index].Text)
               select TextSpan.FromBounds(
                   body.SpanStart + tokens[first].SpanStart, body.SpanStart + tokens[first + wanted.Length - 1].Span.End);
    }

    private static string? NameOf(MemberDeclarationSyntax member) => member switch
    {
        MethodDeclarationSyntax method => method.Identifier.Text,
        ConstructorDeclarationSyntax constructor => constructor.Identifier.Text,
        PropertyDeclarationSyntax property => property.Identifier.Text,
        _ => null,
    };

    private static bool IsBody(SyntaxNode node) => node is BlockSyntax or ArrowExpressionClauseSyntax;

    private IEnumerable<(SourceFile File, SyntaxNode Body)> Bodies(string typeName, string memberName) =>
        from type in Types(typeName)
        from member in type.Type.Members
        where NameOf(member) == memberName
        from body in member.DescendantNodes(node => !IsBody(node) && node is not ExpressionSyntax).Where(IsBody)
        select (type.File, body);

    private SyntaxNode Root(SourceFile file) =>
        _parsed.TryGetValue(file, out var root) ? root : _parsed[file] = CSharpSyntaxTree.ParseText(file.Text).GetRoot();

    [GeneratedRegex(@"\b(?:class|struct|record|interface) (?=(\w+))")]
    private static partial Regex TypeName();
}

/// <summary>A span of a file within the block or the expression body of a member.</summary>
internal sealed record Place(SourceFile File, SyntaxNode Body, TextSpan Span);
