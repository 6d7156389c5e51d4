using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Akka.Cluster;
using Akka.Configuration;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Commands;
using Raft.Host.Hosting;
using Raft.Programs.Addresses;

namespace Raft.Benchmarks.Groups;

/// <summary>
/// <c>groups-node</c>: a process with a node of each group, in one ActorSystem with one journal, as <c>raft node</c> has them. It
/// reads requests from standard input, a line each, and answers each with a line on standard output.
/// </summary>
internal sealed class GroupsNode
{
    /// <summary>The name of the command.</summary>
    public const string Name = "groups-node";

    /// <summary>What each line of an answer begins with; other lines are those of the log.</summary>
    public const string Mark = "= ";

    /// <summary>The number of processes.</summary>
    public const int Processes = 3;

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(10);

    private readonly RaftGroup[] _groups;
    private readonly KeyValueClient[] _stores;

    private GroupsNode(NodeHost host, int groups, string members)
    {
        var config = ConfigurationFactory.ParseString($"raft.members = [{members}]").WithFallback(host.System.Settings.Config);
        _groups = [.. Enumerable.Range(1, groups).Select(i => RaftGroup.Start(
            host.System, new RaftSettings(RaftConfig.ForGroup(config, new GroupId($"g{i}"))), () => new KeyValueStore()))];
        _stores = [.. _groups.Select(g => new KeyValueClient(g.CreateClient()))];
    }

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var data = new Option<string>("--data") { Required = true };
        var number = NumberOption.Create("--number", "The number of the process.", 1, 1, Processes);
        var port = NumberOption.Create("--port", "The first port of the processes.", 0, 0, ushort.MaxValue);
        var groups = NumberOption.Create("--groups", "The number of groups.", 1, 1, 100_000);
        var command = new Command(Name, "A process of the command groups, which starts it.")
        {
            data, number, port, groups,
        };
        command.Hidden = true;
        command.SetAction((parsed, _) => RunAsync(
            parsed.GetValue(data)!, parsed.GetValue(number), parsed.GetValue(port), parsed.GetValue(groups)));
        return command;
    }

    private static async Task<int> RunAsync(string data, int number, int port, int groups)
    {
        HostPort Address(int node) => new("127.0.0.1", port + node - 1);
        var options = BenchNode.Options(data, number) with { Remote = new OwnAddress(Address(number)) };
        await using var host = NodeHost.Prepare(options);
        var seed = Cluster.Get(host.System).SelfAddress.WithPort(port);
        Cluster.Get(host.System).JoinSeedNodes([seed]);
        var members = Enumerable.Range(1, Processes).Select(i => $"\"n{i}={Address(i)}\"");
        var node = new GroupsNode(host, groups, string.Join(", ", members));
        while (await Console.In.ReadLineAsync() is { } line) Console.WriteLine(Mark + await node.AnswerAsync(line.Split(' ')));
        return 0;
    }

    private Task<string> AnswerAsync(string[] request) => request switch
    {
        ["leads"] => LeadsAsync(),
        ["spread"] => SpreadAsync(),
        ["write"] => WriteAsync(_stores),
        ["write", .. var groups] => WriteAsync(groups.Select(group => _stores[Number(group)])),
        ["load", var groups, var clients, var count] => LoadAsync(Number(groups), Number(clients), Number(count)),
        _ => throw new ArgumentException($"There is no request '{string.Join(' ', request)}'."),
    };

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    /// <summary>Lists the numbers of the groups that this process leads.</summary>
    private async Task<string> LeadsAsync()
    {
        var all = await Task.WhenAll(_groups.Select(g => g.GetStatusAsync(StatusTimeout)));
        return string.Join(' ', all.Index().Where(s => s.Item.Role == RaftRole.Leader).Select(s => s.Index));
    }

    /// <summary>Gives each process a third of the leaderships, as the balancer does in time. Counts the failures.</summary>
    private async Task<string> SpreadAsync()
    {
        var failed = 0;
        foreach (var (i, group) in _groups.Index())
        {
            try
            {
                var target = new NodeId($"n{(i % Processes) + 1}");
                var status = await group.GetStatusAsync(StatusTimeout);
                if (status.LeaderId != target) await group.TransferLeadershipAsync(target, StatusTimeout);
            }
            catch (RaftGroupException)
            {
                failed++;
            }
        }

        return $"{failed}";
    }

    /// <summary>Writes to each group until it acknowledges. Answers when all did.</summary>
    private static async Task<string> WriteAsync(IEnumerable<KeyValueClient> stores)
    {
        var began = Stopwatch.GetTimestamp();
        var times = await Task.WhenAll(stores.Select(async store =>
        {
            while (true)
            {
                try
                {
                    await store.PutAsync("served", Load.Payload, WriteCondition.None);
                    return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
                }
                catch (RaftClientException)
                {
                    // The group has no leader yet.
                }
            }
        }));
        return string.Create(CultureInfo.InvariantCulture, $"{times.Max():0}");
    }

    private async Task<string> LoadAsync(int groups, int clients, int count)
    {
        var result = await LoadGenerator.RunAsync(
            clients,
            count,
            (client, number) => _stores[client % groups].PutAsync(Load.KeyOf(number), Load.Payload, WriteCondition.None));
        return string.Create(CultureInfo.InvariantCulture, $"{result.OpsPerSecond:0} {result.P50Ms:0.00} {result.Errors}");
    }
}
