using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Access;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Xunit;

namespace Raft.Host.Tests.Security;

public sealed class AccessStateTests
{
    [Fact]
    public void Writes_push_out_the_oldest_writes_and_no_record_of_an_administrator()
    {
        var state = new AccessState();
        for (var index = 1; index <= AccessState.MaxRecords + 2; index++) state.Record(new() { IsWrite = index > 1 }, index);

        Assert.Equal([4, 3, 1], state.Read(new AuditRange { Before = 5, Limit = 10 }).Records.Select(record => record.Index));
    }

    [Fact]
    public void The_number_of_tokens_has_a_limit()
    {
        var state = new AccessState();
        for (var i = 0; i < AccessState.MaxTokens; i++) Assert.Equal(WriteOutcome.Done, state.Create(new() { Name = $"{i}" }));

        Assert.Equal(WriteOutcome.Invalid, state.Create(new() { Name = "more" }));
    }
}
