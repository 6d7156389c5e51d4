using Microsoft.CodeAnalysis;

namespace Raft.Analyzers.Generators;

/// <summary>What is wrong with an actor's interface or its use.</summary>
internal static class InterfaceRules
{
    public static readonly DiagnosticDescriptor Interface =
        New("RAFT012", "An interface can't be that of an actor", DiagnosticSeverity.Error);

    public static readonly DiagnosticDescriptor Method =
        New("RAFT013", "A member can't be called on an actor", DiagnosticSeverity.Error);

    public static readonly DiagnosticDescriptor Name =
        New("RAFT014", "A method or a parameter has no stored name of its own", DiagnosticSeverity.Error);

    public static readonly DiagnosticDescriptor Attribute =
        New("RAFT015", "An attribute has no effect where it stands", DiagnosticSeverity.Error);

    public static readonly DiagnosticDescriptor Change =
        New("RAFT016", "A read-only method changes the state", DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor Unhandled =
        New("RAFT017", "An actor does not handle a message", DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor Unrepeatable =
        New("RAFT018", "A method that awaits a command uses a random value", DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor Stale =
        New("RAFT019", "A read-only method reads a field that commands change", DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor Unawaited =
        New("RAFT020", "An actor leaves work running after its handler", DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor SeveralCalls =
        New("RAFT021", "A lambda that stands for a message does more than one call", DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor Copy =
        New("RAFT022", "A call changes a copy of a struct in the state", DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor Undone =
        New("RAFT023", "A method undoes an awaited command after a failure", DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor Unindexed = New("RAFT024", "A search names no index", DiagnosticSeverity.Error);

    public static readonly DiagnosticDescriptor Worker = New(
        "RAFT025", "A handler starts a service's worker", DiagnosticSeverity.Warning, WellKnownDiagnosticTags.CompilationEnd);

    public static readonly DiagnosticDescriptor Bypassed =
        New("RAFT027", "A command calls a transaction of its own class", DiagnosticSeverity.Warning);

    private static DiagnosticDescriptor New(string id, string title, DiagnosticSeverity severity, params string[] tags) =>
        new(id, title, "{0}", "Usage", severity, isEnabledByDefault: true,
            helpLinkUri: "docs/actors/interfaces.md#diagnostics", customTags: tags);
}
