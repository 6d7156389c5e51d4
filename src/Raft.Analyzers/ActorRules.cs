using Microsoft.CodeAnalysis;

namespace Raft.Analyzers;

/// <summary>What a replicated actor would lose. At run time, the start or the command fails for the same reasons.</summary>
internal static class ActorRules
{
    public static readonly DiagnosticDescriptor Field = New(
        "RAFT007",
        "An actor or a state machine keeps data outside of its state",
        "{0} is not replicated; {1} if it may be lost at any time");

    public static readonly DiagnosticDescriptor Member = New(
        "RAFT008",
        "JSON does not keep a member of a stored type",
        "JSON does not keep {0}; use a type that holds data, or mark it with [JsonIgnore] if it may be lost");

    public static readonly DiagnosticDescriptor Untyped = New(
        "RAFT009",
        "A stored type holds an object",
        "{0} is read back as JsonElement; declare its type, a base type with [JsonDerivedType], or JsonElement");

    public static readonly DiagnosticDescriptor Derived = New(
        "RAFT010",
        "A derived type is stored as its base type",
        "{0} would lose a {1}; put [JsonDerivedType(typeof({1}), \"{1}\")] on {2}");

    public static readonly DiagnosticDescriptor Comparer = New(
        "RAFT011",
        "A stored type holds a comparer that can't be stored",
        "{0} would lose this comparer; use a StringComparer, or a class of collection whose constructor sets the comparer");

    public static readonly DiagnosticDescriptor Shared = New(
        "RAFT026",
        "The states of several actors share a mutable object",
        "Each actor would store what the others have changed in {0}; give each actor a new object, with new parts");

    /// <summary>Reports a field, a property or a parameter of a primary constructor.</summary>
    public static void ReportLost(ISymbol member, Location where, Reporter report, bool isConstant = false) =>
        report(Field, where, member.FullName(), (member, isConstant) switch
        {
            (IParameterSymbol, _) => "move it into the state, or into a field that is marked with [NotStored]",
            (IFieldSymbol, true) => "make it readonly, since nothing changes it, or mark it with [NotStored]",
            (_, true) => "remove its setter, since nothing changes it, or mark it with [NotStored]",
            _ => "move it into the state, or mark it with [NotStored]",
        });

    private static DiagnosticDescriptor New(string id, string title, string message) => new(
        id,
        title,
        message,
        "Storage",
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: Rules.Docs,
        customTags: WellKnownDiagnosticTags.CompilationEnd);
}
