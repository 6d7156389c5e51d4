using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Finds a cache that the commands of an actor keep and its queries read. Queries run on objects of their own, so they would
/// answer from a stale copy.
/// </summary>
/// <param name="actor">The actor's class.</param>
internal sealed class QueryFieldCheck(INamedTypeSymbol actor)
{
    private readonly ConcurrentQueue<(ISymbol Caller, ISymbol Callee)> _calls = new();
    private readonly ConcurrentQueue<(ISymbol Method, IMemberReferenceOperation Field)> _uses = new();

    public static void Begin(SymbolStartAnalysisContext context)
    {
        if (context.Symbol is not INamedTypeSymbol type || !type.IsActorClass()) return;
        var check = new QueryFieldCheck(type);
        context.RegisterOperationAction(
            check.Add, OperationKind.FieldReference, OperationKind.PropertyReference, OperationKind.Invocation);
        context.RegisterSymbolEndAction(check.Report);
    }

    private void Add(OperationAnalysisContext context)
    {
        if (context.Operation is IInvocationOperation { Instance: IInstanceReferenceOperation } call)
            _calls.Enqueue((context.ContainingSymbol, call.TargetMethod.OriginalDefinition));
        else if (context.Operation is IMemberReferenceOperation { Instance: IInstanceReferenceOperation } use
            && use.Member.Has("NotStored"))
            _uses.Enqueue((context.ContainingSymbol, use));
    }

    private void Report(SymbolAnalysisContext context)
    {
        var (queries, commands) = (ReachedFrom(isReadOnly: true), ReachedFrom(isReadOnly: false));

        // A field that the queries fill too is a cache of each object's own.
        var kept = FieldsWrittenIn(commands).Except(FieldsWrittenIn(queries), SymbolEqualityComparer.Default).ToArray();
        foreach (var (_, read) in _uses.Where(use => queries.Contains(use.Method) && kept.Any(use.Field.Member.Is)))
            context.ReportDiagnostic(Diagnostic.Create(
                InterfaceRules.Stale,
                read.Syntax.GetLocation(),
                $"A [ReadOnly] method runs on another object, and does not see what commands put into {read.Member.Name}; move "
                + "that into the state, or remove the attribute"));
    }

    private IEnumerable<ISymbol> FieldsWrittenIn(HashSet<ISymbol> methods) =>
        _uses.Where(use => methods.Contains(use.Method) && use.Field.IsWritten()).Select(use => use.Field.Member);

    private HashSet<ISymbol> ReachedFrom(bool isReadOnly)
    {
        var handlers = actor.AllCalls().Where(call => call.IsReadOnly() == isReadOnly).Select(actor.ImplementationOf);
        var (reached, next) = (new HashSet<ISymbol>(SymbolEqualityComparer.Default), new Stack<ISymbol?>(handlers));
        while (next.Count > 0)
        {
            if (next.Pop() is not { } method || !reached.Add(method)) continue;
            foreach (var (_, callee) in _calls.Where(call => call.Caller.Is(method))) next.Push(callee);
        }

        return reached;
    }
}
