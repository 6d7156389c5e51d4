using System.Buffers;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.States;

namespace Raft.Hosting;

/// <summary>The JSON of actors, as the codec of a state machine.</summary>
internal sealed class StateJson(StateCodec codec) : IJsonCodec
{
    private readonly StateCodec _refusing = StateCodec.Of(codec.Plain);

    public void Write<T>(IBufferWriter<byte> bytes, T value) => codec.Write(bytes, value);

    public T Read<T>(ReadOnlySequence<byte> bytes) => codec.Read<T>(bytes);

    public JsonTypeInfo ContractOf(Type type) => codec.GraphOf(type)!.Contract;

    public ReadOnlyMemory<byte> WriteChecked<T>(T value, out string? loss)
    {
        try
        {
            loss = null;
            return _refusing.Write(value);
        }
        catch (ActorDefinitionException e)
        {
            loss = e.Message;
            return codec.Write(value);
        }
    }
}
