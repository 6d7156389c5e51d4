using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>What the methods of LINQ and of the collections of .NET do with elements.</summary>
internal static class Sequences
{
    /// <summary>Whether the result is a collection in the order of the source.</summary>
    public static bool KeepsOrder(IInvocationOperation call) =>
        Copies(NameOf(call)) || NameOf(call) is "Select" or "SelectMany" or "ToDictionary" or "GroupBy";

    /// <summary>Whether the result is a collection of the same objects as in the source.</summary>
    public static bool KeepsElements(IInvocationOperation call) => Copies(NameOf(call))
        || NameOf(call) is "Order" or "OrderBy" or "OrderByDescending" or "OrderDescending" or "ThenBy" or "ThenByDescending"
            or "Take" or "TakeLast" or "TakeWhile" or "Skip" or "SkipLast" or "SkipWhile" or "GetRange" or "ToImmutableHashSet"
        || (NameOf(call) is "ToDictionary" or "GroupBy" or "ToLookup"
            && call.Arguments.Count(one => one.Value is IDelegateCreationOperation) <= 1);

    /// <summary>Whether the result is an element of the source.</summary>
    public static bool ReturnsElement(IInvocationOperation call) => NameOf(call) is "First" or "FirstOrDefault" or "Last"
        or "LastOrDefault" or "Single" or "SingleOrDefault" or "GetValueOrDefault" or "ElementAt" or "ElementAtOrDefault"
        or "MinBy" or "MaxBy" or "Find" or "FindLast" or "Peek";

    /// <summary>Whether the first parameter of its lambda is an element of the source.</summary>
    public static bool VisitsElements(IInvocationOperation call) => KeepsOrder(call) || KeepsElements(call)
        || ReturnsElement(call) || NameOf(call) is "ForEach" or "ConvertAll" or "Any" or "All" or "Count" or "Sum";

    public static IOperation? SourceOf(IInvocationOperation call) =>
        call.Instance ?? call.Arguments.FirstOrDefault()?.Value;

    private static bool Copies(string? method) => method is "Where" or "OfType" or "Cast" or "AsEnumerable" or "AsReadOnly"
        or "Distinct" or "DistinctBy" or "Except" or "Intersect" or "Union" or "Concat" or "Append" or "Prepend" or "Reverse"
        or "FindAll" or "ToList" or "ToArray" or "ToHashSet" or "ToImmutableArray" or "ToImmutableList";

    private static string? NameOf(IInvocationOperation call) =>
        call.TargetMethod.ContainingType is { Name: not ("String" or "StringBuilder") } type && type.IsOfDotNet()
            ? call.TargetMethod.Name
            : null;
}
