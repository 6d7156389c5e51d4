using System.Globalization;
using Raft.Faults.Cluster;
using Raft.Faults.Network;

namespace Raft.Faults.Leases;

/// <summary>Partitions of an Akka cluster whose singleton, shards and split-brain resolver use the Raft lease.</summary>
/// <param name="network">The network of the processes.</param>
/// <param name="http">Sends requests to the nodes of <c>raft</c>.</param>
/// <param name="folder">Folder of the journals and logs.</param>
internal sealed class LeaseFaults(FaultNetwork network, HttpClient http, string folder)
{
    private static readonly int[] RaftNodes = [0, 1, 2];

    private static readonly ServiceSettings Embedded = new() { Voters = [0, 1, 2] };

    private static readonly ServiceSettings OnRaft =
        new() { ConnectionString = $"Endpoints={string.Join(',', RaftNodes.Select(FaultCluster.UrlOf))}" };

    private static readonly Story[] Table =
    [
        new("split-without-lease", Embedded with { UsesLease = false }, service => SplitAsync(service, 0, [1, 2], [1, 2])),
        new("split", Embedded, service => SplitAsync(service, 0, [1, 2], [1, 2])),
        new("split-on-raft", OnRaft, service => SplitAsync(service, 3, [4, 5], [4, 5, .. RaftNodes])),
        new("downed-voters", Embedded with { HasResolver = true }, DownedVotersAsync),
        new("downed-voters-tls", Embedded with { HasResolver = true, HasTls = true }, DownedVotersAsync),
        new("placed", Embedded with { HasResolver = true, IsPlaced = true }, PlacedAsync),
        new("resolver-on-raft", OnRaft with { HasResolver = true }, ResolverOnRaftAsync),
    ];

    /// <summary>Returns the stories with these names, separated by commas; all for null.</summary>
    /// <exception cref="ArgumentException">There is no such story.</exception>
    public static IReadOnlyList<Story> Choose(string? names) => names is null
        ? Table
        : [.. names.Split(',').Select(name => Array.Find(Table, story => story.Name == name) ?? throw new ArgumentException(
            $"There is no story '{name}'. There are {string.Join(", ", Table.Select(story => story.Name))}."))];

    /// <summary>Runs stories, and prints a line for each round.</summary>
    /// <returns>Whether each ended as it must.</returns>
    public async Task<bool> RunAsync(string? only, int rounds, CancellationToken cancellationToken)
    {
        var isSound = true;
        Console.WriteLine("story                moves  shortest gap ms  ran twice");
        foreach (var story in Choose(only))
        {
            for (var round = 1; round <= rounds && !cancellationToken.IsCancellationRequested; round++)
                isSound &= await RunAsync(story, Path.Combine(folder, $"{story.Name}-{round}"));
        }

        return isSound && !cancellationToken.IsCancellationRequested;
    }

    /// <summary>The oldest process is cut off, and both sides go on as a cluster of their own.</summary>
    private static async Task SplitAsync(LeasedProcesses service, int oldest, int[] others, int[] outOfReach)
    {
        await service.StartAsync([oldest, .. others], oldest);
        await service.ServedByAsync([oldest, .. others]);
        if (service.ActorsOf(oldest).Count < 2) throw new InvalidOperationException("The oldest process runs no shard.");
        await service.PartitionAsync([oldest], outOfReach);
        await service.ServedByAsync(others);
    }

    /// <summary>n1 to n3 are voters, and n4 and n5 have no node.</summary>
    private static async Task DownedVotersAsync(LeasedProcesses service)
    {
        await service.StartAsync([0, 1, 2, 3, 4], 0);
        await service.ServedByAsync(0, 1, 2, 3, 4);

        // The larger side has one voter, so the smaller one stays.
        await KeepsAsync(service, kept: [1, 2], downed: [0, 3, 4]);

        // n1 is a new incarnation, and the next decision needs its vote. n2 still holds the lease from the last one.
        await service.StartAsync([0], 1, 2);
        await service.ServedByAsync(0, 1, 2);
        await KeepsAsync(service, kept: [0, 2], downed: [1]);

        // No side has two voters.
        await service.PartitionAsync([0], [2]);
        await service.EndedAsync(0, 2);
        await service.HealAsync();
        await service.StartAsync([0, 1], 0);
        await service.ServedByAsync(0, 1);
    }

    /// <summary>n4 is not among the first members. After the partition, the oldest process stops in order.</summary>
    private static async Task PlacedAsync(LeasedProcesses service)
    {
        await service.StartAsync([0, 1, 2, 3], 0);
        await service.ServedByAsync(0, 1, 2, 3);
        await KeepsAsync(service, kept: [1, 2, 3], downed: [0]);
        await service.StartAsync([0], 1, 2);
        await service.ServedByAsync(0, 1, 2, 3);
        int[] all = [0, 1, 2, 3];
        var oldest = all.Single(node => service.ActorsOf(node).Contains("singleton"));
        await service.StopAsync(oldest);
        await service.ServedByAsync([.. all.Except([oldest])]);
    }

    /// <summary>Both sides reach the store, so only the lease keeps both from staying.</summary>
    private static async Task ResolverOnRaftAsync(LeasedProcesses service)
    {
        await service.StartAsync([3, 4, 5], 3);
        await service.ServedByAsync(3, 4, 5);
        await KeepsAsync(service, kept: [4, 5], downed: [3]);
    }

    private static async Task KeepsAsync(LeasedProcesses service, int[] kept, int[] downed)
    {
        await service.PartitionAsync(kept, downed);
        await service.EndedAsync(downed);
        await service.ServedByAsync(kept);
        await service.HealAsync();
    }

    private async Task<bool> RunAsync(Story story, string data)
    {
        Directory.CreateDirectory(data);
        await using var raft = new FaultCluster(network, http, data, RaftNodes.Length);
        await using var service = new LeasedProcesses(network, data, story.Settings);
        string? failure = null;
        try
        {
            if (story.Settings.ConnectionString is not null) await raft.StartAsync();
            await story.RunAsync(service);
        }
        catch (Exception e) when (e is TimeoutException or InvalidOperationException)
        {
            failure = e.Message;
        }

        Lifetime[] lifetimes = [.. service.Lifetimes];
        var (twice, gaps) = (Lifetime.RanTwice(lifetimes), Lifetime.Gaps(lifetimes));
        var shortest = gaps.Count > 0 ? gaps.Min().TotalMilliseconds : (double?)null;
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{story.Name,-20} {gaps.Count,5} {shortest,16:#,0}  {string.Join(' ', twice)}"));
        failure ??= story.Settings.UsesLease
            ? twice.Count > 0 ? "An actor ran twice." : null
            : twice.Contains("singleton") && twice.Count > 1 ? null : "Without the lease, the check must see two of each kind.";
        if (failure is not null) Console.WriteLine(failure);
        return failure is null;
    }

    /// <summary>What happens to a service. It throws if the service does not end up as it must.</summary>
    internal sealed record Story(string Name, ServiceSettings Settings, Func<LeasedProcesses, Task> RunAsync);
}
