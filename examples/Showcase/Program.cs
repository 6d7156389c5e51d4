using Examples.Shared;
using Npgsql;
using Raft.Hosting;
using Showcase.Chat;
using Showcase.Game;
using Showcase.Shop;

var builder = WebApplication.CreateBuilder(new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory });
var nodes = ServiceNode.All(builder.Configuration);
if (builder.Configuration["room"] is { } room)
{
    var name = builder.Configuration["name"] ?? Environment.UserName;
    return await ChatConsole.RunAsync(room, name, nodes.Select(node => node.Member), builder.Configuration["Data"]!);
}

var self = nodes.FirstOrDefault(node => node.Id == builder.Configuration["node"]);
if (self is null)
{
    Console.WriteLine("Each node prints a link to its dashboard. Press Ctrl-C to stop all nodes; their data is kept.");
    return await Instances.RunAsync(nodes, args);
}

self.Configure(builder, "showcase");
var postgres = builder.Configuration.GetConnectionString("Orders") ?? "";
builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(postgres));
builder.Services.AddSingleton<IPayments, PrintedPayments>();
builder.UseRaft(raft => raft.AddActors(actors =>
{
    actors.AddGame();
    if (postgres.Length == 0) return;
    actors.Add<Order>().Project<Order, OrderState>(
        "orders", services => new OrderTable(services.GetRequiredService<NpgsqlDataSource>()));
}));
builder.Services.AddSignalR();

var app = builder.Build();
app.MapGet("/", () => Results.LocalRedirect("~/raft/"));
app.MapShop();
app.MapOrders();
app.MapCheckouts();
app.MapHub<ChatHub>("/chat");
app.MapGame();
return await app.RunNodeAsync();
