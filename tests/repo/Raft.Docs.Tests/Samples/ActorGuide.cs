using System.Text.Json.Serialization;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.AspNetCore;
using Raft.Actors.Remote;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using TransactionAttribute = Raft.ReplicatedActors.TransactionAttribute;

namespace Raft.Docs.Tests.Samples;

/// <summary>The pages in docs/actors.</summary>
internal static class ActorGuide
{
    public interface IPrices
    {
        Task<decimal> GetAsync(string product, CancellationToken cancellationToken);
    }

    public sealed record Reserve(int Count) : ICommand<bool>;

    public sealed record AddItem(string Product, int Count) : ICommand<bool>;

    public sealed record Expire : ICommand;

    public sealed record GetItems : IQuery<Item[]>;

    public sealed record Item(string Product, int Count, decimal Price);

    public sealed record ItemAdded(Item Item);

    public sealed record Stock(int Count = 10);

    public sealed class CartState
    {
        public List<Item> Items { get; } = [];
    }

    public sealed class Product : ReplicatedActor<Stock>
    {
        public bool Handle(Reserve reserve)
        {
            if (reserve.Count > State.Count) return false;
            State = new Stock(State.Count - reserve.Count);
            return true;
        }
    }

    public sealed class Cart(IPrices prices) : ReplicatedActor<CartState>
    {
        public async Task<bool> Handle(AddItem add, ActorContext context, CancellationToken cancellationToken)
        {
            var price = await prices.GetAsync(add.Product, cancellationToken);
            var product = context.Get<Product>(add.Product);
            if (!await product.AskAsync(new Reserve(add.Count), cancellationToken: cancellationToken)) return false;

            var item = new Item(add.Product, add.Count, price);
            State.Items.Add(item);
            context.Publish(new ItemAdded(item));
            context.RemindAt("expire", context.UtcNow.AddDays(1), new Expire());
            return true;
        }

        public void Handle(Expire expire, ActorContext context)
        {
            foreach (var item in State.Items) context.Tell<Product>(item.Product, new Reserve(-item.Count));
            context.Delete();
        }

        public Item[] Handle(GetItems query) => [.. State.Items];
    }

    public sealed record Deposit(decimal Amount) : ICommand;

    public sealed record Transfer(string To, decimal Amount) : ICommand;

    public sealed class AccountState
    {
        public decimal Balance { get; set; }
    }

    public sealed class Account : ReplicatedActor<AccountState>
    {
        public void Handle(Deposit deposit) => State.Balance += deposit.Amount;

        [Transaction]
        public async Task Handle(Transfer transfer, ActorContext context)
        {
            if (transfer.Amount <= 0 || transfer.Amount > State.Balance) throw new ActorRefusedException("Send what you have.");
            State.Balance -= transfer.Amount;
            await context.Get<Account>(transfer.To).TellAsync(new Deposit(transfer.Amount));
        }
    }

    [JsonDerivedType(typeof(Card), "card")]
    [JsonDerivedType(typeof(Voucher), "voucher")]
    public abstract record Payment;

    public sealed record Card(string LastDigits) : Payment;

    public sealed record Voucher(string Code) : Payment;

    public sealed class FrozenAccounts : IActorFilter
    {
        public Task OnIncomingAsync(ActorMessage message, Func<Task> proceed) =>
            message.Body is Transfer && message.Name.StartsWith("frozen/", StringComparison.Ordinal)
                ? throw new ActorRefusedException("This bank makes no transfers at present.")
                : proceed();
    }

    public static void Configure(ReplicatedActorsOptions actors, WebApplicationBuilder builder)
    {
        actors.Add<Account>().PlaceBy<Account>(name => name.Split('/')[0]);
        actors.Retry<Account>(new RetryPolicy { MaxAttempts = 5 });
        builder.Services.AddSingleton<IActorFilter, FrozenAccounts>();
    }

    public sealed record ContactV1(string Phone = "");

    [StateVersion(2)]
    public sealed record Contact(string[] Phones)
    {
        public Contact() : this([]) { }
    }

    public static void AddActors(ReplicatedActorsOptions actors)
    {
        actors.Add<Account>();
        actors.Migrate((ContactV1 old) => new Contact([old.Phone]), back: now => new ContactV1(now.Phones[0]));
    }

    public static void VerifyShapes()
    {
        ActorShapes.Verify("shapes.json", AddActors, typeof(ItemAdded));
        ActorShapes.Verify("shapes.json", actors => actors.Add<Account>());
    }

    public static async Task ListAsync(IActorClient actors)
    {
        await foreach (var name in actors.ListAsync<Account>(prefix: "north/")) Console.WriteLine(name);
    }

    public static async Task WatchAsync(IActorClient actors, CancellationToken stop)
    {
        var cart = actors.Get<Cart>("ann");
        var (items, position) = await cart.ReadAsync(new GetItems(), stop);
        Console.WriteLine($"{items.Length} items so far");
        await foreach (var (added, _) in cart.WatchAsync<ItemAdded>(after: position, stop))
            Console.WriteLine($"and {added.Item.Product}");
    }

    public static void Map(WebApplication app)
    {
        app.MapGet("/carts/{name}/events", (string name, IActorClient actors) =>
            actors.Get<Cart>(name).WatchAsync<ItemAdded>().ToServerSentEvents());
    }
}

/// <summary>docs/actors/clients.md.</summary>
internal static class ActorClientGuide
{
    public static async Task RunAsync(ActorGuide.AddItem add)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateApplicationBuilder();
        builder.Services.AddAkka("shop", akka => akka
            .WithRaftTls("certs", tls => tls.ClientName = "web")
            .WithReplicatedActorsClient("carts", client =>
                client.Contacts = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053", "n3=10.0.0.3:4053"]));
        builder.Services.AddReplicatedActors();
        using var host = builder.Build();
        await host.StartAsync();

        var actors = host.Services.GetRequiredService<IActorClient>();
        await actors.Get<ActorGuide.Cart>("ann").AskAsync(add);
    }
}
