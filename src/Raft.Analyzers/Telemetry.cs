using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>Knows the calls that only tell people something, so that their arguments may differ from run to run.</summary>
internal static class Telemetry
{
    private static readonly string[] Namespaces =
    [
        "Microsoft.Extensions.Logging", "System.Diagnostics.Metrics", "System.Diagnostics.Tracing", "Serilog", "NLog", "log4net",
        "Prometheus", "OpenTelemetry",
    ];

    public static bool Is(IOperation operation)
    {
        if (operation is IAssignmentOperation set) return Is(set.Target);
        if (CallGraph.UsedBy(operation) is not { ContainingType: { } type } member) return false;
        var space = type.ContainingNamespace.ToDisplayString();
        return member.Has("LoggerMessage") || type.Name.EndsWith("Logger", StringComparison.Ordinal)
            || Namespaces.Any(one => space == one || space.StartsWith($"{one}.", StringComparison.Ordinal))
            || (space, type.Name) is ("System.Diagnostics", "Debug" or "Trace" or "Activity" or "ActivitySource")
                or ("Akka.Event", "ILoggingAdapter" or "LoggingExtensions")
            || (space, type.Name, member.Name) is ("System", "Console", "Write" or "WriteLine")
            || (operation as IInvocationOperation)?.Instance is { } writer
                && CallGraph.UsedBy(writer)?.ContainingType.Name == "Console";
    }
}
