using System.Buffers;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Passes plain arguments and results within a process as they are. They are still written, so that a value which is too
/// large or not serializable fails in the same way wherever it is read.
/// </summary>
internal static class SharedValues
{
    public static ReadOnlyMemory<byte> WriteShared<T>(this IRaftCodec codec, T value, WrittenAs purpose = WrittenAs.Value) =>
        codec is StateCodec checking ? checking.WriteMessage(value, purpose) : codec.Write(value);

    public static T ReadShared<T>(this IRaftCodec codec, ReadOnlyMemory<byte> bytes) =>
        Written.TryGet<T>(bytes, out var value) ? value : codec.Read<T>(new ReadOnlySequence<byte>(bytes));
}
