using Raft.Actors.Protocol;

namespace Raft.Actors.State;

/// <summary>Lets a handler append to the leader's log.</summary>
internal interface ILeaderLog
{
    /// <summary>Appends an entry that no client waits for, and replicates it.</summary>
    void Append(EntryKind kind, ReadOnlyMemory<byte> command = default);
}
