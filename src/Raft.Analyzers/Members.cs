using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>The members of .NET that differ between nodes.</summary>
internal static class Members
{
    private static readonly Dictionary<string, DiagnosticDescriptor> Known = new(StringComparer.Ordinal)
    {
        ["System.DateTime.Now"] = Rules.Clock,
        ["System.DateTime.UtcNow"] = Rules.Clock,
        ["System.DateTime.Today"] = Rules.Clock,
        ["System.DateTimeOffset.Now"] = Rules.Clock,
        ["System.DateTimeOffset.UtcNow"] = Rules.Clock,
        ["System.Environment.TickCount"] = Rules.Clock,
        ["System.Environment.TickCount64"] = Rules.Clock,
        ["System.Guid.NewGuid"] = Rules.Randomness,
        ["System.Guid.CreateVersion7"] = Rules.Randomness,
        ["System.Random.Shared"] = Rules.Randomness,
        ["System.Random..ctor"] = Rules.Randomness,
        ["System.IO.Path.GetRandomFileName"] = Rules.Randomness,
        ["System.Threading.Tasks.Task.Run"] = Rules.Asynchrony,
        ["System.Threading.Tasks.Task.ContinueWith"] = Rules.Asynchrony,
        ["System.Threading.Tasks.TaskFactory.StartNew"] = Rules.Asynchrony,
        ["System.Threading.Thread.Start"] = Rules.Asynchrony,
        ["System.Threading.ThreadPool.QueueUserWorkItem"] = Rules.Asynchrony,
        ["System.Globalization.CultureInfo.CurrentCulture"] = Rules.Culture,
        ["System.Globalization.CultureInfo.CurrentUICulture"] = Rules.Culture,
        ["System.HashCode.Combine"] = Rules.Hashes,
        ["System.HashCode.ToHashCode"] = Rules.Hashes,
        ["string.GetHashCode"] = Rules.Hashes,
        ["object.GetHashCode"] = Rules.Hashes,
    };

    /// <summary>Types of which every member differs.</summary>
    private static readonly Dictionary<string, DiagnosticDescriptor> Types = new(StringComparer.Ordinal)
    {
        ["System.Diagnostics.Stopwatch"] = Rules.Clock,
        ["System.TimeProvider"] = Rules.Clock,
        ["System.Security.Cryptography.RandomNumberGenerator"] = Rules.Randomness,
        ["System.Environment"] = Rules.Outside,
        ["System.Diagnostics.Process"] = Rules.Outside,
        ["System.IO.Directory"] = Rules.Outside,
        ["System.IO.DirectoryInfo"] = Rules.Outside,
        ["System.IO.File"] = Rules.Outside,
        ["System.IO.FileInfo"] = Rules.Outside,
        ["System.IO.FileStream"] = Rules.Outside,
        ["System.Net.Dns"] = Rules.Outside,
        ["System.Net.Http.HttpClient"] = Rules.Outside,
        ["System.Net.Http.Json.HttpClientJsonExtensions"] = Rules.Outside,
        ["System.Net.Mail.SmtpClient"] = Rules.Outside,
        ["System.Net.Sockets.Socket"] = Rules.Outside,
        ["System.Net.Sockets.TcpClient"] = Rules.Outside,
        ["System.Net.Sockets.UdpClient"] = Rules.Outside,
    };

    /// <summary>Collections whose order differs between nodes, at least after one has restored a snapshot.</summary>
    private static readonly HashSet<string> HashTables = new(StringComparer.Ordinal)
    {
        "System.Collections.Hashtable",
        "System.Collections.Concurrent.ConcurrentDictionary",
        "System.Collections.Generic.Dictionary",
        "System.Collections.Generic.HashSet",
        "System.Collections.Immutable.ImmutableDictionary",
        "System.Collections.Immutable.ImmutableHashSet",
    };

    /// <summary>What an operation makes different on each node; null for nothing.</summary>
    public static (DiagnosticDescriptor Rule, string What)? Find(IOperation operation) => operation switch
    {
        IAwaitOperation => (Rules.Asynchrony, "await"),
        IForEachLoopOperation loop when loop.Body.Descendants().Any(KeepsOrder) => Unordered(loop.Collection),
        IInvocationOperation call when ChoosesByPlace(call) => Unordered(call.Arguments[0].Value),
        IInterpolationOperation { Expression.Type: { } type } part when IsLocal(type) && !IsInvariant(part) =>
            (Rules.Culture, $"An interpolated {type.Name}"),
        IInvocationOperation { TargetMethod.Name: "ToString", Arguments.Length: 1 } call
            when IsRoundTrip(call.Arguments[0].Value, call.TargetMethod.ContainingType) => null,
        _ => CallGraph.UsedBy(operation) is { } member and not IFieldSymbol ? Find(member) : null,
    };

    /// <summary>Whether what <see cref="Find(IOperation)"/> has found is a mistake even if its value is not used.</summary>
    public static bool HasEffect(IOperation operation, DiagnosticDescriptor rule) =>
        operation is IForEachLoopOperation || rule.Equals(Rules.Asynchrony)
        || (rule.Equals(Rules.Outside)
            && operation is IInvocationOperation { TargetMethod.ContainingType.Name: not ("Environment" or "Process") });

    private static (DiagnosticDescriptor Rule, string What)? Find(ISymbol member)
    {
        if (member.ContainingType is not { } type) return null;
        var typeName = NameOf(type);
        var constructor = member is IMethodSymbol { MethodKind: MethodKind.Constructor } created ? created : null;
        var isSeeded = typeName == "System.Random" && constructor?.Parameters.Length > 0;
        if (isSeeded || (typeName, member.Name) is ("System.Environment", "NewLine" or "FailFast")) return null;

        var what = constructor is null ? $"{type.Name}.{member.Name}" : $"new {type.Name}()";
        if (Known.TryGetValue($"{typeName}.{member.Name}", out var rule) || Types.TryGetValue(typeName, out rule))
            return (rule, what);
        return member is IMethodSymbol method && UsesCulture(method, typeName) ? (Rules.Culture, what) : null;
    }

    private static (DiagnosticDescriptor Rule, string What)? Unordered(IOperation collection)
    {
        // The keys and values of a dictionary have its order.
        var table = collection.Unconverted() is IPropertyReferenceOperation { Property.Name: "Keys" or "Values" } part
            ? part.Property.ContainingType
            : collection.Unconverted().Type as INamedTypeSymbol;
        return table is not null && HashTables.Contains(NameOf(table)) ? (Rules.Hashes, $"The order of a {table.Name}") : null;
    }

    /// <summary>Most loops, such as those that sum, search or remove, give the same in any order.</summary>
    private static bool KeepsOrder(IOperation step) => CallGraph.UsedBy(step) is { ContainingType: { } type } member
        && (type.Name == "CommandContext"
            ? member.Name is "Emit" or "Publish" or "NewGuid" or "Random"
            : type.Name is "List" or "Queue" or "Stack" && member.Name is "Add" or "Enqueue" or "Push"
                && step is IInvocationOperation { Instance: IMemberReferenceOperation { Instance: var owner } }
                && (owner is IInstanceReferenceOperation || owner is IPropertyReferenceOperation { Property.Name: "State" }));

    private static bool ChoosesByPlace(IInvocationOperation call) => call.TargetMethod.ContainingType.Name == "Enumerable"
        && call.TargetMethod.Name is "First" or "FirstOrDefault" or "Last" or "LastOrDefault" or "ElementAt" or "Take" or "Skip"
        && call.Arguments.All(one => one.Value is not IDelegateCreationOperation);

    /// <summary>The receiver of a <see cref="FormattableString"/> chooses the culture.</summary>
    private static bool IsInvariant(IInterpolationOperation part) => IsRoundTrip(part.FormatString, part.Expression.Type!)
        || part.Parent?.Parent is IConversionOperation { Type.Name: "FormattableString" or "IFormattable" };

    private static bool IsRoundTrip(IOperation? format, ITypeSymbol type) =>
        format?.ConstantValue.Value is "O" or "o" or "R" or "r" or "s" or "u"
        && type.Name is not ("Single" or "Double" or "Decimal");

    private static bool UsesCulture(IMethodSymbol method, string type) => method.Name switch
    {
        "ToUpper" or "ToLower" => type == "string" && method.Parameters.Length == 0,
        "ToString" => IsLocal(method.ContainingType) && !TakesProvider(method),
        "Parse" or "TryParse" => IsLocal(method.ContainingType) && !TakesProvider(method),
        _ => false,
    };

    private static bool TakesProvider(IMethodSymbol method) =>
        method.Parameters.Any(parameter => parameter.Type.Name == "IFormatProvider");

    /// <summary>Whether the text of a value looks different in another country.</summary>
    private static bool IsLocal(ITypeSymbol type) =>
        type.SpecialType is SpecialType.System_Single or SpecialType.System_Double or SpecialType.System_Decimal
            or SpecialType.System_DateTime
        || (type.Name is "DateTimeOffset" or "DateOnly" or "TimeOnly" && type.ContainingNamespace?.Name == "System");

    private static string NameOf(INamedTypeSymbol type) => type.OriginalDefinition.ToDisplayString(
        SymbolDisplayFormat.CSharpErrorMessageFormat.WithGenericsOptions(SymbolDisplayGenericsOptions.None));
}
