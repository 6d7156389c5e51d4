using System.Buffers;
using System.Buffers.Binary;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Tables;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.StateMachines;
using Xunit;
using static Raft.Actors.Tests.Sessions.TableRun;

namespace Raft.Actors.Tests.Sessions;

/// <summary>Idempotency keys after the log has given them a lifetime.</summary>
public sealed class KeyLifetimeTests
{
    private const int Day = 86_400;

    private readonly TableRun _run = new();

    [Fact]
    public void A_key_and_its_result_last_for_the_lifetime_whatever_the_limits_of_sessions_are()
    {
        _run.KeepKeys(Day);
        _run.Open(timeoutSeconds: 10, maxSessions: 1, maxBytes: 1);
        _run.SendKeyed("payment");
        for (var other = 0; other < 17_000; other++) Assert.IsType<CommandApplied>(_run.SendKeyed($"other {other}"));
        _run.Open(timeoutSeconds: 10, maxSessions: 1, maxBytes: 1);

        _run.Pass(Day - 1);
        IsApplied(_run.SendKeyed("payment"), index: 3);
        _run.Pass(1);
        IsApplied(_run.SendKeyed("payment"), index: _run.Log.Count);
    }

    [Fact]
    public void A_new_lifetime_holds_for_the_keys_that_are_there()
    {
        _run.Open(timeoutSeconds: 10);
        _run.SendKeyed("a");
        _run.KeepKeys(Day);
        _run.Pass(100);
        IsApplied(_run.SendKeyed("a"), index: 2);

        _run.KeepKeys(50);
        _run.NoOp();

        Assert.Equal(new KeyUse(Count: 0, TimeSpan.FromSeconds(50), Bytes: 0, ExpireIn: null), _run.Table.KeyUse);
    }

    [Fact]
    public void An_entry_removes_only_some_of_many_expired_keys()
    {
        _run.KeepKeys(10);
        for (var key = 0; key < 2000; key++) _run.SendKeyed($"{key}");
        _run.Pass(10);

        _run.Send("x");
        Assert.Equal((2000 - KeyTable.RemovedByEntry, TimeSpan.Zero), (_run.Keys, _run.Table.KeyUse.ExpireIn));
        _run.NoOp();
        Assert.Equal(2000 - KeyTable.RemovedByEntry - KeyTable.RemovedByNoOp, _run.Keys);
    }

    [Fact]
    public void A_brief_key_lasts_for_its_own_seconds_also_behind_one_that_lasts_longer()
    {
        _run.KeepKeys(30);
        _run.SendKeyed("a;raft-ttl=70");
        _run.SendKeyed("b;raft-ttl=5");
        _run.Pass(4);
        IsApplied(_run.SendKeyed("b;raft-ttl=5"), index: 3);
        Assert.Equal(TimeSpan.FromSeconds(1), _run.Table.KeyUse.ExpireIn);

        _run.Pass(65);
        IsApplied(_run.SendKeyed("a;raft-ttl=70"), index: 2);
        Assert.Equal(1, _run.Keys);
    }

    [Theory]
    [InlineData("k;raft-ttl=1", 1)]
    [InlineData(";raft-ttl=5;raft-ttl=86400", Day)]
    [InlineData("k;raft-ttl=86401", null)]
    [InlineData("k;raft-ttl=0", null)]
    [InlineData("k;raft-ttl=+5", null)]
    [InlineData("k;raft-ttl=5 ", null)]
    [InlineData("k;raft-ttl=", null)]
    [InlineData("k;ttl=5", null)]
    public void Only_the_reserved_ending_makes_a_key_brief(string key, int? seconds) =>
        Assert.Equal(seconds, new IdempotencyKey(key).OwnLifetime?.TotalSeconds);

    /// <summary>A replica of release 0.5 does not know the ending.</summary>
    [Fact]
    public void Without_a_lifetime_no_key_is_brief_or_counts_towards_the_quota()
    {
        _run.Open(timeoutSeconds: 100);
        _run.SendKeyed("a;raft-ttl=1");
        _run.Pass(99);

        IsApplied(_run.SendKeyed("a;raft-ttl=1"), index: 2);
        Assert.Equal(new KeyUse(Count: 1, Lifetime: null, Bytes: 0, ExpireIn: null), _run.Table.KeyUse);
    }

    [Theory]
    [InlineData("ann", "bob")]
    [InlineData("ann", null)]
    [InlineData(null, "bob")]
    public void Only_its_first_caller_gets_the_answer_to_a_key(string? first, string? second)
    {
        _run.KeepKeys(Day);
        _run.SendKeyed("k", owner: first);

        Assert.Equal(RefusalCodes.KeyIsUsed, Assert.IsType<RequestRefused>(_run.SendKeyed("k", owner: second)).Code);
        IsApplied(_run.SendKeyed("k", owner: first), index: 2);
        Assert.Single(_run.Applied);
    }

    [Fact]
    public void During_an_upgrade_a_key_that_came_without_its_caller_is_answered_and_afterwards_refused()
    {
        _run.SendKeyed("k");
        IsApplied(_run.SendKeyed("k", owner: "ann"), index: 1);

        _run.KeepKeys(Day);

        Assert.IsType<RequestRefused>(_run.SendKeyed("k", owner: "ann"));
    }

    [Theory]
    [InlineData("k", 5000, true)]
    [InlineData("k", Day, false)]
    [InlineData("k;raft-ttl=9000", 5000, true)]
    public void A_group_that_has_given_actors_away_says_that_it_keeps_their_keys(string key, int seconds, bool keeps)
    {
        _run.KeepKeys(Day);
        _run.SendKeyed(key);

        Assert.Equal(keeps, _run.Table.KeepsKeysFrom(TimeSpan.Zero, now: TimeSpan.FromSeconds(seconds)));
    }

    [Fact]
    public void A_snapshot_keeps_the_lifetime_and_both_kinds_of_keys()
    {
        _run.SendKeyed("early;raft-ttl=1");
        _run.KeepKeys(Day);
        _run.SendKeyed("a", owner: "ann");
        _run.SendKeyed("b;raft-ttl=5");
        var (restored, snapshot) = (new TableRun(), WholeSnapshot.Of(_run.Table, new TextMachine()));
        var bytes = new ReadOnlySequence<byte>(snapshot);

        WholeSnapshot.ReadSessions(restored.Table, ref bytes);

        Assert.Equal(_run.Table.KeyUse, restored.Table.KeyUse);
        Assert.Equal(snapshot.ToArray(), WholeSnapshot.Of(restored.Table, new TextMachine()).ToArray());
        restored.Pass(5);
        IsApplied(restored.SendKeyed("a", owner: "ann"), index: 3);
        Assert.Equal(2, restored.Keys);
    }

    /// <summary>It would go on with its own rules. It refuses a negative retention.</summary>
    [Fact]
    public void An_earlier_release_refuses_that_snapshot()
    {
        _run.KeepKeys(Day);

        Assert.Equal(-Day * 1000L, BinaryPrimitives.ReadInt64LittleEndian(_run.Table.Head().Limits.Encode().Span[16..]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_start_continues_with_the_rows_of_a_store_also_if_that_lacks_their_sizes(bool hasSizes)
    {
        var (tables, store, record) = (new StateTables(), new FakeStore(), new StoreCommit());
        var before = new TableRun(tables);
        before.KeepKeys(Day);
        for (var key = 0; key < 100; key++) before.SendKeyed(key % 2 == 0 ? $"{key}" : $"{key};raft-ttl=5");
        before.Table.Summarize(new Totals(record.OwnTotals));
        store.Commit(tables.Freeze().Changes);
        foreach (var name in hasSizes ? [] : new[] { "bytes 193", "result bytes 193" })
            Assert.True(record.OwnTotals.Remove(name));

        var after = new TableRun(tables = new StateTables());
        after.Table.Restore(before.Table.Head(), isFirst: true);
        tables.Attach(store);
        after.Table.Resume(new Totals(record.OwnTotals));

        Assert.Equal((before.Table.KeyUse, 0), (after.Table.KeyUse, after.ResultBytes));
        IsApplied(after.SendKeyed("98"), index: 100);
        after.Pass(Day);
        after.NoOp();
        store.Commit(tables.Freeze().Changes);
        Assert.Equal(0, after.Table.KeyUse.Bytes);
        Assert.Empty(store.Scan(new([OwnTables.Sessions], [byte.MaxValue])).Rows);
    }

    [Fact]
    public void A_result_counts_at_once_towards_the_memory_at_which_a_store_commits()
    {
        var tables = new StateTables();
        var run = new TableRun(tables);
        run.KeepKeys(Day);

        run.SendKeyed("k", command: new string('x', 100_000));

        Assert.All([tables.BufferedBytes, run.Table.KeyUse.Bytes], bytes => Assert.InRange(bytes, 100_000, 101_000));
    }
}
