using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers;

/// <summary>Finds the objects that an actor creates for its read-only fields, and that commands change.</summary>
internal static class OwnObjects
{
    public static IEnumerable<ISymbol> ChangedIn(CallGraph graph, INamedTypeSymbol actor)
    {
        var commands = actor.Handlers().Except(actor.Handlers(isReadOnly: true))
            .Where(handler => handler.Parameters.FirstOrDefault()?.Type.AllInterfaces.Any(one => one.Name == "IQuery") != true)
            .ToArray();
        foreach (var field in actor.Fields().Where(field => field.IsReadOnly && !field.Has("NotStored")))
        {
            var (member, isChanged) = (field.Member().OriginalDefinition, false);
            var isOwn = member.ContainingType.InstanceConstructors.Append(member).SelectMany(graph.CodeOf).Any(
                one => member.Is(ValueFlow.AssignedBy(one)?.OriginalDefinition) && IsNew(graph, one.ChildOperations.Last()));
            if (!isOwn || member.Has("NotStored") || IsTool(field.Type)) continue;
            var check = new QueryChangeCheck(graph, used => used.OriginalDefinition.Is(member), _ => isChanged = true);
            foreach (var command in commands) check.Visit(command);
            if (isChanged || (IsOpaque(field.Type) && graph.Reach(commands.SelectMany(graph.CodeOf), Operations.IsOnThis).Any(
                    use => use is IInvocationOperation { TargetMethod.ReturnsVoid: true, Instance: { } receiver }
                        && member.Is(ValueFlow.Named(receiver)?.OriginalDefinition))))
                yield return member;
        }
    }

    /// <summary>Most classes of .NET, such as a serializer, a client or a lock, hold no data that must last.</summary>
    private static bool IsTool(ITypeSymbol type) =>
        type.ContainingNamespace?.ToDisplayString().Split('.')[0] is "System" or "Microsoft" && !type.IsCollection()
        && type.Name is not ("PriorityQueue" or "XElement" or "XDocument" or "DataTable" or "MemoryStream" or "Lazy" or "Object");

    /// <summary>A class of another library, whose method without a result can only change something.</summary>
    private static bool IsOpaque(ITypeSymbol type) =>
        type.TypeKind == TypeKind.Class && !type.IsInSource() && !type.IsCollection();

    private static bool IsNew(CallGraph graph, IOperation value, int depth = 0) => value.Unconverted() switch
    {
        _ when value.Descendants().Any(LeadsToActor) => false,

        // A class of the program may take services, but a container of .NET would only hand them on.
        IObjectCreationOperation { Type: INamedTypeSymbol type } when type.IsInSource() => type.Fields().Any(),
        IObjectCreationOperation or ICollectionExpressionOperation =>
            !value.Descendants().OfType<IParameterReferenceOperation>().Any(one => one.Parameter.IsOfConstructor()),
        IInvocationOperation { Instance: null, TargetMethod: var factory } when depth < 4 => graph.CodeOf(factory)
            .OfType<IReturnOperation>().Any(one => one.ReturnedValue is { } made && IsNew(graph, made, depth + 1)),
        _ => false,
    };

    private static bool IsOfConstructor(this IParameterSymbol parameter) =>
        parameter.ContainingSymbol is IMethodSymbol { MethodKind: MethodKind.Constructor };

    /// <summary>An object that gets the actor, or a function of it, may lead to the state.</summary>
    private static bool LeadsToActor(IOperation part) =>
        part is IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance }
        && (part.Parent is IArgumentOperation or IConversionOperation or IMethodReferenceOperation
            || ValueFlow.LambdaOf(part) is not null);
}
