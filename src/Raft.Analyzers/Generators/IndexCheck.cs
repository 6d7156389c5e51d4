using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>Finds a search by something that is not an index. It is an error, so it reports only what would throw.</summary>
internal static class IndexCheck
{
    private const string Namespace = "Raft.ReplicatedActors.Search";

    public static void Examine(OperationAnalysisContext context)
    {
        var call = (IInvocationOperation)context.Operation;
        if (call is not { TargetMethod: { Name: "By" or "ByEach" } method, Arguments.Length: 1 }
            || !method.ContainingType.IsNamed(Namespace, "StateSet")
            || call.Arguments[0].Value.Unconverted() is not IAnonymousFunctionOperation lambda
            || lambda.Body.Operations.FirstOrDefault() is not IReturnOperation { ReturnedValue: { } body })
            return;
        if (MistakeIn(body, lambda.Symbol, method) is { } mistake)
            context.ReportDiagnostic(Diagnostic.Create(InterfaceRules.Unindexed, body.Syntax.GetLocation(), mistake));
    }

    private static string? MistakeIn(IOperation body, IMethodSymbol lambda, IMethodSymbol search)
    {
        // Only the run time knows what stands for a type parameter.
        if (search.ContainingType.TypeArguments[1] is not INamedTypeSymbol { TypeKind: not TypeKind.Error } state) return null;
        if (body.Unconverted() is not IMemberReferenceOperation { Instance: IParameterReferenceOperation owner } used
            || !owner.Parameter.ContainingSymbol.Is(lambda) || !state.AndBases().Any(one => MayIndex(one, used.Member.Name)))
            return $"{body.Syntax} is not an index; put [Indexed] from {Namespace} on a member of {state.Name} itself, which may "
                + "be computed, or scan with Where";
        var right = used.Type is ITypeParameterSymbol ? search.Name : used.Type!.IsCollection() ? "ByEach" : "By";
        return right != search.Name ? $"Search {used.Member.FullName()} with {right}"
            : right == "By" && used.Type!.IsValueType && body is IConversionOperation { Conversion.IsIdentity: false }
                ? $"Search {used.Member.FullName()} by its own type, without a conversion"
                : null;
    }

    private static bool MayIndex(INamedTypeSymbol type, string member) => type.GetMembers(member).Any(declared =>
        IsMarked(declared)
        || type.ConstructorParameters().Any(one => one.Name.Equals(member, StringComparison.OrdinalIgnoreCase) && IsMarked(one))
        // The compiler does not see the private constructors of another assembly.
        || (!type.IsInSource() && type.InstanceConstructors.IsEmpty));

    public static bool IsMarked(ISymbol symbol) =>
        symbol.GetAttributes().Any(one => one.AttributeClass.IsNamed(Namespace, "IndexedAttribute"));
}
