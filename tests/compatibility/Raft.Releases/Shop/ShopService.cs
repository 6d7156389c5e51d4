using System.Security.Claims;
using Akka.Actor;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Hosting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Requests;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;

namespace Raft.Releases.Shop;

/// <summary>A sole node of <c>UseRaft</c> with all that it can host, and with automatic backups.</summary>
internal sealed class ShopService : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>What was written before the snapshots, and what is only in the logs.</summary>
    public static readonly string[] Halves = ["before", "after"];

    public static readonly ClaimsPrincipal Ann =
        new(new ClaimsIdentity([new(ClaimTypes.Name, "ann"), new(ClaimTypes.NameIdentifier, "7")], "test"));

    private static readonly Line[] Lines = [new("tea", 2.50m), new("grüße 世", -500)];

    private readonly IHost _host;

    private ShopService(IHost host) => (_host, Diary) = (host, host.Services.GetRequiredService<ActorSystem>().ActorOf<Diary>());

    public IActorRef Diary { get; }

    public IActorClient Actors => Get<IActorClient>();

    /// <summary>Starts the service, with the folders <c>data</c> and <c>backups</c> in a folder.</summary>
    public static async Task<ShopService> StartAsync(string folder, OrderCopy copy, Doors doors, params string[] settings)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new() { ApplicationName = typeof(ShopService).Assembly.GetName().Name });
        builder.Configuration.AddCommandLine(
        [
            $"Raft:Data={Path.Combine(folder, "data")}", $"Raft:Backup:To={Path.Combine(folder, "backups")}",
            "Raft:NodeId=n1", $"Raft:Members=n1=127.0.0.1:{Hosts.EmbeddedService.FreePort()}",
            "Raft:Actors:Groups=2", "Raft:SnapshotKeepEntries=0", "Raft:Client:RequestTimeout=60s", .. settings,
        ]);
        builder.Services.AddSingleton(doors);
        builder.UseRaft(raft => raft.AddStateMachine<Ledger>("ledger").AddLocks().AddPersistence().AddActors(actors => actors
            .PlaceBy<Order>(name => name.Split('/')[0])
            .Retry<Warehouse>(new RetryPolicy { MaxAttempts = 1 })
            .Retry<Payroll>(new RetryPolicy { MaxAttempts = 1 })
            .Project<Order, OrderState>("orders", _ => copy)));
        var host = builder.Build();
        await host.StartAsync();
        return new ShopService(host);
    }

    public T Get<T>()
        where T : notnull => _host.Services.GetRequiredService<T>();

    /// <summary>Sends commands with idempotency keys, so only the first call has an effect. Returns their answers.</summary>
    public async Task<List<string>> OrderAsync(string half)
    {
        List<string> answers = [$"{await Keyed(half, "plain").Place("bob", Lines, new Card("0042"))}"];
        try
        {
            await Keyed(half, "empty").Place("bob", [], new Card(""));
        }
        catch (ActorRefusedException refusal)
        {
            answers.Add(refusal.Message);
        }

        var booking = new Book(half, 100.0m, IsFinal: false);
        answers.Add($"{await Get<IRaftClient<Ledger>>().ProposeAsync(booking, IdempotencyKey.Parse(half))}");
        return answers;
    }

    /// <summary>Sends one more such command, with a request context.</summary>
    public async Task<string> OrderGiftAsync(string half, ClaimsPrincipal? user)
    {
        RequestContext.User = user;
        RequestContext.Set("tenant", "north");
        var voucher = new Voucher(Guid.AllBitsSet, Rest: null);
        return $"{await Keyed(half, "gift").Place("ann", [.. Lines, new(half, 0)], voucher, isGift: true)}";
    }

    /// <summary>Returns all that the service has, as texts that no serializer has written.</summary>
    public async Task<List<string>> ReadAsync()
    {
        var (orders, inspector) = (Actors.States<IOrder, OrderState>(), Get<ActorInspector>());
        List<string> facts =
        [
            $"ledger {await Get<IRaftClient<Ledger>>().QueryAsync("")}",
            $"diary {await Diary.Ask<string>("", Patience)}",
            $"by-status {await orders.By(o => o.Status).Is(Status.Shipped).CountAsync()}",
            $"by-customer {await orders.By(o => o.OfCustomer).For("ann").CountAsync()}",
            $"by-product {await orders.ByEach(o => o.Products).Is("tea").CountAsync()}",
            $"by-total {await orders.By(o => o.Total).Below(0).CountAsync()}",
        ];
        await foreach (var (order, _) in orders)
        {
            var reminders = (await inspector.FindAsync(nameof(Order), order.GetName())).Reminders.Select(one => one.Name);
            facts.Add($"order {order.GetName()} {await order.Describe()} | {string.Join(", ", reminders)}");
        }

        foreach (var half in Halves)
        {
            var events = Actors.Get<IOrder>($"{half}/plain").WatchAsync<Noted>(EventPosition.Oldest);
            facts.Add($"event {(await events.FirstAsync()).Event}");
            facts.Add($"key {Convert.ToHexString((await Get<KeyValueClient>().GetAsync(half)).Value!.Value.Span)}");
        }

        var failed = (await inspector.Messages.ListAsync()).Messages;
        return [.. facts, .. failed.Select(one => $"message {one.Name} {one.Id} {one.Status} {one.Behind}")];
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }

    private IOrder Keyed(string half, string name) =>
        Actors.Get<IOrder>($"{half}/{name}").WithIdempotencyKey(IdempotencyKey.Parse(half + name));
}
