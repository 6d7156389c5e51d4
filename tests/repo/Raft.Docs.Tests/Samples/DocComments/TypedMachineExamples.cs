using System.Buffers;
using System.Text.Json.Serialization;
using MessagePack;
using Raft.Actors.StateMachines;

namespace Raft.Docs.Tests.Samples.DocComments;

/// <summary>A state machine with types, and a codec.</summary>
internal static partial class TypedMachineExamples
{
    [JsonSerializable(typeof(int)), JsonSerializable(typeof(long))]
    internal sealed partial class CounterTypes : JsonSerializerContext;

    internal sealed class Counter() : RaftStateMachine<int, long, int, long>(new JsonRaftCodec(CounterTypes.Default))
    {
        private long _value;

        protected override long Apply(CommandContext context, int command) => _value += command;

        protected override long Query(int query) => _value;

        protected override long Unreadable => _value;

        public override void TakeSnapshot(IBufferWriter<byte> snapshot) => Codec.Write(snapshot, _value);

        public override void Restore(ReadOnlySequence<byte> snapshot) => _value = Codec.Read<long>(snapshot);
    }

    internal sealed class MessagePackCodec : IRaftCodec
    {
        public void Write<T>(IBufferWriter<byte> bytes, T value) => MessagePackSerializer.Serialize(bytes, value);

        public T Read<T>(ReadOnlySequence<byte> bytes)
        {
            try { return MessagePackSerializer.Deserialize<T>(bytes); }
            catch (MessagePackSerializationException e) { throw new FormatException(e.Message, e); }
        }
    }
}
