using System.Buffers;
using System.Text.Json.Serialization;
using Raft.Actors.StateMachines;

namespace RaftApp;

/// <summary>A command. It stays in the log, so later versions must still read it, with the same meaning.</summary>
public sealed record ChangeStock(string Item, int By);

public sealed record ChangeResult(bool Accepted, long Count);

public sealed record GetCount(string Item);

/// <summary>The replicated state. Every node applies the same commands in the same order, and must reach the same state.</summary>
public sealed class Stock() : RaftStateMachine<ChangeStock, ChangeResult, GetCount, long>(new JsonRaftCodec(StockJson.Default))
{
    private SortedDictionary<string, long> _counts = new(StringComparer.Ordinal);

    public IReadOnlyDictionary<string, long> Counts => _counts;

    protected override ChangeResult Unreadable => new(Accepted: false, 0);

    // An exception here would stop every node, so a refusal is a result.
    protected override ChangeResult Apply(CommandContext context, ChangeStock command)
    {
        var count = _counts.GetValueOrDefault(command.Item);
        if (count + command.By < 0) return new(Accepted: false, count);
        _counts[command.Item] = count + command.By;
        return new(Accepted: true, count + command.By);
    }

    protected override long Query(GetCount query) => _counts.GetValueOrDefault(query.Item);

    public override void TakeSnapshot(IBufferWriter<byte> snapshot) => Codec.Write(snapshot, Counts);

    public override void Restore(ReadOnlySequence<byte> snapshot) =>
        _counts = new(Codec.Read<Dictionary<string, long>>(snapshot), StringComparer.Ordinal);
}

[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ChangeStock))]
[JsonSerializable(typeof(ChangeResult))]
[JsonSerializable(typeof(GetCount))]
[JsonSerializable(typeof(Dictionary<string, long>))]
[JsonSerializable(typeof(IReadOnlyDictionary<string, long>))]
public sealed partial class StockJson : JsonSerializerContext;
