using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.StateMachines;

namespace Raft.Simulation.Tests.Scenarios;

[JsonDerivedType(typeof(Book), "book")]
internal abstract record SeatCommand;

internal sealed record Book(string Seat) : SeatCommand;

/// <summary>A typed state machine, as a user writes it. A query is a seat, and its answer the number of its booking.</summary>
internal sealed class Bookings()
    : RaftStateMachine<SeatCommand, bool, string, long>(new JsonRaftCodec(JsonSerializerOptions.Default))
{
    private List<string> _seats = [];

    protected override bool Unreadable => false;

    public override void TakeSnapshot(IBufferWriter<byte> snapshot) => Codec.Write(snapshot, _seats);

    public override void Restore(ReadOnlySequence<byte> snapshot) => _seats = Codec.Read<List<string>>(snapshot);

    protected override bool Apply(CommandContext context, SeatCommand command)
    {
        if (command is not Book book || _seats.Contains(book.Seat)) return false;
        _seats.Add(book.Seat);
        return true;
    }

    protected override long Query(string seat) => _seats.IndexOf(seat) + 1;
}
