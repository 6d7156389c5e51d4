using System.Reflection;
using System.Reflection.Emit;
using System.Text;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>A rename holds the data that it concerns, until the line that the error prints is in the code.</summary>
[Trait(Lane.Name, Lane.CI)]
public sealed class RenameTests : IDisposable
{
    private readonly TempFolder _root = new();

    public interface IShop : IActor
    {
        Task Sell(int price);
    }

    public interface IRevenue : IActor
    {
        Task Follow(IShop shop);

        [ReadOnly]
        Task<int> Sales();
    }

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task An_interface_whose_class_and_state_have_changed_does_not_begin_empty()
    {
        await using (var first = await StartAsync(actors => actors.Add<ShopGrain>())) await Sell(first, 100);

        await using (var second = await StartAsync(actors => actors.Add<ShopActor>()))
            Assert.EndsWith(
                "give it [StoredName(\"ShopGrain\")]; if not, [StoredName(\"ShopActor\")].",
                (await Assert.ThrowsAsync<ActorFailedException>(() => Sell(second, 1))).Message,
                StringComparison.Ordinal);

        await using var named = await StartAsync(actors => actors.Add<ShopActor>(nameof(ShopGrain)));
        await Sell(named, 1);
        var stored = await named.Get<ActorInspector>().FindAsync(nameof(ShopGrain), "a");
        Assert.Contains("101", Encoding.UTF8.GetString(stored.State!.Value.Span), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_sale_is_not_acknowledged_while_its_event_could_be_lost_by_a_rename()
    {
        // No assembly of the later builds may know the former class.
        var sold = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName("Former"), AssemblyBuilderAccess.Run)
            .DefineDynamicModule("Former").DefineType("Shop.Sold", TypeAttributes.Public | TypeAttributes.Sealed).CreateType();
        await using (var first = await StartAsync(sold))
            await first.Actors.Get<IRevenue>("r").Follow(first.Actors.Get<IShop>("a"));

        await using (var renamed = await StartAsync(typeof(ItemSold)))
            Assert.Contains(
                "give that [StoredName(\"Sold\")]",
                (await Assert.ThrowsAsync<ActorFailedException>(() => Sell(renamed, 1))).Message,
                StringComparison.Ordinal);

        await using var rolledBack = await StartAsync(sold);
        await Sell(rolledBack, 1);
        await Eventually.TrueAsync(async () => await rolledBack.Actors.Get<IRevenue>("r").Sales() == 1);
    }

    private static void AddWith<TEvent>(ReplicatedActorsOptions actors)
        where TEvent : notnull, new() => actors.Add<Seller<TEvent>>("Seller").Add<Revenue<TEvent>>("Revenue");

    private static Task Sell(Service service, int price) => service.Actors.Get<IShop>("a").Sell(price);

    private Task<Service> StartAsync(Action<ReplicatedActorsOptions> add) =>
        Service.StartAsync(_root, raft => raft.AddActors(add));

    private Task<Service> StartAsync(Type sale) => StartAsync(
        typeof(RenameTests).GetMethod(nameof(AddWith), BindingFlags.Static | BindingFlags.NonPublic)!.MakeGenericMethod(sale)
            .CreateDelegate<Action<ReplicatedActorsOptions>>());

    public sealed class ItemSold;

    public sealed class Seller<TEvent> : ReplicatedActor<int>, IShop
        where TEvent : notnull, new()
    {
        public async Task Sell(int price) => Context.Publish(new TEvent());
    }

    public sealed class Revenue<TEvent> : ReplicatedActor<int>, IRevenue, IActorSubscriber<TEvent>
        where TEvent : notnull
    {
        public Task Follow(IShop shop) => Context.SubscribeAsync<TEvent>(shop);

        public async Task<int> Sales() => State;

        public async Task OnEventAsync(TEvent value) => State++;
    }

    public sealed record Takings(int Sum = 0);

    public sealed record WiderTakings(int Sum = 0, string Currency = "EUR");

    public sealed class ShopGrain : ReplicatedActor<Takings>, IShop
    {
        public async Task Sell(int price) => State = new(State.Sum + price);
    }

    public sealed class ShopActor : ReplicatedActor<WiderTakings>, IShop
    {
        public async Task Sell(int price) => State = State with { Sum = State.Sum + price };
    }
}
