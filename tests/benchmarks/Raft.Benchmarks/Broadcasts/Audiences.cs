using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Utilities;
using Raft.Benchmarks.Processes;
using Raft.Benchmarks.Typed;
using Raft.Hosting;
using Raft.ReplicatedActors;

namespace Raft.Benchmarks.Broadcasts;

/// <summary>The watchers of one name, in either system.</summary>
internal interface IAudience
{
    /// <summary>Adds a watcher in this process, and returns when it is in place.</summary>
    Task WatchAsync(Action<Announcement> onMessage);

    Task SendAsync(Announcement message);
}

[GenerateSerializer, Immutable]
internal sealed record Announcement(long Number, string Text);

/// <summary>A broadcast of the README's program, with its default settings.</summary>
internal sealed class BroadcastAudience(IBroadcast<Announcement> broadcast) : IAudience
{
    public static async Task<IAudience> StartAsync(WebApplicationBuilder builder, int number, int firstPort, string data)
    {
        builder.Configuration["Raft:Data"] = data;
        builder.Configuration["Raft:NodeId"] = $"n{number + 1}";
        builder.Configuration["Raft:Members"] =
            string.Join(',', Enumerable.Range(0, ServiceHost.Count).Select(i => $"n{i + 1}=127.0.0.1:{firstPort + i}"));
        var app = builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Tally>())).Build();
        await app.StartAsync();
        return new BroadcastAudience(app.Services.GetRequiredService<IActorClient>().GetBroadcast<Announcement>("all"));
    }

    public async Task WatchAsync(Action<Announcement> onMessage)
    {
        var watch = broadcast.WatchAsync();
        await watch.StartAsync();
        _ = ReadAsync();

        async Task ReadAsync()
        {
            await foreach (var message in watch) onMessage(message);
        }
    }

    public Task SendAsync(Announcement message) => broadcast.SendAsync(message);
}

/// <summary>A grain with observers. The first silo has the list of silos, since nothing else needs a database.</summary>
internal sealed class ObserverAudience(IGrainFactory grains) : IAudience
{
    /// <summary>Orleans refers to an observer only weakly.</summary>
    private readonly List<Listener> _listeners = [];

    private IAudienceGrain Grain => field ??= grains.GetGrain<IAudienceGrain>("all");

    public static async Task<IAudience> StartAsync(WebApplicationBuilder builder, int number, int firstPort)
    {
        builder.UseOrleans(silo => silo.UseLocalhostClustering(
            firstPort + number, firstPort + ServiceHost.Count + number, new IPEndPoint(IPAddress.Loopback, firstPort)));
        var app = builder.Build();
        await app.StartAsync();
        return new ObserverAudience(app.Services.GetRequiredService<IGrainFactory>());
    }

    public Task WatchAsync(Action<Announcement> onMessage)
    {
        _listeners.Add(new Listener(onMessage));
        return Grain.SubscribeAsync(grains.CreateObjectReference<IListener>(_listeners[^1]));
    }

    public Task SendAsync(Announcement message) => Grain.SendAsync(message);

    private sealed class Listener(Action<Announcement> onMessage) : IListener
    {
        public Task OnMessageAsync(Announcement message)
        {
            onMessage(message);
            return Task.CompletedTask;
        }
    }
}

internal interface IListener : IGrainObserver
{
    [OneWay]
    Task OnMessageAsync(Announcement message);
}

internal interface IAudienceGrain : IGrainWithStringKey
{
    Task SubscribeAsync(IListener listener);

    Task SendAsync(Announcement message);
}

/// <summary>It lives in the silo of the sender, which is the first to call it.</summary>
[Orleans.Placement.PreferLocalPlacement]
internal sealed class AudienceGrain(ILogger<AudienceGrain> log) : Grain, IAudienceGrain
{
    private readonly ObserverManager<IListener> _listeners = new(TimeSpan.FromDays(1), log);

    public Task SubscribeAsync(IListener listener)
    {
        _listeners.Subscribe(listener, listener);
        return Task.CompletedTask;
    }

    public Task SendAsync(Announcement message) => _listeners.Notify(listener => listener.OnMessageAsync(message));
}
