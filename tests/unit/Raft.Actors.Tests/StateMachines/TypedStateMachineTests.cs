using System.Buffers;
using System.Text.Json.Serialization;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.StateMachines;

public sealed partial class TypedStateMachineTests
{
    private static readonly JsonRaftCodec Json = new(CounterTypes.Default);

    private readonly IStateMachine _counter = new Counter();
    private long _index;

    [Fact]
    public void Commands_and_queries_are_typed_and_bytes_are_those_of_the_codec()
    {
        Assert.Equal("{\"value\":5,\"at\":1}", Do("{\"by\":5}"));
        Assert.Equal("{\"value\":7,\"at\":2}", Do("{\"by\":2}"));

        Assert.Equal("7", TextMachine.Text(_counter.Query(TextMachine.Bytes("\"value\""))));
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{\"by\":")]
    [InlineData("{\"by\":\"much\"}")]
    public void A_command_that_can_not_be_read_gets_its_own_result_and_changes_nothing(string command)
    {
        Do("{\"by\":5}");

        Assert.Equal("{\"value\":-1,\"at\":0}", Do(command));
        Assert.Equal("5", TextMachine.Text(_counter.Query(TextMachine.Bytes("\"value\""))));
    }

    [Fact]
    public void A_snapshot_uses_the_codec()
    {
        Do("{\"by\":5}");
        var snapshot = new ArrayBufferWriter<byte>();
        _counter.TakeSnapshot(snapshot);

        IStateMachine restored = new Counter();
        restored.Restore(new ReadOnlySequence<byte>(snapshot.WrittenMemory));

        Assert.Equal("5", TextMachine.Text(restored.Query(TextMachine.Bytes("\"value\""))));
    }

    [Fact]
    public void A_type_that_the_context_lacks_is_named()
    {
        var problem = Assert.Throws<ArgumentException>(() => Json.Write(new ArrayBufferWriter<byte>(), 1.5m));

        Assert.Equal("Add [JsonSerializable(typeof(Decimal))] to CounterTypes.", problem.Message);
    }

    private string Do(string command) =>
        TextMachine.Text(_counter.Apply(new CommandContext(new LogIndex(++_index)), TextMachine.Bytes(command)));

    internal sealed record Add(int By);

    internal sealed record Sum(long Value, long At);

    private sealed class Counter() : RaftStateMachine<Add, Sum, string, long>(Json)
    {
        private long _value;

        protected override Sum Unreadable => new(-1, 0);

        protected override Sum Apply(CommandContext context, Add command) => new(_value += command.By, context.Index.Value);

        protected override long Query(string query) => _value;

        public override void TakeSnapshot(IBufferWriter<byte> snapshot) => Codec.Write(snapshot, _value);

        public override void Restore(ReadOnlySequence<byte> snapshot) => _value = Codec.Read<long>(snapshot);
    }

    [JsonSourceGenerationOptions(System.Text.Json.JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Add))]
    [JsonSerializable(typeof(Sum))]
    [JsonSerializable(typeof(string))]
    [JsonSerializable(typeof(long))]
    private sealed partial class CounterTypes : JsonSerializerContext;
}
