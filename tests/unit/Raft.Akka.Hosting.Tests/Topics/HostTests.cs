using Raft.Hosting.Tests.Hosts;
using Raft.ReplicatedActors.Slots;
using Raft.ReplicatedActors.Topics;

namespace Raft.Hosting.Tests.Topics;

/// <summary>Topics in real hosts.</summary>
public sealed class HostTests : IDisposable
{
    private readonly TempFolder _root = new();
    private readonly int _port = RaftProcess.FreePorts(1);

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task A_client_that_is_not_a_node_publishes_events_of_several_classes_and_watches_them()
    {
        await using var node = await StartAsync("NodeId=n1", $"Members=n1=127.0.0.1:{_port}");
        await using var client = await Service.StartAsync(_root, configure: null, $"Contacts=n1=127.0.0.1:{_port}");
        var news = client.Actors.Get<INewsTopic>("gold");

        await news.PublishAsync(new Quoted(1));
        await news.PublishAsync(new Halted("storm"));
        await client.Actors.Get<ITopic<object>>("gold").PublishAsync(new Halted("fire"));

        Assert.Equal(
            [new Quoted(1), new Halted("storm")],
            await news.WatchAsync<INews>(EventPosition.Oldest).Take(2).Select(one => one.Event).ToListAsync());
        var seen = await Eventually.GetAsync(client.Actors.Get<ITicker>("gold").Seen, all => all.Length == 2);
        Assert.Equal(["quoted 1", "news Halted"], seen);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task More_subscribers_than_an_actor_can_have_get_the_backlog_through_a_split_and_a_restart()
    {
        await using (var first = await StartAsync("Placement=true"))
        {
            await first.Actors.CrowdAsync(3000);
            for (var price = 0; price < 10; price++) await first.Actors.Gold().PublishAsync(new Quoted(price));
            await first.Get<ActorSlots>().SplitAsync(2);
            for (var price = 10; price < 20; price++) await first.Actors.Gold().PublishAsync(new Quoted(price));
        }

        await using var second = await StartAsync("Placement=true");
        foreach (var number in Enumerable.Range(0, 3000))
        {
            var seen = await Eventually.GetAsync(second.Actors.Get<IDealer>($"dealer {number}").Seen, all => all.Length >= 20);
            Assert.Equal(Market.Prices(Enumerable.Range(0, 20)), seen);
        }
    }

    private Task<Service> StartAsync(params string[] settings) =>
        Service.StartAsync(_root, raft => raft.AddActors(actors => actors.AddMarket()), settings);
}
