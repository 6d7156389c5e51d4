using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Topics;

namespace Raft.Hosting.Tests.Topics;

public interface INews;

public sealed record Quoted(int Price, string Note = "") : INews;

public sealed record Halted(string Why) : INews;

public interface INewsTopic : ITopic<INews>;

public sealed class Wire : Topic<INews>, INewsTopic;

public sealed class Quotes : Topic<Quoted>;

public sealed class Anything : Topic<object>;

public interface IDealer : IActor
{
    Task Quote(string topic, int[] prices, bool refuses = false);

    Task Follow(string topic, bool isOn = true);

    Task FollowAndRefuse(string topic);

    Task FollowNews(string topic);

    Task FollowHalts(IActor topic);

    Task Quit();

    [ReadOnly]
    Task<string[]> Seen();
}

public interface ITicker : IActor
{
    Task Follow();

    Task Leave();

    [ReadOnly]
    Task<string[]> Seen();
}

public sealed class Dealer
    : ReplicatedActor<List<string>>, IDealer, IActorSubscriber<Quoted>, IActorSubscriber<Halted>, IActorSubscriber<INews>
{
    public async Task Quote(string topic, int[] prices, bool refuses)
    {
        foreach (var price in prices) await Context.Get<ITopic<Quoted>>(topic).PublishAsync(new Quoted(price));
        if (refuses) await Follow(topic, isOn: true);
        if (refuses) throw new ActorRefusedException("No.");
    }

    public Task Follow(string topic, bool isOn) => isOn
        ? Context.SubscribeAsync<Quoted>(Context.Get<ITopic<Quoted>>(topic))
        : Context.UnsubscribeAsync<Quoted>(Context.Get<ITopic<Quoted>>(topic));

    public async Task FollowAndRefuse(string topic)
    {
        await Follow(topic, isOn: true);
        throw new ActorRefusedException("No.");
    }

    public Task FollowNews(string topic) => Context.SubscribeAsync<INews>(Context.Get<INewsTopic>(topic));

    public Task FollowHalts(IActor topic) => Context.SubscribeAsync<Halted>(topic);

    public async Task Quit() => Context.Delete();

    public async Task<string[]> Seen() => [.. State];

    public async Task OnEventAsync(Quoted value) => State.Add($"{Context.Sender!.Name} {value.Price}{RequestContext.Get("by")}");

    public async Task OnEventAsync(Halted value) => State.Add($"halted {value.Why}");

    public async Task OnEventAsync(INews value) => State.Add($"news {value.GetType().Name}");
}

[ImplicitSubscription<Wire>]
public sealed class Ticker : ReplicatedActor<List<string>>, ITicker, IActorSubscriber<Quoted>, IActorSubscriber<INews>
{
    public Task Follow() => Context.SubscribeAsync<Quoted>(Context.Get<INewsTopic>(Context.Name));

    public Task Leave() => Context.UnsubscribeAsync<Quoted>(Context.Get<INewsTopic>(Context.Name));

    public async Task<string[]> Seen() => [.. State];

    public async Task OnEventAsync(Quoted value) => State.Add($"quoted {value.Price}");

    public async Task OnEventAsync(INews value) => State.Add($"news {value.GetType().Name}");
}

internal static class Market
{
    public static ReplicatedActorsOptions AddMarket(this ReplicatedActorsOptions actors) =>
        actors.Add<Quotes>().Add<Wire>().Add<Anything>().Add<Dealer>().Add<Ticker>();

    public static ITopic<Quoted> Gold(this IActorClient actors) => actors.Get<ITopic<Quoted>>("gold");

    /// <summary>Returns dealers that subscribe to gold.</summary>
    public static async Task<IDealer[]> CrowdAsync(this IActorClient actors, int count)
    {
        IDealer[] dealers = [.. Enumerable.Range(0, count).Select(number => actors.Get<IDealer>($"dealer {number}"))];
        foreach (var some in dealers.Chunk(256)) await Task.WhenAll(some.Select(dealer => dealer.Follow("gold")));
        return dealers;
    }

    public static string[] Prices(params IEnumerable<int> prices) => [.. prices.Select(price => $"gold {price}")];
}
