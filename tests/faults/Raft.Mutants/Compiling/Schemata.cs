using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;
using Raft.Mutants.Catalogues;

namespace Raft.Mutants.Compiling;

/// <summary>
/// Puts all mutants into one copy of the sources ("mutant schemata"). Each body that a mutant changes becomes
/// <c>if (ActiveMutant.Number == 44) { changed } else { original }</c>, so that one compilation serves all of them.
/// </summary>
internal static class Schemata
{
    /// <summary>The variable that activates a mutant for a whole process.</summary>
    public const string Variable = "ACTIVE_MUTANT";

    /// <summary>Returns all files, with the mutants in them, and one more for each project that holds its switch.</summary>
    /// <exception cref="MutantsException">Mutants don't fit the sources. The message has a line for each.</exception>
    public static IReadOnlyList<SourceFile> Rewrite(IReadOnlyList<SourceFile> files, IEnumerable<Mutant> mutants)
    {
        var index = new SourceIndex(files);
        List<Variant> variants = [];
        List<(SourceFile File, TextChange Change)> changes = [];
        List<string> problems = [];
        foreach (var mutant in mutants)
        {
            try
            {
                variants.AddRange(Variants(index, mutant));
                changes.AddRange(mutant.Additions.Select(addition => Add(index, mutant, addition)));
            }
            catch (MutantsException e)
            {
                problems.Add(e.Message);
            }
        }

        if (problems.Count > 0) throw new MutantsException(string.Join('\n', problems));
        changes.AddRange(variants.GroupBy(variant => variant.Body).Select(body => (body.First().File, Switched([.. body]))));
        var changesOf = changes.ToLookup(change => change.File, change => change.Change);
        return
        [
            .. files.Select(file => file with { Text = Changed(file.Text, changesOf[file]) }),
            .. files.Select(file => file.Project).Distinct().Select(Switch),
        ];
    }

    /// <summary>Activates a mutant in a library that this process has loaded; 0 activates none.</summary>
    public static void Activate(System.Reflection.Assembly library, int number) =>
        library.GetType($"{library.GetName().Name}.ActiveMutant", throwOnError: true)!.GetField("Number")!.SetValue(null, number);

    private static SourceFile Switch(string project) => new(project, "ActiveMutant.cs", $$"""
        namespace {{project}};

        internal static class ActiveMutant
        {
            public static int Number = int.Parse(System.Environment.GetEnvironmentVariable("{{Variable}}") ?? "0");
        }
        """);

    private static IEnumerable<Variant> Variants(SourceIndex index, Mutant mutant)
    {
        foreach (var edits in mutant.Edits.Select(edit => (Place: index.Find(mutant, edit), edit.New)).GroupBy(e => e.Place.Body))
        {
            var body = edits.Key;
            TextChange[] changes =
            [
                .. edits.Select(e => new TextChange(new(e.Place.Span.Start - body.SpanStart, e.Place.Span.Length), $" {e.New} "))
                    .OrderBy(change => change.Span.Start),
            ];
            if (changes.Skip(1).Where((next, i) => next.Span.OverlapsWith(changes[i].Span)).Any())
                throw new MutantsException($"{mutant.Name}: two of its edits overlap.");
            yield return new Variant(mutant, edits.First().Place.File, body, Changed(body.ToString(), changes));
        }
    }

    private static (SourceFile, TextChange) Add(SourceIndex index, Mutant mutant, Addition addition)
    {
        var (file, type) = index.Types(addition.Type).FirstOrDefault(t => !t.Type.CloseBraceToken.IsKind(SyntaxKind.None));
        return type is null
            ? throw new MutantsException($"{mutant.Name}: there is no type {addition.Type} with a body.")
            : (file, new TextChange(new TextSpan(type.CloseBraceToken.SpanStart, 0), Named(mutant, addition.Declaration)));
    }

    private static TextChange Switched(Variant[] variants)
    {
        var body = variants[0].Body;
        var text = new StringBuilder("{");
        foreach (var (mutant, file, _, changed) in variants)
        {
            var condition = $"global::{file.Project}.ActiveMutant.Number == {mutant.Number}";
            text.Append(Named(mutant, $"if ({condition}) {AsBlock(body, changed)} else"));
        }

        text.Append(AsBlock(body, body.ToString())).Append('}');
        if (body is BlockSyntax) return new TextChange(body.Span, text.ToString());

        // The semicolon after an expression body belongs to the member.
        var span = TextSpan.FromBounds(body.SpanStart, body.Parent!.Span.End);
        return new TextChange(span, body.Parent is PropertyDeclarationSyntax ? $"{{ get {text} }}" : text.ToString());
    }

    private static string AsBlock(SyntaxNode body, string text) =>
        body is BlockSyntax ? text : $"{{ {(ReturnsValue(body.Parent!) ? "return" : "")} {text["=>".Length..]}; }}";

    private static bool ReturnsValue(SyntaxNode member) => member switch
    {
        MethodDeclarationSyntax method when method.Modifiers.Any(SyntaxKind.AsyncKeyword) =>
            method.ReturnType is GenericNameSyntax,
        MethodDeclarationSyntax method => method.ReturnType.ToString() != "void",
        _ => member is PropertyDeclarationSyntax || member.IsKind(SyntaxKind.GetAccessorDeclaration),
    };

    /// <summary>Makes the compiler's errors name the mutant instead of a file.</summary>
    private static string Named(Mutant mutant, string code) => $"\n#line 1 \"/{mutant.Name}\"\n{code}\n#line default\n";

    private static string Changed(string text, IEnumerable<TextChange> changes) =>
        SourceText.From(text).WithChanges(changes.OrderBy(change => change.Span.Start)).ToString();

    /// <summary>The text of a body with one mutant's edits.</summary>
    private sealed record Variant(Mutant Mutant, SourceFile File, SyntaxNode Body, string Text);
}
