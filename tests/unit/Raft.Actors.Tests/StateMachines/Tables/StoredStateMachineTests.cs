using System.Buffers;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Xunit;

namespace Raft.Actors.Tests.Tables;

/// <summary>The table that a user's state machine gets.</summary>
public sealed class StoredStateMachineTests
{
    private readonly Machine _machine = new();

    private StateTable Table => _machine.Rows;

    [Theory]
    [InlineData("", null, false, "a a/1 a/2 a/3 b")]
    [InlineData("a/", null, false, "a/1 a/2 a/3")]
    [InlineData("a/", "a/1", false, "a/2 a/3")]
    [InlineData("a/", null, true, "a/3 a/2 a/1")]
    [InlineData("a/", "a/3", true, "a/2 a/1")]
    [InlineData("a/", "z", false, "")]
    [InlineData("a/", "z", true, "a/3 a/2 a/1")]
    public void A_scan_has_the_keys_with_a_prefix_in_order(string prefix, string? after, bool descending, string expected)
    {
        foreach (var key in "b a/2 a a/3 a/1".Split(' ')) Table.Set(key, [1]);

        Assert.Equal(expected, string.Join(' ', Table.Scan(prefix, after, descending).Select(row => row.Key)));
    }

    [Fact]
    public void Rows_can_be_removed_while_they_are_scanned()
    {
        for (var i = 0; i < 500; i++) Table.Set($"{i}", [1, 2]);

        Assert.Equal(500, Table.Scan().Count(row => Table.Remove(row.Key)));

        Assert.Equal((0, 0), (Table.Count, _machine.StateBytes));
    }

    [Fact]
    public void A_snapshot_restores_the_rows_and_their_size_in_place_of_others()
    {
        Table.Set("a", [1]);
        Table.Set("a", [2, 3]);
        Table.Set("", []);
        var (snapshot, other) = (new ArrayBufferWriter<byte>(), new Machine());
        ((IStateMachine)_machine).TakeSnapshot(snapshot);
        other.Rows.Set("b", [4]);

        var bytes = new ReadOnlySequence<byte>(snapshot.WrittenMemory);
        other.RestoreNext(ref bytes, isFirst: true, isLast: true);

        Assert.Equal(["=", "a=0203"], other.Rows.Scan().Select(row => $"{row.Key}={Convert.ToHexString(row.Value.Span)}"));
        Assert.Equal((2, _machine.StateBytes), (other.Rows.Count, other.StateBytes));
    }

    [Fact]
    public void A_key_that_a_snapshot_could_not_keep_is_refused()
    {
        Assert.Throws<ArgumentException>(() => Table.Set("half \ud83d", []));
        Assert.Throws<ArgumentException>(() => Table.Set(new string('k', StateTable.MaxKeyLength + 1), []));

        Assert.Empty(Table.Scan());
    }

    [Fact]
    public void A_query_that_changes_the_table_is_refused_and_the_next_command_is_not()
    {
        Assert.Throws<InvalidOperationException>(() => ((IStateMachine)_machine).Query(default));
        Assert.Null(Table.Find("changed"));

        _machine.Apply(new CommandContext(new LogIndex(1)), default);

        Assert.NotNull(Table.Find("changed"));
    }

    private sealed class Machine : StoredStateMachine
    {
        public StateTable Rows => Table;

        public override ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => Query(command);

        public override ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
        {
            Table.Set("changed", query.Span);
            return default;
        }
    }
}
