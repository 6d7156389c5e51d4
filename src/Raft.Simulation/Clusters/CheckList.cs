using System.Collections.Concurrent;
using Raft.Simulation.Checks;

namespace Raft.Simulation.Clusters;

/// <summary>The checks of a run and, for each frequent kind of observation, those that use it. Most checks use few.</summary>
/// <param name="all">All checks.</param>
internal sealed class CheckList(IReadOnlyList<Check> all)
{
    /// <summary>Each run has new checks of the same types, and reflection is slow.</summary>
    private static readonly ConcurrentDictionary<(Type Check, string Method), bool> Overrides = new();

    public IReadOnlyList<Check> All { get; } = all;

    public Check[] OnNodeChanged { get; } = Overriding(all, nameof(Check.OnNodeChanged));

    public Check[] OnEncoded { get; } = Overriding(all, nameof(Check.OnEncoded));

    public Check[] OnSignalDelivered { get; } = Overriding(all, nameof(Check.OnSignalDelivered));

    public Check[] OnRpcSent { get; } = Overriding(all, nameof(Check.OnRpcSent));

    public Check[] OnReplySent { get; } = Overriding(all, nameof(Check.OnReplySent));

    public Check[] OnLeadershipLeased { get; } = Overriding(all, nameof(Check.OnLeadershipLeased));

    public Check[] OnLeadershipRefused { get; } = Overriding(all, nameof(Check.OnLeadershipRefused));

    public Check[] OnQueue { get; } = Overriding(all, nameof(Check.OnQueue));

    public Check[] OnRpcDelivered { get; } = Overriding(all, nameof(Check.OnRpcDelivered));

    public Check[] OnProposalsDelivered { get; } = Overriding(all, nameof(Check.OnProposalsDelivered));

    public Check[] OnQueriesDelivered { get; } = Overriding(all, nameof(Check.OnQueriesDelivered));

    public Check[] OnWritten { get; } = Overriding(all, nameof(Check.OnWritten), nameof(Check.OnEventWritten));

    public Check[] OnStoreCommitted { get; } = Overriding(all, nameof(Check.OnStoreCommitted));

    public Check[] OnDeciding { get; } = Overriding(all, nameof(Check.OnDeciding));

    public Check[] OnDecided { get; } = Overriding(all, nameof(Check.OnDecided));

    public Check[] OnVoid { get; } = Overriding(all, nameof(Check.OnVoid));

    public Check[] OnApplied { get; } = Overriding(all, nameof(Check.OnApplied));

    public Check[] OnCommandApplied { get; } = Overriding(all, nameof(Check.OnCommandApplied));

    public Check[] OnEffectDelivered { get; } = Overriding(all, nameof(Check.OnEffectDelivered));

    public Check[] OnPublished { get; } = Overriding(all, nameof(Check.OnPublished));

    public Check[] OnWatched { get; } = Overriding(all, nameof(Check.OnWatched));

    public Check[] OnInvoked { get; } = Overriding(all, nameof(Check.OnInvoked));

    public Check[] OnReturned { get; } = Overriding(all, nameof(Check.OnReturned));

    private static Check[] Overriding(IReadOnlyList<Check> all, params string[] methods) =>
        [.. all.Where(check => methods.Any(method => Overrides.GetOrAdd(
            (check.GetType(), method), key => key.Check.GetMethod(key.Method)!.DeclaringType != typeof(Check))))];
}
