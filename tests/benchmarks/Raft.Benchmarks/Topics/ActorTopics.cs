using Akka.Actor;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Benchmarks.Typed;
using Raft.Hosting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Topics;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Topics;

/// <summary>A web application with topics and default settings.</summary>
internal sealed class ActorTopics(IActorClient client, ActorSystem system) : ITopicService
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private RaftGroup Group => RaftGroups.Get(system).GetGroup("actors-0");

    public static async Task<ITopicService> StartAsync(
        WebApplicationBuilder builder, int number, int nodes, int firstPort, string data)
    {
        builder.Configuration["Raft:Data"] = data;
        builder.Configuration["Raft:NodeId"] = $"n{number + 1}";
        builder.Configuration["Raft:Members"] =
            string.Join(',', Enumerable.Range(0, nodes).Select(i => $"n{i + 1}=127.0.0.1:{firstPort + i}"));
        builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Ticks>().Add<TickCounter>().Add<SlowTickCounter>()));
        var app = builder.Build();
        await app.StartAsync();
        return new ActorTopics(app.Services.GetRequiredService<IActorClient>(), app.Services.GetRequiredService<ActorSystem>());
    }

    public Task SubscribeAsync(string subscriber, string topic) => client.Get<ITickCounter>(subscriber).Follow(topic);

    public Task PublishAsync(string topic, int number) => client.Get<ITopic<Tick>>(topic).PublishAsync(new Tick(number));

    public Task<int> ReadAsync(string subscriber) => client.Get<ITickCounter>(subscriber).Read();

    public ISlowTickCounter Slow(int number) => client.Get<ISlowTickCounter>($"slow {number}");

    public async Task<LogIndex> NextIndexAsync() => (await Group.GetStatusAsync(Patience)).LastLogIndex.Next();

    /// <summary>Returns the size of the first entry from an index on that publishes an event.</summary>
    public async Task<int> BytesOfPublishAsync(LogIndex from) => (await Group.GetLogAsync(from, 3, Patience)).Entries
        .Select(entry => entry.Command).First(command => command.Span.IndexOf("PublishAsync"u8) >= 0).Length;
}
