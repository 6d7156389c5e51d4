using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Hosting.Tests.Hosts;
using static Raft.Hosting.Tests.Broadcasts.Watches;

namespace Raft.Hosting.Tests.Broadcasts;

/// <summary>Broadcasts between real hosts, which have TLS by default.</summary>
public sealed class BroadcastHostTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly TempFolder _root = new();
    private readonly int _port = RaftProcess.FreePorts(5);
    private readonly List<Service> _running = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_running.ToArray().Select(StopAsync));

    public void Dispose() => _root.Dispose();

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task Nodes_and_a_client_hear_each_other_through_a_restart_of_each_node_and_without_a_leader()
    {
        var nodes = await Task.WhenAll(Enumerable.Range(1, 3).Select(number => NodeAsync(number, of: 3)));
        var client = await ClientAsync(contacts: 3);
        await client.Actors.Get<ISpeaker>("a").Count().WaitAsync(Patience);
        await AllHearAllAsync([.. nodes, client]);
        var heard = Listen(await client.Actors.StartedAsync<Said>("lasting"));

        for (var i = 0; i < 3; i++)
        {
            await StopAsync(nodes[i]);
            await ReachesAsync(heard, nodes[i] = await NodeAsync(i + 1, of: 3), $"from n{i + 1}");
        }

        await Task.WhenAll(StopAsync(nodes[0]), StopAsync(nodes[1]));
        await ReachesAsync(heard, nodes[2], "without a leader");
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task With_placement_all_processes_hear_each_other_although_the_client_knows_one()
    {
        var nodes = await Task.WhenAll(Enumerable.Range(1, 5).Select(number => NodeAsync(number, of: 5, "Placement=true")));
        var client = await ClientAsync(contacts: 1);
        await Task.WhenAll(nodes.Select(node => node.Actors.Get<ISpeaker>("a").Count())).WaitAsync(Patience);

        await AllHearAllAsync([.. nodes, client]);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task An_enumeration_waits_for_a_node_where_an_explicit_start_gives_up()
    {
        var client = await StartAsync(isNode: false, $"Contacts={Members(1)}", "Client:RequestTimeout=2s");
        var heard = Listen(client.Actors.GetBroadcast<Said>("lasting").WatchAsync());

        await Assert.ThrowsAsync<RaftUnavailableException>(() => client.Actors.StartedAsync<Said>("other"));

        await ReachesAsync(heard, await NodeAsync(1, of: 1), "at last");
    }

    [Fact]
    public void A_client_accepts_the_options_that_its_program_has_for_the_actors_of_a_node() => Assert.Null(Record.Exception(
        () => Service.Builder(_root, "Production", $"Contacts={Members(1)}")
            .UseRaft(raft => raft.AddActors(actors => actors.PlaceBy<Speaker>(name => name).Retry<Speaker>(RetryPolicy.Never)))));

    [Fact]
    public async Task The_filters_of_the_nodes_guard_a_client_that_has_none()
    {
        await NodeAsync(1, of: 1);
        var actors = (await ClientAsync(contacts: 1)).Actors;
        RequestContext.Set("user", "ann");
        var watch = await actors.StartedAsync<Said>("@ann");

        await ThrowsAsync<ActorRefusedException>("No WatchAsync", () => actors.StartedAsync<Said>("@bob"));
        await ThrowsAsync<ActorRefusedException>("No SendAsync", () => actors.SayAsync("", "@bob"));
        await ThrowsAsync<ActorFailedException>("failed (InvalidOperationException)", () => actors.SayAsync("", "@bug"));
        await actors.SayAsync(new string('x', 130_000), "@ann");

        Assert.Equal(130_000, (await watch.FirstAsync().AsTask().WaitAsync(Patience)).Text.Length);
    }

    [Fact]
    public async Task Ticks_that_only_broadcast_write_nothing_and_are_counted_and_a_watch_ends_with_its_host()
    {
        var node = await StartAsync(isNode: true, "NodeId=announcer");
        var group = RaftGroups.Get(node.Get<ActorSystem>()).GetGroup("actors-0");
        await node.Actors.Get<ISpeaker>("a").StartTicking();
        var before = (await group.GetStatusAsync(Patience)).LastApplied;

        await node.Actors.GetBroadcast<Said>(Speaker.Hall).WatchAsync().Take(20).ToListAsync().AsTask().WaitAsync(Patience);

        Assert.Equal(before, (await group.GetStatusAsync(Patience)).LastApplied);
        var idle = await node.Actors.StartedAsync<Said>("idle");
        for (var i = 0; i < 11; i++) await node.Actors.SayAsync(new string('x', 100_000), "idle");
        Assert.InRange(Measure("raft.actor.broadcast.sent"), 31, long.MaxValue);
        Assert.Equal(1, Measure("raft.actor.broadcast.dropped"));
        var events = node.Actors.Get<ISpeaker>("a").WatchAsync<Said>();
        await events.GetStartAsync();
        Task[] readings = [idle.CountAsync().AsTask(), events.CountAsync().AsTask()];
        await StopAsync(node);
        foreach (var reading in readings)
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading.WaitAsync(Patience));
    }

    /// <summary>Nothing is repeated: a watch that has started loses nothing.</summary>
    private static async Task AllHearAllAsync(Service[] all)
    {
        var watches = await Task.WhenAll(all.Select(one => one.Actors.StartedAsync<Said>()));
        await Task.WhenAll(all.Select(async (one, sender) =>
        {
            for (var i = 0; i < 100; i++) await one.Actors.SayAsync($"{sender} {i}");
        }));
        await all[^1].Actors.Get<ISpeaker>("b").Count();
        string[] expected = [.. all.SelectMany((_, sender) => Enumerable.Range(0, 100).Select(i => $"{sender} {i}")), "count 1"];
        foreach (var watch in watches)
        {
            var heard = await watch.Take(expected.Length).ToListAsync().AsTask().WaitAsync(Patience);
            Assert.Equal(expected, heard.Select(said => said.Text).OrderBy(text => text[0]));
        }
    }

    private static ConcurrentQueue<string> Listen(IBroadcastWatch<Said> watch)
    {
        var heard = new ConcurrentQueue<string>();
        _ = Record.ExceptionAsync(async () =>
        {
            await foreach (var said in watch) heard.Enqueue(said.Text);
        });
        return heard;
    }

    /// <summary>Messages are lost until the sessions are open again.</summary>
    private static Task ReachesAsync(IEnumerable<string> heard, Service sender, string text) => Eventually.TrueAsync(async () =>
    {
        await sender.Actors.SayAsync(text, "lasting");
        return heard.Contains(text);
    });

    private static long Measure(string name)
    {
        var sum = 0L;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == name) self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, count, tags, _) => sum += tags is [{ Value: "announcer" }] ? count : 0);
        listener.Start();
        listener.RecordObservableInstruments();
        return sum;
    }

    private string Members(int count) =>
        string.Join(',', Enumerable.Range(0, count).Select(i => $"n{i + 1}=127.0.0.1:{_port + i}"));

    private Task<Service> NodeAsync(int number, int of, params string[] settings) =>
        StartAsync(isNode: true, [$"NodeId=n{number}", $"Members={Members(of)}", .. settings]);

    private Task<Service> ClientAsync(int contacts) => StartAsync(isNode: false, $"Contacts={Members(contacts)}");

    private async Task<Service> StartAsync(bool isNode, params string[] settings)
    {
        var builder = Service.Builder(_root, "Production", settings);
        if (isNode) builder.Services.AddSingleton<IActorFilter, OwnBroadcasts>();
        builder.UseRaft(isNode ? raft => raft.AddActors(actors => actors.Add<Speaker>().PlaceBy<Speaker>(name => name)) : null);
        var service = await Service.StartAsync(builder.Build());
        lock (_running) _running.Add(service);
        return service;
    }

    private Task StopAsync(Service service)
    {
        lock (_running) _running.Remove(service);
        return service.DisposeAsync().AsTask();
    }
}
