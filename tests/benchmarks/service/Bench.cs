using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;

namespace RaftApp;

/// <summary>The load of <c>raft bench</c>: 256 bytes for each of 1,000 keys in turn, through the leader's client.</summary>
internal static class Bench
{
    private static readonly byte[] Value = new byte[256];

    public static async Task RunAsync(IConfiguration settings)
    {
        var (data, clients, count) = (settings["data"]!, settings.GetValue<int>("clients"), settings.GetValue<int>("count"));
        string[] ids = ["n1", "n2", "n3"];
        var members = ids.Select(id => $"{id}=127.0.0.1:{FreePort()}").ToArray();
        var apps = ids.Select(id => new Node(id, members, Path.Combine(data, id), Path.Combine(data, "certs"))
            .Build("http://127.0.0.1:0", [Node.Store], LogLevel.Error)).ToArray();
        await Task.WhenAll(apps.Select(app => app.StartAsync()));

        var store = new KeyValueClient((await LeaderAsync(apps)).GetClient(Node.Store));
        await WriteAsync(store, clients, settings.GetValue<int>("warmup"));
        var allocated = GC.GetTotalAllocatedBytes(precise: true);
        var clock = Stopwatch.StartNew();
        await WriteAsync(store, clients, count);
        var opsPerSecond = Math.Round(count / clock.Elapsed.TotalSeconds);
        var allocatedBytes = (GC.GetTotalAllocatedBytes(precise: true) - allocated) / count;
        Console.WriteLine(JsonSerializer.Serialize(new { opsPerSecond, allocatedBytes }));
        await Task.WhenAll(apps.Select(app => app.StopAsync()));
    }

    private static async Task<RaftGroups> LeaderAsync(WebApplication[] apps)
    {
        var all = apps.Select(app => app.Services.GetRequiredService<RaftGroups>()).ToArray();
        await new KeyValueClient(all[0].GetClient(Node.Store)).PutAsync("key-0", Value, WriteCondition.None);
        foreach (var groups in all)
        {
            var status = await groups.GetGroup(Node.Store).GetStatusAsync(TimeSpan.FromSeconds(5));
            if (status.Role == RaftRole.Leader) return groups;
        }

        throw new InvalidOperationException("The leader has stepped down after the first write.");
    }

    private static Task WriteAsync(KeyValueClient store, int clients, int count)
    {
        var next = -1;
        return Task.WhenAll(Enumerable.Range(0, clients).Select(_ => Task.Run(async () =>
        {
            for (var i = Interlocked.Increment(ref next); i < count; i = Interlocked.Increment(ref next))
                await store.PutAsync($"key-{i % 1000}", Value, WriteCondition.None);
        })));
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
