using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.AspNetCore;
using Raft.Hosting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Typed;
using RequestContext = Raft.ReplicatedActors.Requests.RequestContext;
using TransactionAttribute = Raft.ReplicatedActors.TransactionAttribute;

namespace Raft.Docs.Tests.Samples;

/// <summary>The pages in docs/actors.</summary>
internal static class ActorGuide
{
    public interface IPrices
    {
        Task<decimal> GetAsync(string product, CancellationToken cancellationToken);
    }

    public interface IMail
    {
        Task SendAsync(Receipt receipt, Guid id, CancellationToken cancellationToken);
    }

    public interface IProduct : IActor
    {
        Task<bool> Reserve(int count);

        [OneWay]
        Task Release(int count);
    }

    public interface ICart : IActor
    {
        Task<bool> Add(string product, int count, CancellationToken cancellationToken = default);

        Task Expire();

        [ReadOnly]
        Task<Item[]> Items();
    }

    public interface IShelf : IActor
    {
        [Throws(typeof(OutOfStockException))]
        Task Reserve(int count);
    }

    public interface IAudit : IActor
    {
        Task Follow(ICart cart);
    }

    public interface IAccount : IActor
    {
        Task Deposit(decimal amount);

        Task Transfer(string to, decimal amount);

        Task Pay(IAccount payee, decimal amount);

        [Since(2)]
        Task Close();
    }

    public sealed record Item(string Product, int Count, decimal Price);

    public sealed record ItemAdded(Item Item);

    public sealed record Receipt(decimal Amount);

    public sealed class OutOfStockException() : Exception("The shelf is empty.");

    public sealed class Shelf : ReplicatedActor<int>, IShelf
    {
        public async Task Reserve(int count) => State -= count <= State ? count : throw new OutOfStockException();

        protected override async Task OnActivateAsync(CancellationToken cancellationToken)
        {
            Context.StartTimer("refresh", dueTime: TimeSpan.Zero, period: TimeSpan.FromSeconds(5), RefreshAsync);
        }

        private async Task RefreshAsync() => State = 10;
    }

    public sealed class CartState
    {
        public List<Item> Items { get; } = [];
    }

    public sealed class Product : ReplicatedActor<int>, IProduct
    {
        public async Task<bool> Reserve(int count)
        {
            if (count > State) return false;
            State -= count;
            return true;
        }

        public async Task Release(int count) => State += count;

        protected override int NewState() => 10;
    }

    public sealed class Cart(IPrices prices) : ReplicatedActor<CartState>, ICart
    {
        public async Task<bool> Add(string product, int count, CancellationToken cancellationToken)
        {
            var item = new Item(product, count, await prices.GetAsync(product, cancellationToken));
            if (!await Context.Get<IProduct>(product).Reserve(count)) return false;

            State.Items.Add(item);
            Context.Publish(new ItemAdded(item));
            Context.RemindAt<ICart>("expire", Context.UtcNow.AddDays(1), self => self.Expire());
            return true;
        }

        public async Task Expire()
        {
            foreach (var item in State.Items)
                Context.Tell(Context.Get<IProduct>(item.Product), product => product.Release(item.Count));
            Context.Delete();
        }

        public async Task<Item[]> Items() => [.. State.Items];
    }

    public sealed class Audit : ReplicatedActor<int>, IAudit, IActorSubscriber<ItemAdded>
    {
        public Task Follow(ICart cart) => Context.SubscribeAsync<ItemAdded>(cart);

        public async Task OnEventAsync(ItemAdded value) => State += value.Item.Count;
    }

    public sealed class Account : ReplicatedActor<decimal>, IAccount
    {
        public async Task Deposit(decimal amount) => State += amount;

        [Transaction]
        public async Task Transfer(string to, decimal amount)
        {
            if (amount <= 0 || amount > State) throw new ActorRefusedException("Send what you have.");
            State -= amount;
            await Context.Get<IAccount>(to).Deposit(amount);
        }

        public async Task Pay(IAccount payee, decimal amount)
        {
            State -= amount;
            var refund = ActorCalls.CommandOf<IAccount>(self => self.Deposit(amount));
            Context.Tell(payee, other => other.Deposit(amount), ifRefused: refund);
            Context.Emit(new Receipt(amount));
        }

        public async Task Close() => Context.Delete();
    }

    [JsonDerivedType(typeof(Card), "card")]
    [JsonDerivedType(typeof(Voucher), "voucher")]
    public abstract record Payment;

    public sealed record Card(string LastDigits) : Payment;

    public sealed record Voucher(string Code) : Payment;

    public sealed class OnlyAdminsClose : IActorFilter
    {
        public Task OnIncomingAsync(ActorMessage message, Func<Task> proceed) =>
            message.Method?.Name == nameof(IAccount.Close) && RequestContext.User?.IsInRole("admin") != true
                ? throw new ActorRefusedException("Only an administrator closes an account.")
                : proceed();
    }

    public static void Configure(WebApplicationBuilder builder)
    {
        builder.UseRaft(raft => raft.AddActors(actors => actors.PlaceBy<Account>(name => name.Split('/')[0])));
        builder.Services.AddSingleton<IActorFilter, OnlyAdminsClose>();
    }

    public static void Deliver(WebApplicationBuilder builder, IMail mail)
    {
        builder.UseRaft(raft => raft.AddActors(actors => actors.Deliver<Receipt>(
            (receipt, id, token) => mail.SendAsync(receipt, id, token))));
    }

    public static void Configure(ReplicatedActorsOptions actors)
    {
        actors.Add<Account>().PlaceBy<Account>(name => name.Split('/')[0]);
        actors.Retry<Account>(new RetryPolicy { MaxAttempts = 5 });
    }

    public sealed record ContactV1(string Phone = "");

    [StateVersion(2)]
    public sealed record Contact(string[] Phones)
    {
        public Contact() : this([]) { }
    }

    public static void Migrate(ReplicatedActorsOptions actors)
    {
        actors.Migrate((ContactV1 old) => new Contact([old.Phone]), back: now => new ContactV1(now.Phones[0]));
    }

    public static void VerifyShapes()
    {
        ActorShapes.Verify("shapes.json", actors => actors.AddFrom(typeof(Cart).Assembly), typeof(ItemAdded));
        ActorShapes.Verify("shapes.json", actors => actors.Add<Account>());
    }

    public static async Task CallAsync(IActorClient actors, HttpRequest request)
    {
        await actors.Get<IAccount>("ann").WithIdempotencyKey(request.GetIdempotencyKey()).Deposit(5);
    }

    public static async Task WatchAsync(IActorClient actors, CancellationToken stop)
    {
        var cart = actors.Get<ICart>("ann");
        var (items, position) = await cart.ReadAsync(one => one.Items(), stop);
        await foreach (var (added, _) in cart.WatchAsync<ItemAdded>(after: position, stop))
            Console.WriteLine(added.Item.Product);
    }

    public static void Map(WebApplication app)
    {
        app.MapGet("/carts/{name}/events", (string name, IActorClient actors) =>
            actors.Get<ICart>(name).WatchAsync<ItemAdded>().ToServerSentEvents());
    }
}
