using System.Globalization;
using Microsoft.CodeAnalysis;

namespace Raft.Analyzers;

/// <summary>What a state machine must not do, because its nodes would differ (Raft §2).</summary>
internal static class Rules
{
    public const string Docs = "docs/diagnostics.md";

    public static readonly DiagnosticDescriptor Clock = New(
        "RAFT001",
        "A state machine reads a clock",
        "{0} differs between the replicas of {1}; use the Time of the CommandContext, or put the date into the command. "
        + "If no command runs this code, put #pragma warning disable RAFT001 around it.");

    public static readonly DiagnosticDescriptor Randomness = New(
        "RAFT002",
        "A state machine uses random numbers",
        "{0} differs between the replicas of {1}; use Random or NewGuid() of the CommandContext, or, since those are not secret, "
        + "put a secret into the command. If no command runs this code, put #pragma warning disable RAFT002 around it.");

    public static readonly DiagnosticDescriptor Outside = New(
        "RAFT003",
        "A state machine uses external state",
        "{0} differs between the replicas of {1}; let the client read it and put it into the command, or emit an effect");

    public static readonly DiagnosticDescriptor Asynchrony = New(
        "RAFT004",
        "A state machine is asynchronous",
        "{0} lets other commands of {1} interleave; apply each command synchronously, or emit an effect");

    public static readonly DiagnosticDescriptor Culture = New(
        "RAFT005",
        "A state machine depends on the machine's culture",
        "{0} depends on the culture of each replica of {1}; use CultureInfo.InvariantCulture, or StringComparer.Ordinal to sort");

    public static readonly DiagnosticDescriptor Hashes = New(
        "RAFT006",
        "A state machine depends on hash codes",
        "{0} differs between the replicas of {1}; sort first, as with Order(StringComparer.Ordinal), or use a sorted "
        + "collection, and for a hash use XxHash3 or SHA256");

    /// <summary>Returns a rule with the message for a getter of a result, which has no CommandContext.</summary>
    public static DiagnosticDescriptor InResult(DiagnosticDescriptor rule) => New(
        rule.Id,
        rule.Title.ToString(CultureInfo.InvariantCulture),
        "{0} makes {2} differ between the replicas of {1}, which compare the JSON of their results; mark the property "
        + "[JsonIgnore], or make it a method"
        + (rule.Equals(Culture) ? ", or use CultureInfo.InvariantCulture, or StringComparer.Ordinal to sort" : "")
        + (rule.Equals(Hashes) ? ", or sort first, and for a hash use XxHash3 or SHA256" : ""));

    private static DiagnosticDescriptor New(string id, string title, string message) => new(
        id,
        title,
        message,
        "Determinism",
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: Docs,
        customTags: WellKnownDiagnosticTags.CompilationEnd);
}
