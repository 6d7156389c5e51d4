using System.Buffers;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.GroupStates;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Xunit;

namespace Raft.Actors.Tests.Hosting;

/// <summary>n1 is to continue a service whose catalogue has the groups a and b.</summary>
public sealed class RecoveryCoverageTests
{
    private static readonly NodeId N1 = new("n1");
    private static readonly ClusterFormed Formed = new(new ClusterId("old"), RecoveryCoverage.System, N1, [N1]);
    private static readonly RaftEvent[] Replica = [Formed, Appended(1, new CatalogCommand())];

    private readonly Dictionary<string, RaftEvent[]> _journals =
        new() { ["system"] = Catalog(voterOfB: "n1"), ["a.1"] = Replica };

    [Fact]
    public async Task A_group_without_a_replica_is_named_unless_the_operator_gives_it_up()
    {
        Assert.Matches(@"replica of b\.2, which.*raft recover --node URL --lost", await WhyAsync());
        Assert.Null(await WhyAsync(new GroupId("b.2")));
    }

    [Fact]
    public async Task A_journal_counts_only_if_it_is_that_of_a_voter_and_has_entries()
    {
        _journals["b.2"] = [Formed];
        Assert.NotNull(await WhyAsync());
        _journals["b.2"] = Replica;
        Assert.Null(await WhyAsync());
        _journals["system"] = Catalog(voterOfB: "n2");
        Assert.NotNull(await WhyAsync());
    }

    [Fact]
    public async Task The_log_after_the_snapshot_of_the_catalogue_counts_unless_it_was_truncated()
    {
        _journals["system"] = [.. _journals["system"], Appended(10, new CatalogCommand { Drop = "b" })];
        Assert.Null(await WhyAsync());
        _journals["system"] = [.. _journals["system"], new LogTruncated(new LogIndex(10))];
        Assert.NotNull(await WhyAsync());
    }

    [Fact]
    public async Task A_node_without_the_catalogue_is_refused()
    {
        _journals.Remove("system");

        Assert.Contains("can't know which groups", await WhyAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_recovery_that_one_group_has_begun_goes_on()
    {
        _journals["a.1"] = [.. Replica, new ClusterRecovered(RecoveryIds.Of(new ClusterId("new"), 7))];

        Assert.Null(await WhyAsync());
    }

    private Task<string?> WhyAsync(params GroupId[] abandoned) => new RecoveryCoverage(N1, [RecoveryCoverage.System], ReadAsync)
        .WhyIncompleteAsync(new ClusterRecovery(new ClusterId("new"), []) { Abandoned = abandoned });

    private Task<StoredReplica> ReadAsync(GroupId group)
    {
        var (replica, number) = (new StoredReplica(group == RecoveryCoverage.System), 0);
        foreach (var e in _journals.GetValueOrDefault(group.Value, [])) replica.Add(e, ++number);
        replica.End(number);
        return Task.FromResult(replica);
    }

    private static EntriesAppended Appended(long index, CatalogCommand command) =>
        new([new LogEntry(new LogIndex(index), new Term(1), EntryKind.Command, CatalogCodec.Json.Write(command))]);

    private static RaftEvent[] Catalog(string voterOfB)
    {
        static CatalogEntry Group(string name, long created, string voter) =>
            new(name, "store", created, [], [voter, CatalogEntry.FormedMark]) { Placement = new([voter]) };
        var (bytes, last) = (new ArrayBufferWriter<byte>(), LogPoint.Zero with { Index = new(9), Term = new(1) });
        SnapshotRecords.Write(bytes, SnapshotFormat.RecordOf(new SessionTable(_ => default).Head()));
        CatalogCodec.Json.Write(bytes, new CatalogPage([Group("a", 1, "n1"), Group("b", 2, voterOfB)]));
        return
        [
            new SnapshotPartSaved(last.Index, Offset: 0, bytes.WrittenMemory),
            new SnapshotSaved(Formed, Self: null, last.Term, VotedFor: null, last, bytes.WrittenCount, last, Entries: []),
        ];
    }
}
