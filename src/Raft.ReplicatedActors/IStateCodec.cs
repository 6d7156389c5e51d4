using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors;

/// <summary>A codec that loses nothing of an actor's state, or says so.</summary>
internal interface IStateCodec : IRaftCodec
{
    /// <summary>Reads a state.</summary>
    /// <typeparam name="T">Its type.</typeparam>
    /// <param name="bytes">The bytes, which must not change afterwards.</param>
    /// <param name="unknown">What the bytes have and the type lacks; null for nothing.</param>
    /// <exception cref="FormatException">The bytes are no such state.</exception>
    T ReadState<T>(ReadOnlyMemory<byte> bytes, out object? unknown);

    /// <summary>Writes a state, with what <see cref="ReadState"/> did not know of its predecessor.</summary>
    /// <exception cref="ActorDefinitionException">It would not be read as it was written.</exception>
    ReadOnlyMemory<byte> WriteState<T>(T state, object? unknown);

    /// <summary>Returns a hash of the stored members of a value, to notice a change; null if it can't be written.</summary>
    ulong? HashOf<T>(T value);

    /// <summary>Returns what <see cref="HashOf"/> hashes. The codec must be JSON.</summary>
    byte[] WriteFields<T>(T value);

    /// <summary>Returns whether both states reach one stored object that can change. In doubt they do.</summary>
    bool ShareObjects(object state, object? other);

    /// <summary>Whether no code can change a state that this codec has read.</summary>
    /// <param name="declared">The type as which it was read.</param>
    /// <param name="state">The state.</param>
    bool IsImmutable(Type declared, object state);
}
