using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Xunit;
using ReplicaReport = Raft.Actors.Planning.ReplicaReport;

namespace Raft.Actors.Tests.Planning;

public sealed class ProcessReportTests
{
    private static readonly NodeId Node = new("service-0");

    [Theory]
    [InlineData(3)]
    [InlineData(10_000)]
    public void The_report_of_a_process_that_leads_all_groups_fits_into_half_a_frame(int groups)
    {
        var bytes = ReportOf(groups).ToBytes();

        Assert.InRange(bytes.Length, 1, 512 << 10);
        Assert.Equal(
            ReportOf(groups).Replicas.Select(replica => (replica.Group, replica.Leads!.Cluster)),
            ProcessReport.Read(bytes, Node)!.Replicas.Select(replica => (replica.Group, replica.Leads!.Cluster)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(5_000)]
    public void A_part_of_a_report_is_not_a_report(int length) =>
        Assert.Null(ProcessReport.Read(ReportOf(1_000).ToBytes()[..length], Node));

    private static ProcessReport ReportOf(int groups)
    {
        var random = new Random(1);
        string[] voters = ["service-0", "service-1", "service-2"];
        return new ProcessReport(
            Node.Value,
            new ProcessFacts("zone", "machine", ["tenant"]),
            [
                .. Enumerable.Range(0, groups).Select(group => new ReplicaReport($"tenant-{group}.{group + 7}")
                {
                    Bytes = random.Next(),
                    Leads = new LeaderReport(random.Next(20), random.GetHexString(16), voters, []),
                }),
            ]);
    }
}
