using System.CommandLine;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Benchmarks.Processes;

namespace Raft.Benchmarks.Groups;

/// <summary><c>groups-node</c>: a process of a service with a node of each group. It is a <see cref="Worker"/>.</summary>
internal sealed class GroupsNode
{
    /// <summary>The name of the command.</summary>
    public const string Name = "groups-node";

    /// <summary>The order to list the numbers of the groups that this process leads.</summary>
    public const string Leads = "leads";

    /// <summary>The order to give each process a third of the leaderships. The answer is the number of failures.</summary>
    public const string Spread = "spread";

    /// <summary>The order to write to the groups with some numbers, or to all, until each acknowledges.</summary>
    public const string Write = "write";

    /// <summary>Far below the default: the heartbeats of groups that wait for their turn would slow down the others.</summary>
    public static readonly TimeSpan HibernateAfter = TimeSpan.FromMilliseconds(500);

    private const int TransfersAtOnce = 16;
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(10);

    private readonly RaftGroup[] _groups;
    private readonly KeyValueClient[] _stores;

    private GroupsNode(RaftGroups groups, string[] names)
    {
        _groups = [.. names.Select(groups.GetGroup)];
        _stores = [.. names.Select(name => new KeyValueClient(groups.GetClient(name)))];
    }

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var (number, port) = (new Argument<int>("node"), new Argument<int>("first-port"));
        var (data, groups) = (new Argument<string>("data"), new Argument<int>("groups"));
        var command = new Command(Name, "A process of the command groups, which starts it.") { number, port, data, groups };
        command.Hidden = true;
        command.SetAction((parsed, _) => RunAsync(
            parsed.GetValue(number), parsed.GetValue(port), parsed.GetValue(data)!, parsed.GetValue(groups)));
        return command;
    }

    private static async Task RunAsync(int number, int port, string data, int groups)
    {
        string[] names = [.. Enumerable.Range(1, groups).Select(i => $"g{i}")];
        using var host = ServiceHost.Builder(number, port, data, (akka, join) =>
        {
            foreach (var name in names)
                akka.WithRaft<KeyValueStore>(name, raft =>
                {
                    join(raft);
                    (raft.HibernateAfter, raft.BootstrapDelay) = (HibernateAfter, TimeSpan.Zero);
                });
        }).Build();
        await host.StartAsync();
        var node = new GroupsNode(RaftGroups.Get(host.Services.GetRequiredService<ActorSystem>()), names);
        await Worker.ServeAsync((_, request) => node.PutAsync(request), node.ObeyAsync);
        await host.StopAsync();
    }

    /// <summary>Consecutive writes go to different groups, and the groups together have about as many keys as one.</summary>
    private Task<KeyValueWrite> PutAsync(int number) => _stores[number % _stores.Length].PutAsync(
        Load.KeyOf(number / _stores.Length % Math.Max(1, Load.Keys / _stores.Length)), Load.Payload, WriteCondition.None);

    private Task<long[]> ObeyAsync(string order, int[] numbers) => order switch
    {
        Leads => LeadsAsync(),
        Spread => SpreadAsync(),
        Write => WriteAsync(numbers is [] ? _stores : numbers.Select(group => _stores[group])),
        _ => throw Worker.NoOrder(order),
    };

    private async Task<long[]> LeadsAsync()
    {
        var all = await Task.WhenAll(_groups.Select(g => g.GetStatusAsync(StatusTimeout)));
        return [.. all.Index().Where(s => s.Item.Role == RaftRole.Leader).Select(s => s.Index)];
    }

    /// <summary>The balancer does the same, but only in time.</summary>
    private async Task<long[]> SpreadAsync()
    {
        var failed = 0L;
        var atOnce = new ParallelOptions { MaxDegreeOfParallelism = TransfersAtOnce };
        await Parallel.ForAsync(0, _groups.Length, atOnce, async (i, token) =>
        {
            try
            {
                var target = new NodeId($"n{(i % ServiceHost.Count) + 1}");
                var status = await _groups[i].GetStatusAsync(StatusTimeout, cancellationToken: token);
                if (status.LeaderId != target) await _groups[i].TransferLeadershipAsync(target, StatusTimeout, token);
            }
            catch (RaftGroupException)
            {
                Interlocked.Increment(ref failed);
            }
        });
        return [failed];
    }

    private static async Task<long[]> WriteAsync(IEnumerable<KeyValueClient> stores)
    {
        await Task.WhenAll(stores.Select(async store =>
        {
            while (true)
            {
                try
                {
                    await store.PutAsync("served", Load.Payload, WriteCondition.None);
                    return;
                }
                catch (RaftClientException)
                {
                    // The group has no leader yet.
                }
            }
        }));
        return [];
    }
}
