using System.Diagnostics.Metrics;
using Raft.Actors.Doctor;
using Raft.Actors.Groups;
using Raft.Host.Commands.Testing;
using Raft.Host.Hosting;
using Raft.Host.Tests.Doctor;
using Xunit;

namespace Raft.Host.Tests.Security;

/// <summary>What operators are told when their CA ends before the certificates that it has issued.</summary>
public sealed class ExpiryTests
{
    [Fact]
    public async Task The_doctor_and_a_metric_tell_of_the_earliest_end_in_the_chain()
    {
        using var data = new TempFolder(isInMemory: true);
        new OperatorAuthority(rootDays: 10).Write(data.File("certs"), "n1");
        var options = BenchNode.Options(data.File("nodes"), 1) with { Security = new() { Folder = data.File("certs") } };
        await using var cluster = await LocalCluster.StartAsync([options]);
        var group = cluster.Nodes[0].Group;

        var facts = await Eventually.GetAsync(
            () => Diagnosis.GatherAsync(group, CancellationToken.None), facts => facts.Diagnostics.Count > 0);

        var finding = Assert.Single(TlsRule.Check(facts));
        Assert.Equal(Severity.Warning, finding.Severity);
        Assert.Contains("The CA CN=Root of n1 expires in 9 days", $"{finding}", StringComparison.Ordinal);
        Assert.Equal(9, TimeSpan.FromSeconds(Gauge(group.Scope!, "raft.transport.certificate_remaining")).Days);
    }

    [Theory]
    [InlineData("raft", "Run raft cert node n1,")]
    [InlineData("shop", "Run RAFT_CLUSTER=shop raft cert node n1,")]
    public void The_command_that_renews_a_certificate_issues_it_for_this_cluster(string cluster, string advice)
    {
        var expiring = Facts.Healthy.Diagnostics[0] with { Transport = new(TimeSpan.SecondsPerDay, IsExposed: false, 0, 0) };

        var finding = Assert.Single(TlsRule.Check(Facts.Healthy with { SystemName = cluster, Diagnostics = [expiring] }));

        Assert.StartsWith(advice, finding.Advice, StringComparison.Ordinal);
    }

    private static long Gauge(object scope, string name)
    {
        long? value = null;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == name && scope.Equals(instrument.Meter.Scope)) self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, measured, _, _) => value = measured);
        listener.Start();
        listener.RecordObservableInstruments();
        return Assert.NotNull(value);
    }
}
