using System.Buffers;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.StateMachines;

/// <summary>The capture of a state machine that can't write its state in parts.</summary>
public sealed class WholeStateTests
{
    [Fact]
    public void It_has_the_state_of_its_moment_although_commands_are_applied_before_and_between_its_parts()
    {
        var machine = new TextMachine();
        machine.Apply(new CommandContext(new LogIndex(1)), TextMachine.Bytes("apple"));
        using var capture = WholeState.CaptureOf(machine);
        var written = new ArrayBufferWriter<byte>();

        machine.Apply(new CommandContext(new LogIndex(2)), TextMachine.Bytes("pear"));
        for (var index = 3; capture.WriteNext(written, bytes: 3); index++)
            machine.Apply(new CommandContext(new LogIndex(index)), TextMachine.Bytes("plum"));

        Assert.Equal("1:apple", TextMachine.Text(written.WrittenMemory));
    }
}
