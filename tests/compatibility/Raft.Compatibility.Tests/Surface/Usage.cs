using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Raft.Compatibility.Tests.Surface;

/// <summary>Writes the code with which a program uses a recorded type or member, in each way that C# offers.</summary>
/// <param name="type">The full name of the type.</param>
internal sealed class Usage(string type)
{
    private readonly string _typeParameters = type.Contains('<') ? type[type.IndexOf('<')..] : "";

    /// <summary>Methods, in one line, that compile only if the declaration can be used as it was recorded.</summary>
    public string Of(string declaration) => string.Join(
        ' ', Uses(SyntaxFactory.ParseMemberDeclaration(declaration)!).Select((use, i) => use.Replace("§", $"Use{i}")));

    private static string Arguments(IEnumerable<ParameterSyntax> parameters, bool named) => string.Join(", ", parameters.Select(
        p => $"{(named ? $"{p.Identifier}: " : "")}{(p.Modifiers.Any(SyntaxKind.OutKeyword) ? "out " : "")}{p.Identifier}"));

    private static string Declared(IEnumerable<ParameterSyntax> parameters) =>
        string.Join(", ", parameters.Select(p => $"{p.Type} {p.Identifier}"));

    /// <summary>§ stands for the name of the method.</summary>
    private IEnumerable<string> Uses(MemberDeclarationSyntax member) => member switch
    {
        BaseTypeDeclarationSyntax declared =>
        [
            $"Type §{_typeParameters}() => typeof({type});",
            .. declared.BaseList?.Types.Select(parent => $"{parent} §{_typeParameters}({type} self) => self;") ?? [],
        ],
        ConstructorDeclarationSyntax constructor => Calls(type, $"new {type}", constructor.ParameterList, ""),
        MethodDeclarationSyntax method => Calls(
            $"{method.ReturnType}",
            $"{Target(method)}.{method.Identifier}{method.TypeParameterList}",
            method.ParameterList,
            $"{method.TypeParameterList}",
            $"{method.ConstraintClauses}"),
        PropertyDeclarationSyntax property => property.AccessorList!.Accessors.Select(accessor => Access(property, accessor)),
        IndexerDeclarationSyntax { ParameterList.Parameters: var index } indexer =>
            [$"{indexer.Type} §({type} self, {Declared(index)}) => self[{Arguments(index, named: false)}];"],
        OperatorDeclarationSyntax { ParameterList.Parameters: [var left, var right] both } op =>
            [$"{op.ReturnType} §({Declared(both)}) => {left.Identifier} {op.OperatorToken} {right.Identifier};"],
        EventFieldDeclarationSyntax { Declaration.Variables: [var name] } =>
            [$"void §({type} self) => self.{name} += _ => {{ }};"],
        _ => throw new NotSupportedException($"No usage is known of {member}."),
    };

    private string Target(MemberDeclarationSyntax member) => member.Modifiers.Any(SyntaxKind.StaticKeyword) ? type : "self";

    private string Self(bool isNeeded) => isNeeded ? $"{type} self" : "object self";

    /// <summary>By position, by name, and without the optional arguments.</summary>
    private IEnumerable<string> Calls(string result, string call, ParameterListSyntax list, string generic, string where = "")
    {
        var all = list.Parameters;
        var self = Self(call.StartsWith("self.", StringComparison.Ordinal));
        var head = $"{result} §{_typeParameters}{generic}({self}{(all.Count > 0 ? ", " : "")}{Declared(all)}) {where}";
        return new[] { Arguments(all, false), Arguments(all, true), Arguments(all.Where(p => p.Default is null), false) }
            .Distinct()
            .Select(arguments => $"{head} => {call}({arguments});");
    }

    private string Access(PropertyDeclarationSyntax property, AccessorDeclarationSyntax accessor)
    {
        var (target, name) = (Target(property), property.Identifier);
        var head = $"§{_typeParameters}({Self(target == "self")}, {property.Type} value)";
        return accessor.Kind() switch
        {
            SyntaxKind.GetAccessorDeclaration => $"{property.Type} {head} => {target}.{name};",
            SyntaxKind.SetAccessorDeclaration => $"void {head} => {target}.{name} = value;",
            _ => $"object {head} => self with {{ {name} = value }};",
        };
    }
}
