using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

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
        ["System.Linq.Enumerable.Shuffle"] = Rules.Randomness,
        ["System.Linq.AsyncEnumerable.Shuffle"] = Rules.Randomness,
        ["System.IO.Path.GetRandomFileName"] = Rules.Randomness,
        ["System.Security.Cryptography.SymmetricAlgorithm.GenerateIV"] = Rules.Randomness,
        ["Microsoft.AspNetCore.Identity.PasswordHasher.HashPassword"] = Rules.Randomness,
        ["Microsoft.AspNetCore.Identity.IPasswordHasher.HashPassword"] = Rules.Randomness,
        ["System.DateTime.ToLocalTime"] = Rules.Outside,
        ["System.DateTimeOffset.ToLocalTime"] = Rules.Outside,
        ["System.DateTimeOffset.LocalDateTime"] = Rules.Outside,
        ["System.TimeZoneInfo.Local"] = Rules.Outside,
        ["Microsoft.Extensions.Configuration.IConfiguration.this[]"] = Rules.Outside,
        ["Microsoft.Extensions.Configuration.IConfiguration.GetChildren"] = Rules.Outside,
        ["Microsoft.Extensions.Configuration.IConfigurationSection.Value"] = Rules.Outside,
        ["System.Threading.Tasks.Task.Run"] = Rules.Asynchrony,
        ["System.Threading.Tasks.Task.ContinueWith"] = Rules.Asynchrony,
        ["System.Threading.Tasks.TaskFactory.StartNew"] = Rules.Asynchrony,
        ["System.Linq.ParallelEnumerable.AsParallel"] = Rules.Asynchrony,
        ["System.Threading.Thread.Start"] = Rules.Asynchrony,
        ["System.Threading.ThreadPool.QueueUserWorkItem"] = Rules.Asynchrony,
        ["System.Globalization.CultureInfo.CurrentCulture"] = Rules.Culture,
        ["System.Globalization.CultureInfo.CurrentUICulture"] = Rules.Culture,
        ["System.HashCode.Combine"] = Rules.Hashes,
        ["System.HashCode.ToHashCode"] = Rules.Hashes,
        ["string.GetHashCode"] = Rules.Hashes,
        ["System.StringComparer.GetHashCode"] = Rules.Hashes,
        ["object.GetHashCode"] = Rules.Hashes,
        ["System.Threading.Tasks.Task.Delay"] = WorkflowRules.Timer,
        ["System.Threading.Thread.Sleep"] = WorkflowRules.Timer,
        ["System.Threading.CancellationTokenSource.CancelAfter"] = WorkflowRules.Timer,
        ["System.Threading.Tasks.Task.WhenAny"] = WorkflowRules.Race,
        ["System.Threading.Tasks.Task.IsCompleted"] = WorkflowRules.Polled,
        ["System.Threading.Tasks.Task.WhenEach"] = WorkflowRules.Race,
        ["System.Threading.Tasks.Task.WaitAsync"] = WorkflowRules.Race,
        ["System.Threading.Tasks.Task.Wait"] = WorkflowRules.Blocking,
        ["System.Threading.Tasks.Task.WaitAll"] = WorkflowRules.Blocking,
        ["System.Threading.Tasks.Task.WaitAny"] = WorkflowRules.Blocking,
        ["System.Threading.Tasks.Task.Result"] = WorkflowRules.Blocking,
        ["System.Threading.Tasks.ValueTask.Result"] = WorkflowRules.Blocking,
        ["System.Runtime.CompilerServices.TaskAwaiter.GetResult"] = WorkflowRules.Blocking,
        ["System.Runtime.CompilerServices.ValueTaskAwaiter.GetResult"] = WorkflowRules.Blocking,
        ["System.Runtime.CompilerServices.ConfiguredTaskAwaitable.ConfiguredTaskAwaiter.GetResult"] = WorkflowRules.Blocking,
    };

    /// <summary>Types of which every member differs.</summary>
    private static readonly Dictionary<string, DiagnosticDescriptor> Types = new(StringComparer.Ordinal)
    {
        ["System.Diagnostics.Stopwatch"] = Rules.Clock,
        ["System.TimeProvider"] = Rules.Clock,
        ["System.Security.Cryptography.RandomNumberGenerator"] = Rules.Randomness,
        ["System.Environment"] = Rules.Outside,
        ["Microsoft.Extensions.Configuration.ConfigurationBinder"] = Rules.Outside,
        ["Microsoft.Extensions.Configuration.ConfigurationExtensions"] = Rules.Outside,
        ["Microsoft.Extensions.Options.IOptions"] = Rules.Outside,
        ["Microsoft.Extensions.Options.IOptionsMonitor"] = Rules.Outside,
        ["Microsoft.Extensions.Options.IOptionsSnapshot"] = Rules.Outside,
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
        ["System.Threading.PeriodicTimer"] = WorkflowRules.Timer,
        ["System.Threading.Timer"] = WorkflowRules.Timer,
        ["System.Timers.Timer"] = WorkflowRules.Timer,
        ["System.Threading.Tasks.Parallel"] = WorkflowRules.Threads,
    };

    /// <summary>What an operation makes different on each node; null for nothing.</summary>
    public static (DiagnosticDescriptor Rule, string What)? Find(IOperation operation) =>
        FindInWorkflow(operation) is { Rule.Id: not WorkflowRules.EscapeId } found ? found : null;

    /// <summary>The same, and the ways to wait that a workflow's history would lack.</summary>
    public static (DiagnosticDescriptor Rule, string What)? FindInWorkflow(IOperation operation) => operation switch
    {
        IAwaitOperation => (Rules.Asynchrony, "await"),
        IInvocationOperation { TargetMethod.MethodKind: MethodKind.DelegateInvoke, Arguments.IsEmpty: true } call =>
            Injected(call),
        IInterpolationOperation { Expression.Type: { } type } part when IsLocal(type) && !IsInvariant(part) =>
            (Rules.Culture, $"An interpolated {type.Name}"),
        IBinaryOperation or ICompoundAssignmentOperation when operation.Type?.SpecialType == SpecialType.System_String =>
            Spelled(operation.ChildOperations),
        IInvocationOperation { TargetMethod: var method } call when Spells(method) && !TakesProvider(method) =>
            Spelled(call.Arguments.Select(one => one.Value)),
        IInvocationOperation { TargetMethod.Name: "GetHashCode", Instance.Type: { IsRecord: true } record } =>
            (Rules.Hashes, $"{record.Name}.GetHashCode"),
        IInvocationOperation { TargetMethod.Name: "ToString", Arguments.Length: 1 } call
            when IsRoundTrip(call.Arguments[0].Value, call.TargetMethod.ContainingType) => null,
        _ => CallGraph.UsedBy(operation) is { } member and not IFieldSymbol ? Find(member) : null,
    };

    /// <summary>Whether what <see cref="Find(IOperation)"/> has found is a mistake even if its value is not used.</summary>
    public static bool HasEffect(IOperation operation, DiagnosticDescriptor rule) =>
        rule.Equals(Rules.Asynchrony) || (operation is IInvocationOperation { TargetMethod: var method }
            && (method.Name == "Sort" || (rule.Equals(Rules.Outside) && IsInputOrOutput(NameOf(method.ContainingType)))));

    /// <summary>Whether it compares strings by the rules of a language, as .NET does unless it gets a comparer.</summary>
    public static bool SortsText(IMethodSymbol method) => method.ContainingType.IsOfDotNet()
        && !method.Parameters.Any(one => one.Type.Name is "IComparer" or "Comparison" or "StringComparison" or "CultureInfo")
        && (method.Name switch
        {
            "Sort" => method.TypeArguments.Concat(method.ContainingType.TypeArguments).FirstOrDefault(),
            "Order" or "OrderDescending" or "OrderBy" or "OrderByDescending" or "ThenBy" or "ThenByDescending" or "Min" or "Max"
                or "MinBy" or "MaxBy" => method.TypeArguments.LastOrDefault(),
            "Compare" or "CompareTo" => method.ContainingType,
            _ => null,
        })?.SpecialType == SpecialType.System_String;

    private static bool Spells(IMethodSymbol method) => (method.ContainingType.Name, method.Name)
        is ("String", "Concat" or "Format" or "Join") or ("StringBuilder", "Append" or "AppendFormat" or "AppendJoin")
        or ("Convert", "ToString") && method.ContainingType.IsOfDotNet();

    /// <summary>Finds a value, or a collection of values, that is turned into text.</summary>
    private static (DiagnosticDescriptor Rule, string What)? Spelled(IEnumerable<IOperation> values) =>
        values.Select(value => value.Unconverted().Type).OfType<ITypeSymbol>()
            .Select(type => (type as IArrayTypeSymbol)?.ElementType ?? (type as INamedTypeSymbol)?.TypeArguments.FirstOrDefault()
                ?? type)
            .FirstOrDefault(IsLocal) is { } local
            ? (Rules.Culture, $"The text of a {local.Name}")
            : null;

    private static bool IsInputOrOutput(string type) =>
        type.StartsWith("System.IO.", StringComparison.Ordinal) || type.StartsWith("System.Net.", StringComparison.Ordinal);

    private static (DiagnosticDescriptor Rule, string What)? Find(ISymbol member)
    {
        if (member.ContainingType is not { } type) return null;
        var typeName = NameOf(type);
        var constructor = member is IMethodSymbol { MethodKind: MethodKind.Constructor } created ? created : null;
        var isSeeded = typeName == "System.Random" && constructor?.Parameters.Length > 0;
        if (isSeeded || (typeName, member.Name) is ("System.Environment", "NewLine" or "FailFast") or (_, "GetRequiredSection"))
            return null;

        var what = constructor is null ? $"{type.Name}.{member.Name}" : $"new {type.Name}()";
        if (Known.TryGetValue($"{typeName}.{member.Name}", out var rule) || Types.TryGetValue(typeName, out rule))
            return (rule, what);
        return member is IMethodSymbol method && UsesCulture(method, typeName) ? (Rules.Culture, what) : null;
    }

    /// <summary>A function that a state machine gets from its process, and that takes nothing, can't know the command.</summary>
    private static (DiagnosticDescriptor Rule, string What)? Injected(IInvocationOperation call) =>
        call.Instance is { } function && ValueFlow.Named(function) is { ContainingType: { } owner } holder
        && (function.IsOnThis() || holder.IsPrimaryParameter())
        && (owner.AllInterfaces.Any(one => one.Name == "IStateMachine") || owner.IsWorkflowClass())
        && owner.ConstructorParameters().Any(parameter => parameter.Type.Is(function.Type))
            ? call.Type?.Name switch
            {
                "DateTime" or "DateTimeOffset" or "DateOnly" or "TimeOnly" => (Rules.Clock, $"{holder.Name}()"),
                "Guid" => (Rules.Randomness, $"{holder.Name}()"),
                _ => null,
            }
            : null;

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
        _ when type == "System.Convert" =>
            method.Parameters is { Length: 1 } one && one[0].Type.SpecialType == SpecialType.System_String
            && IsLocal(method.ReturnType),
        _ => SortsText(method),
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
