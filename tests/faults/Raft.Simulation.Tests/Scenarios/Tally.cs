using System.Buffers;
using System.Globalization;
using System.Text;
using Raft.Actors.StateMachines;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>Counts commands, and returns the count. The command "quiet" returns nothing, and "boom" throws.</summary>
internal sealed class Tally : ICanonicalStateMachine
{
    /// <summary>A test changes it to make a replica diverge.</summary>
    public long Count { get; set; }

    /// <summary>Whether "boom" is a command like any other.</summary>
    public bool IsFixed { get; set; }

    /// <summary>What this build writes before each result.</summary>
    public string Format { get; set; } = "";

    private string Text => Count.ToString(CultureInfo.InvariantCulture);

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        if (command.Span.SequenceEqual("boom"u8) && !IsFixed) throw new InvalidOperationException("It went boom");
        Count++;
        return command.Span.SequenceEqual("quiet"u8) ? default : Encoding.UTF8.GetBytes(Format + Text);
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Encoding.UTF8.GetBytes(Text);

    public void TakeSnapshot(IBufferWriter<byte> snapshot) => snapshot.Write(Query(default).Span);

    public void Restore(ReadOnlySequence<byte> snapshot) =>
        Count = long.Parse(Encoding.UTF8.GetString(snapshot), CultureInfo.InvariantCulture);
}
