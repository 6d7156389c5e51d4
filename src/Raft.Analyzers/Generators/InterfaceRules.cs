using Microsoft.CodeAnalysis;

namespace Raft.Analyzers.Generators;

/// <summary>What is wrong with an actor's interface or its use.</summary>
internal static class InterfaceRules
{
    /// <summary>Marks a rule that follows calls, and so needs the whole compilation.</summary>
    private const string Whole = WellKnownDiagnosticTags.CompilationEnd;

    public static readonly DiagnosticDescriptor Interface =
        New("RAFT012", "An interface can't be that of an actor");

    public static readonly DiagnosticDescriptor Method =
        New("RAFT013", "A member can't be called on an actor");

    public static readonly DiagnosticDescriptor Name =
        New("RAFT014", "A method or a parameter has no stored name of its own");

    public static readonly DiagnosticDescriptor Attribute =
        New("RAFT015", "An attribute has no effect where it stands");

    public static readonly DiagnosticDescriptor Change =
        New("RAFT016", "A read-only method changes the state", Whole);

    public static readonly DiagnosticDescriptor Unhandled =
        New("RAFT017", "An actor does not handle a message");

    public static readonly DiagnosticDescriptor Unrepeatable =
        New("RAFT018", "A method that awaits a command uses a value that differs", Whole);

    public static readonly DiagnosticDescriptor Stale =
        New("RAFT019", "A read-only method reads a field that commands change", Whole);

    public static readonly DiagnosticDescriptor Unawaited =
        New("RAFT020", "An actor leaves work running after its handler", Whole);

    public static readonly DiagnosticDescriptor SeveralCalls =
        New("RAFT021", "A lambda that stands for a message does more than one call");

    public static readonly DiagnosticDescriptor Copy =
        New("RAFT022", "A call changes a copy of a struct in the state");

    public static readonly DiagnosticDescriptor Undone =
        New("RAFT023", "A method undoes an awaited command after a failure", Whole);

    public static readonly DiagnosticDescriptor Unindexed = New("RAFT024", "A search names no index");

    public static readonly DiagnosticDescriptor Worker =
        New("RAFT025", "A handler starts a service's worker", Whole);

    public static readonly DiagnosticDescriptor Bypassed =
        New("RAFT027", "A command calls a transaction of its own class", Whole);

    public static readonly DiagnosticDescriptor Uncreated = New("RAFT028", "A command may fail to create its actor", Whole);

    public static readonly DiagnosticDescriptor Unstored =
        New("RAFT029", "An indexed member depends on more than the state", Whole);

    private static DiagnosticDescriptor New(string id, string title, params string[] tags) =>
        new(id, title, "{0}", "Usage", DiagnosticSeverity.Error, isEnabledByDefault: true,
            helpLinkUri: Rules.Docs, customTags: tags);
}
