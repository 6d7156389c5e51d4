using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Xunit;

namespace Raft.Actors.Tests.Groups;

public sealed class ReportingJournalTests
{
    private static readonly Config Settings = ConfigurationFactory.ParseString("""
        akka { loglevel = OFF, stdout-loglevel = OFF }
        akka.remote.dot-netty.tcp.maximum-frame-size = 1MiB
        raft { node-id = n1, members = ["n1=127.0.0.1:4053"], allow-in-memory-journal = on, transfer-at-shutdown = off }
        """).WithFallback(RaftConfig.Reference);

    [Fact]
    public async Task Each_group_hears_of_its_own_loss_and_of_the_disk_that_all_share()
    {
        var journal = new Journal();
        var system = Create(journal);

        RaftSettings[] groups = [Start(system, "old"), Start(system, "new")];
        journal.WhyReadOnly = "its disk is full";
        await system.Terminate();

        Assert.Equal(["its end is missing", null], groups.Select(group => group.JournalLoss));
        Assert.All(groups, group => Assert.Equal(
            ("its disk is full", true), (group.WhyReadOnly(), group.Attached.IsOnReserve())));
    }

    [Fact]
    public async Task A_group_starts_without_a_recovery_that_its_journal_may_have_lost()
    {
        var system = Create(new Journal());
        static ClusterRecovery As(string cluster) => new(new(cluster), []) { Node = new("n1"), Former = [new("former")] };

        RaftSettings[] groups = [Start(system, "old", As("lost")), Start(system, "new", As("fresh"))];
        await system.Terminate();

        Assert.Equal([null, "fresh"], groups.Select(group => group.Recovery?.Cluster.Value));
    }

    private static ActorSystem Create(Journal journal) =>
        ActorSystem.Create("raft", BootstrapSetup.Create().WithConfig(Settings).And(new JournalSetup(_ => journal)));

    private static RaftSettings Start(ActorSystem system, string group, ClusterRecovery? recovery = null) => RaftGroup.Start(
        system,
        new RaftSettings(RaftConfig.ForGroup(Settings, new GroupId(group))) { Recovery = recovery },
        () => new KeyValueStore()).Settings;

    private sealed class Journal : IReportingJournal
    {
        public string? WhyReadOnly { get; set; }

        public bool IsOnReserve => WhyReadOnly is not null;

        public string? Damage => null;

        public string? Failure => null;

        public IEnumerable<string> Names => [];

        public IDiskProbe Disk => null!;

        public string? Join(string persistenceId) => persistenceId == "raft-old-n1" ? "its end is missing" : null;

        public bool TryBeginRecovery(ClusterId cluster) => cluster.Value != "lost";
    }
}
