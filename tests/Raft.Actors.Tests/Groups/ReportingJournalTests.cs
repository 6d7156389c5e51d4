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
    [Fact]
    public async Task Each_group_hears_of_its_own_loss_and_of_the_disk_that_all_share()
    {
        var journal = new Journal();
        var config = ConfigurationFactory.ParseString("""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp.maximum-frame-size = 1MiB
            raft { node-id = n1, members = ["n1=127.0.0.1:4053"], allow-in-memory-journal = on, transfer-at-shutdown = off }
            """).WithFallback(RaftConfig.Reference);
        var system = ActorSystem.Create("raft", BootstrapSetup.Create().WithConfig(config).And(new JournalSetup(_ => journal)));
        RaftSettings Start(string group) => RaftGroup.Start(
            system, new RaftSettings(RaftConfig.ForGroup(config, new GroupId(group))), () => new KeyValueStore()).Settings;

        RaftSettings[] groups = [Start("old"), Start("new")];
        journal.WhyReadOnly = "its disk is full";
        await system.Terminate();

        Assert.Equal(["its end is missing", null], groups.Select(group => group.JournalLoss));
        Assert.All(groups, group => Assert.Equal(("its disk is full", true), (group.WhyReadOnly(), group.IsOnReserve())));
    }

    private sealed class Journal : IReportingJournal
    {
        public string? WhyReadOnly { get; set; }

        public bool IsOnReserve => WhyReadOnly is not null;

        public string? Damage => null;

        public string? Failure => null;

        public IDiskProbe Disk => null!;

        public string? Join(string persistenceId) => persistenceId == "raft-old-n1" ? "its end is missing" : null;
    }
}
