using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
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
    public void An_outcome_joins_its_request_on_any_page_and_changes_no_state()
    {
        var (state, request) = (new AccessState(), new AuditRecord { Id = 7, What = "POST /api/snapshot" });
        state.Record(request, index: 1);
        state.Record(new() { OutcomeOf = 7, Status = 503 }, index: 9);

        Assert.Equal(503, Assert.Single(state.Read(new AuditRange { Before = 5, Limit = 10 }).Records).Status);
        Assert.Equal(0, request.Status);
    }

    /// <summary>An <see cref="Int64Value"/> knows only the first field, which is the index.</summary>
    [Fact]
    public void A_member_that_does_not_know_the_fields_of_outcomes_stores_the_same_bytes()
    {
        var record = new AuditRecord { At = 5, What = "a", IsWrite = true, Id = 6, OutcomeOf = 7, Status = 401, Count = 8 };
        var former = Int64Value.Parser.ParseFrom(record.ToByteArray());

        new AccessState().Record(record, former.Value = 9);

        Assert.Equal(former.ToByteArray(), record.ToByteArray());
    }

    [Fact]
    public void The_number_of_tokens_has_a_limit()
    {
        var state = new AccessState();
        for (var i = 0; i < AccessState.MaxTokens; i++) Assert.Equal(WriteOutcome.Done, state.Create(new() { Name = $"{i}" }));

        Assert.Equal(WriteOutcome.Invalid, state.Create(new() { Name = "more" }));
    }
}
