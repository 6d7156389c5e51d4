using System.Buffers;
using System.Buffers.Binary;
using Raft.Actors.StateMachines;

namespace Raft.Docs.Tests.Samples.DocComments;

/// <summary>A state machine that works with bytes.</summary>
internal static class ByteMachineExample
{
    internal sealed class Counter : IStateMachine
    {
        private long _value;

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
        {
            _value += BinaryPrimitives.ReadInt64LittleEndian(command.Span);
            return Query(default);
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => BitConverter.GetBytes(_value);

        public void TakeSnapshot(IBufferWriter<byte> snapshot) => snapshot.Write(BitConverter.GetBytes(_value));

        public void Restore(ReadOnlySequence<byte> snapshot) => _value = BitConverter.ToInt64(snapshot.ToArray());
    }
}
