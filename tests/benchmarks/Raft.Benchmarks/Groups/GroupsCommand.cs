using System.CommandLine;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Shared;

namespace Raft.Benchmarks.Groups;

/// <summary><c>groups</c>: what many groups in a process cost.</summary>
internal static class GroupsCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var groups = NumbersOption.Create("--groups", "Numbers of groups that are compared with one", 10_000, 16, 256);
        var (clients, builds) = (ComparisonOptions.Clients(512), Build.Option());
        var idle = NumberOption.Create(
            "--idle", "The seconds for which idle groups are measured, before and after a process is killed.", 0, 0, 3600);
        var command = new Command(
            "groups",
            "Writes of 256 bytes to one group and to many, in turn. Each number of groups has three processes of a service, with "
            + "SQLite journals and TLS, and a third of the clients in each.")
        {
            groups, clients, idle, builds,
        };
        return ComparisonOptions.AddTo(
            command,
            (options, parsed, cancellationToken) =>
            {
                var time = TimeSpan.FromSeconds(parsed.GetValue(idle));
                var starts =
                    from build in parsed.GetValue(builds)!
                    from number in parsed.GetValue(groups)!.Prepend(1).Distinct()
                    select GroupsCluster.Of(number, build);
                return new ClusterComparison<GroupsCluster>(options, Load.Of(Load.Writes, parsed.GetValue(clients)!))
                {
                    AtTheEnd = time == TimeSpan.Zero
                        ? null
                        : (clusters, report, token) => GroupsCluster.MeasureIdleAsync(clusters, time, report, token),
                }.RunAsync([.. starts], cancellationToken);
            },
            coldRounds: 0,
            warmupSeconds: 40);
    }
}
