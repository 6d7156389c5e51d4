using Raft.Actors.Clients;

namespace Raft.Actors.Placement;

/// <summary>The groups NAME-0, NAME-1, … of a service, from any process, with or without a replica.</summary>
internal interface IGroupSet
{
    /// <summary>The groups that this process's copy of the system group knows.</summary>
    int Count { get; }

    /// <summary>The processes that can hold replicas.</summary>
    int Processes { get; }

    /// <summary>What the groups hold and do, while this process leads the system group.</summary>
    SetLoad Load { get; }

    /// <summary>This process's copy of the note, which may be stale.</summary>
    SetNote Note { get; }

    IRaftClient ClientOf(int number);

    /// <summary>Returns how often a group was recovered online, and so may have lost its last entries.</summary>
    int GenerationOf(int number);

    /// <summary>Creates the missing groups, and waits until they are formed.</summary>
    Task GrowAsync(int count, CancellationToken cancellationToken);

    /// <summary>Reads the note linearizably.</summary>
    Task<SetNote> ReadNoteAsync(CancellationToken cancellationToken);

    /// <summary>Replaces the note if it has this version.</summary>
    Task<bool> TrySetNoteAsync(long version, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken);

    /// <summary>Runs work while this process leads the system group.</summary>
    Task RunAsPlannerAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken);
}

/// <summary>Bytes that the system group keeps for a set of groups.</summary>
/// <param name="Version">Rises with each change.</param>
/// <param name="Bytes">At most 256 KiB.</param>
internal readonly record struct SetNote(long Version, ReadOnlyMemory<byte> Bytes);
