using System.Text;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Xunit;

namespace Raft.Host.Tests.Storage.Services;

/// <summary>A process of a service whose groups are key-value stores. It uses only the public calls of the packages.</summary>
internal sealed class JournalService(IHost host) : IAsyncDisposable
{
    /// <summary>The kind of the groups that are created at run time.</summary>
    public const string Kind = "store";

    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private const string Settings = """
        akka { loglevel = OFF, stdout-loglevel = OFF }
        akka.remote.flush-wait-on-shutdown = 100ms
        akka.persistence.journal.sql.disk-reserve = 64KiB
        raft { election-timeout-min = 150ms, election-timeout-max = 400ms, heartbeat-interval = 50ms }
        raft { bootstrap-delay = 0s, transfer-at-shutdown = off, client.request-timeout = 60s }
        """;

    public ActorSystem System => host.Services.GetRequiredService<ActorSystem>();

    public RaftGroups Groups => RaftGroups.Get(System);

    /// <summary>Returns the members of a cluster on free ports.</summary>
    public static string[] Members(int count)
    {
        var port = RaftProcess.FreePorts(count);
        return [.. Enumerable.Range(0, count).Select(i => $"n{i + 1}=127.0.0.1:{port + i}")];
    }

    /// <summary>Returns a recovery from n1.</summary>
    public static ClusterRecovery Recovery(string cluster, ClusterId[] former, int minutesAgo = 0) => new(new(cluster), [])
    {
        Node = new("n1"),
        Former = former,
        DecidedAt = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds()).AddMinutes(-minutesAgo),
    };

    /// <summary>Adds groups; the name of the system group adds groups that are created at run time.</summary>
    public static void AddGroups(AkkaConfigurationBuilder akka, string node, string[] members, params string[] groups) =>
        AddGroups(akka, raft => (raft.NodeId, raft.Members) = (node, [.. members]), groups);

    /// <summary>Adds groups with these options.</summary>
    public static void AddGroups(AkkaConfigurationBuilder akka, Action<RaftOptions> node, string[] groups)
    {
        foreach (var group in groups)
        {
            if (group == RaftGroups.SystemGroup) akka.WithRaftGroups(created => created.AddKind<KeyValueStore>(Kind).Raft = node);
            else akka.WithRaft<KeyValueStore>(group, node);
        }
    }

    /// <summary>Starts the service. After a failed start the host is not disposed of, as in a careless program.</summary>
    public static async Task<JournalService> StartAsync(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("service", akka => configure(akka.AddHocon(Settings, HoconAddMode.Prepend)));
        var host = builder.Build();
        await host.StartAsync();
        return new JournalService(host);
    }

    /// <summary>Waits until this process runs a group.</summary>
    public async Task<RaftGroup> GroupAsync(string name)
    {
        await Eventually.TrueAsync(() => Record.Exception(() => Groups.GetGroup(name)) is not InvalidOperationException);
        return Groups.GetGroup(name);
    }

    /// <summary>Waits until this process's node of a group has a status that meets a condition.</summary>
    public async Task UntilAsync(string name, Func<NodeStatus, bool> condition)
    {
        var group = await GroupAsync(name);
        await Eventually.TrueAsync(async () =>
        {
            try
            {
                return condition(await group.GetStatusAsync(Patience));
            }
            catch (NodeDownException e) when (!e.Down.IsHalted)
            {
                return false;
            }
        });
    }

    /// <summary>Returns the cluster of this process's node of a group, as soon as it runs.</summary>
    public async Task<ClusterId> ClusterOfAsync(string name)
    {
        NodeStatus? seen = null;
        await UntilAsync(name, status => (seen = status) is not null);
        return seen!.ClusterId;
    }

    public async Task PutAsync(string group, string key) =>
        await (await StoreAsync(group)).PutAsync(key, Encoding.UTF8.GetBytes(key), WriteCondition.None);

    public async Task<bool> HasAsync(string group, string key) =>
        (await (await StoreAsync(group)).GetAsync(key)).Value is not null;

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }

    private async Task<KeyValueClient> StoreAsync(string group)
    {
        await GroupAsync(group);
        return new KeyValueClient(Groups.GetClient(group));
    }
}
