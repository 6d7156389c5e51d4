using Microsoft.CodeAnalysis;

namespace Raft.Analyzers;

/// <summary>What a state machine must not do, because its nodes would differ (Raft §2).</summary>
internal static class Rules
{
    private const string Category = "Determinism";
    private const string Docs = "docs/embed.md#the-state-machine";

    public static readonly DiagnosticDescriptor Clock = New(
        "RAFT001", "A state machine reads a clock", "{0} differs between nodes; use the time of the CommandContext");

    public static readonly DiagnosticDescriptor Randomness = New(
        "RAFT002",
        "A state machine uses random numbers",
        "{0} differs between nodes; use Random or NewGuid() of the CommandContext");

    public static readonly DiagnosticDescriptor Outside = New(
        "RAFT003",
        "A state machine uses external state",
        "{0} differs between nodes; let the client read it and put it into the command");

    public static readonly DiagnosticDescriptor Asynchrony = New(
        "RAFT004", "A state machine is asynchronous", "{0} lets other commands interleave; apply each command synchronously");

    public static readonly DiagnosticDescriptor Culture = New(
        "RAFT005",
        "A state machine depends on the machine's culture",
        "{0} depends on the culture of the machine; use CultureInfo.InvariantCulture");

    public static readonly DiagnosticDescriptor Hashes = New(
        "RAFT006",
        "A state machine depends on hash codes",
        "{0} depends on hash codes, which differ between nodes; use a sorted collection or sort first");

    private static DiagnosticDescriptor New(string id, string title, string message) =>
        new(id, title, message, Category, DiagnosticSeverity.Warning, isEnabledByDefault: true, helpLinkUri: Docs);
}
