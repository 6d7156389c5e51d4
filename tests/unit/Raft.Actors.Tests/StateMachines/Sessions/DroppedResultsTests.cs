using System.Buffers;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Sessions;

/// <summary>Stored results have a limit in bytes. Beyond it they are dropped, but not that their commands were applied.</summary>
public sealed class DroppedResultsTests
{
    /// <summary>A result is <c>index:x</c>: 3 bytes up to index 9.</summary>
    private readonly TableRun _run = new();

    [Fact]
    public void The_oldest_results_of_a_session_are_dropped_down_to_half_of_the_limit_and_no_command_is_applied_again()
    {
        var session = _run.Open(maxBytes: 12);
        for (var i = 1; i <= 5; i++) TableRun.IsApplied(_run.Send(session, i), index: i + 1);
        Assert.Equal(6, _run.ResultBytes);

        for (var i = 1; i <= 3; i++) IsLost(_run.Send(session, i), index: i + 1);
        TableRun.IsApplied(_run.Send(session, 4), index: 5);
        TableRun.IsApplied(_run.Send(session, 5), index: 6);
        Assert.Equal(5, _run.Applied.Count);
    }

    [Fact]
    public void The_session_that_was_not_used_for_the_longest_time_goes_first_and_keys_go_after_sessions()
    {
        var (first, second) = (_run.Open(maxBytes: 9), _run.Open(maxBytes: 9));
        _run.Send(second, 1);
        _run.SendKeyed("key");
        _run.Send(first, 1);
        _run.Send(second, 2);

        IsLost(_run.Send(first, 1), index: 5);
        IsLost(_run.Send(second, 1), index: 3);
        IsLost(_run.Send(second, 2), index: 6);
        TableRun.IsApplied(_run.SendKeyed("key"), index: 4);
    }

    [Fact]
    public void The_result_of_a_key_is_dropped_too_and_the_key_still_belongs_to_its_command()
    {
        _run.Open(maxBytes: 3);
        TableRun.IsApplied(_run.SendKeyed("one"), index: 2);
        TableRun.IsApplied(_run.SendKeyed("two"), index: 3);

        IsLost(_run.SendKeyed("one"), index: 2);
        Assert.IsType<RequestRefused>(_run.SendKeyed("one", "another command"));
        Assert.Equal(2, _run.Applied.Count);
    }

    [Fact]
    public void What_is_acknowledged_or_forgotten_makes_room()
    {
        var session = _run.Open(maxBytes: 6, timeoutSeconds: 5);
        _run.Send(session, 1);
        _run.Send(session, 2);
        _run.Send(session, 3, acknowledged: 2);
        Assert.Equal(3, _run.ResultBytes);
        TableRun.IsApplied(_run.Send(session, 3, acknowledged: 2), index: 4);

        _run.Pass(seconds: 5);
        _run.NoOp();
        Assert.Equal((0, 0L), (_run.Sessions, _run.ResultBytes));
    }

    [Fact]
    public void A_snapshot_remembers_what_was_dropped()
    {
        var machine = new TextMachine();
        var table = new SessionTable(machine.Apply);
        table.Apply(Opens(1));
        table.Apply(Command(2, sequence: 1));
        table.Apply(Command(3, sequence: 2));
        var restored = new SessionTable(machine.Apply);
        var bytes = new ReadOnlySequence<byte>(WholeSnapshot.Of(table, machine));

        WholeSnapshot.ReadSessions(restored, ref bytes);

        Assert.Equal(table.ResultBytes, restored.ResultBytes);
        IsLost(restored.Apply(Command(4, sequence: 1)), index: 2);
        Assert.Equal(2, machine.Applied.Count);
    }

    [Fact]
    public void A_limit_is_read_as_it_was_written_and_there_is_none_in_what_earlier_versions_wrote()
    {
        var limits = new SessionLimits(TimeSpan.FromMilliseconds(1234), 5, 6) { MaxResultBytes = 789 };
        Assert.Equal(limits, SessionLimits.Decode(limits.Encode()));
        Assert.Equal(
            "d204000000000000050000000600000000000000000000001503000000000000", Convert.ToHexStringLower(limits.Encode().Span));
        Assert.Equal(long.MaxValue, SessionLimits.Decode(limits.Encode()[..24])!.MaxResultBytes);
    }

    private static void IsLost(ClientReply? reply, long index)
    {
        var unknown = Assert.IsType<OutcomeUnknown>(reply);
        Assert.True(unknown.IsFinal);
        Assert.Contains($"applied at index {index},", unknown.Reason, StringComparison.Ordinal);
    }

    private static LogEntry Opens(long index) => new(
        new LogIndex(index),
        new Term(1),
        EntryKind.OpenSession,
        new SessionLimits(TimeSpan.FromSeconds(10), MaxSessions: 2, MaxReplies: 100) { MaxResultBytes = 5 }.Encode());

    private static LogEntry Command(long index, long sequence) =>
        new(new LogIndex(index), new Term(1), EntryKind.Command, TextMachine.Bytes("x"))
        {
            Origin = new SessionCommand(new SessionId(1), sequence, Acknowledged: 0),
        };
}
