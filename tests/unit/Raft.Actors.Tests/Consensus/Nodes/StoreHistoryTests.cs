using Raft.Actors.Applying;
using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.Proto;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

/// <summary>Logs of one term, with an entry for each letter, and the commits of their stores.</summary>
public sealed class StoreHistoryTests
{
    private readonly StoreHistory _history = new();

    public static TheoryData<int> Indexes => [0, 1, 2, 3, 4, 5];

    [Theory, MemberData(nameof(Indexes))]
    public void A_log_has_its_own_commits_whatever_is_in_its_memory(int forgotten)
    {
        var log = Replayed("abcde", forgotten);

        Assert.All(["a", "ab", "abc", "abcd", "abcde"], commands => Assert.True(_history.IsInLog(CommitOf(commands), log)));
        Assert.False(_history.IsInLog(CommitOf("abcdef"), log));
    }

    [Theory, MemberData(nameof(Indexes))]
    public void A_copy_with_another_command_is_told_apart_although_all_its_log_times_are_the_same(int forgotten)
    {
        var log = Replayed("abcde", forgotten);

        Assert.All(["Xbc", "aXc", "abX"], commands => Assert.False(_history.IsInLog(CommitOf(commands), log)));
    }

    [Theory, MemberData(nameof(Indexes))]
    public void A_commit_of_an_earlier_release_is_judged_by_its_log_time(int forgotten)
    {
        var (log, own, copy) = (Replayed("abcde", forgotten), CommitOf("abc"), CommitOf("abc", delay: 1));
        own.EntryHashes.Clear();
        copy.EntryHashes.Clear();

        Assert.True(_history.IsInLog(own, log));
        Assert.False(_history.IsInLog(copy, log));
    }

    [Fact]
    public void A_commit_at_the_start_of_the_log_is_judged_by_its_log_time()
    {
        var log = LogOf("abcde");
        log.Compact(log.PointAt(new LogIndex(3)));

        Assert.True(_history.IsInLog(CommitOf("abc"), log));
        Assert.False(_history.IsInLog(CommitOf("abc", delay: 1), log));
    }

    [Fact]
    public void A_copy_stays_refused_after_the_start_and_the_own_store_can_come_back()
    {
        var log = Replayed("abcde", forgotten: 5);
        Assert.False(_history.IsInLog(CommitOf("abX"), log));

        _history.Release();

        Assert.False(_history.IsInLog(CommitOf("abX"), log));
        Assert.True(_history.IsInLog(CommitOf("abc"), log));
    }

    [Theory, MemberData(nameof(Indexes))]
    public void Entries_that_a_snapshot_has_replaced_during_the_replay_contradict_nothing(int start)
    {
        Replayed("XYZ", forgotten: 3);
        var log = LogOf("abcdef");
        log.Compact(log.PointAt(new LogIndex(start)));
        log.Forget(maxBytes: 0, log.LastIndex, _history.OnForgotten);

        Assert.True(_history.IsInLog(CommitOf("abcde"), log));
    }

    [Fact]
    public void A_commit_has_a_few_hashes_and_only_of_entries_in_memory()
    {
        var log = Replayed("abcdefghijklm", forgotten: 2);

        var counts = ((int[])[2, 3, 13, 14]).Select(index => StoreHistory.HashesUpTo(new LogIndex(index), log).Count);

        Assert.Equal([0, 1, StoreHistory.HashedEntries, 0], counts);
    }

    [Fact]
    public void The_stored_hashes_never_change() =>
        Assert.Equal([11024971560246387488, 16629034431890738719], CommitOf("ab").EntryHashes);

    private static RaftLog LogOf(string commands, int delay = 0)
    {
        LogEntry EntryOf(char command, int before) =>
            new(new LogIndex(before + 1), new Term(1), EntryKind.Command, new[] { (byte)command })
            {
                Time = TimeSpan.FromMilliseconds(before + delay),
            };
        var log = new RaftLog();
        log.Append([.. commands.Select(EntryOf)]);
        return log;
    }

    private static StoreCommit CommitOf(string commands, int delay = 0)
    {
        var log = LogOf(commands, delay);
        return new StoreCommit
        {
            Index = log.LastIndex.Value,
            Term = log.LastTerm.Value,
            Time = log.LastTime.Ticks,
            EntryHashes = { StoreHistory.HashesUpTo(log.LastIndex, log) },
        };
    }

    private RaftLog Replayed(string commands, int forgotten)
    {
        var log = LogOf(commands);
        log.Forget(maxBytes: 0, new LogIndex(forgotten), _history.OnForgotten);
        return log;
    }
}
