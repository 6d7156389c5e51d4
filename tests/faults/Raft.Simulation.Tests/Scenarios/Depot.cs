using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.StateMachines;

namespace Raft.Simulation.Tests.Scenarios;

[JsonDerivedType(typeof(Accepted), "accepted")]
[JsonDerivedType(typeof(Declined), "declined")]
internal abstract record DepotResult;

internal sealed record Accepted(decimal Level, string Clerk = "Zoë") : DepotResult;

internal sealed record Declined(decimal Level, string Clerk = "Zoë") : DepotResult;

/// <summary>A command changes the level, which can't fall below 0. Only the query 0 has an answer.</summary>
/// <param name="broken">The name of the method that throws.</param>
internal sealed class Depot(string broken = "")
    : RaftStateMachine<decimal, DepotResult, int, decimal?>(new JsonRaftCodec(JsonSerializerOptions.Default))
{
    private decimal _level;

    protected override DepotResult Unreadable => new Declined(_level);

    public override void TakeSnapshot(IBufferWriter<byte> snapshot) => Codec.Write(snapshot, In(nameof(TakeSnapshot), _level));

    public override void Restore(ReadOnlySequence<byte> snapshot) => _level = In(nameof(Restore), Codec.Read<decimal>(snapshot));

    protected override DepotResult Apply(CommandContext context, decimal command) =>
        _level + In(nameof(Apply), command) < 0 ? new Declined(_level) : new Accepted(_level += command);

    protected override decimal? Query(int query) => In(nameof(Query), query) == 0 ? _level : null;

    private T In<T>(string method, T value) => method == broken ? throw new NotSupportedException(method) : value;
}
