using System.Collections.Concurrent;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Protocol;

namespace Raft.Actors.Archives.Writing;

/// <summary>What the parts of an archiver tell each other while its process leads. Thread-safe.</summary>
internal sealed class ArchiveState
{
    public CutQueue Cuts { get; } = new();

    public ArchiveTags Tags { get; } = new();

    /// <summary>Null until the history is found.</summary>
    public ArchiveEnd? End { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The newest cut that is known to be restorable.</summary>
    public ServiceCut? Restorable { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The last news of the leader before this one; null if the process has none.</summary>
    public GetCommitPosition? FormerNews { get; init; }

    /// <inheritdoc cref="GetCommitPosition.UnchangedAt"/>
    public DateTimeOffset? UnchangedAt =>
        Restorable?.Date ?? (FormerNews?.History == End?.History.Name ? FormerNews?.UnchangedAt : null);

    /// <summary>What the last look at the stored objects has found.</summary>
    public ArchiveAudit? Audit { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The bases that were read back, until a header has them.</summary>
    public ConcurrentDictionary<(int History, long Generation, string Group), ArchivedBase> Bases { get; } = new();

    /// <summary>The generation of a base that has failed several times in a row; 0 for none.</summary>
    public long Failing { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the process is about to stop, so that nothing waits for more entries.</summary>
    public bool IsHurried { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public ArchivedBase? FindBase(ArchiveEnd end, BaseSet set, ArchivedGroup group) =>
        Bases.GetValueOrDefault((end.History.Number, set.Generation, group.Id)) is { } found && found.Index >= group.BaseFrom
            ? found
            : null;
}

/// <param name="Of">The history and the header that it has compared with the objects.</param>
/// <param name="Lost">An object that its newest points need, and that is missing or has changed; null for none.</param>
/// <param name="Rival">The newest history, if that is a later one; otherwise null.</param>
/// <param name="Newest">The number of the newest segment, whoever has written it.</param>
internal sealed record ArchiveAudit(ArchiveEnd Of, string? Lost, StoredHistory? Rival, long Newest)
{
    /// <summary>The histories with backups that this one has not replaced, so that a restore must choose.</summary>
    public IReadOnlyList<int> Others { get; init; } = [];

    /// <summary>The number of the newest generation that has no bases left; 0 for none.</summary>
    public long LostGeneration { get; init; }
}
