using Akka.Hosting;
using Examples.Shared;
using Raft.Actors.AspNetCore;
using Raft.Actors.Hosting;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.ReplicatedActors.Hosting;
using Showcase.Chat;
using Showcase.Game;
using Showcase.Shop;

var builder = WebApplication.CreateBuilder(new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory });
var data = builder.Configuration["Data"]!;
var certs = Path.Combine(data, "certs");
var nodes = ServiceNode.All(builder.Configuration);
string[] members = [.. nodes.Select(node => node.Member)];
if (builder.Configuration["room"] is { } room)
    return await ChatConsole.RunAsync(room, builder.Configuration["name"] ?? Environment.UserName, members, certs);

var self = nodes.FirstOrDefault(node => node.Id == builder.Configuration["node"]);
if (self is null)
{
    Console.WriteLine($"The dashboard is at {nodes[0].Http}/raft. Press Ctrl-C to stop all nodes; their data is kept.");
    return await Instances.RunAsync(nodes, args);
}

builder.WebHost.UseUrls(self.Http);
builder.Services.AddAkka("showcase", akka => akka
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .WithSqliteJournal(Path.Combine(data, self.Id))
    .WithRaftTls(certs, tls => tls.CreateCertificates = true)
    .WithReplicatedActors("showcase", actors =>
    {
        actors.Add<Cart>().Add<Product>().Add<Room>().AddGame();
        actors.Raft = raft => (raft.NodeId, raft.Members) = (self.Id, members);
    }));
builder.Services.AddReplicatedActors();
builder.Services.AddRaftGroups();
builder.Services.AddHealthChecks();
builder.Services.AddSignalR();
builder.Services.AddRaftProblemDetails();

var app = builder.Build();
app.UseExceptionHandler();
app.MapShop();
app.MapHub<ChatHub>("/chat");
app.MapGame();
app.MapRaftHealthChecks();
app.MapRaft("/raft", options => (options.AllGroups, options.Diagnostics, options.Actors) = (true, true, "showcase"));
return await app.RunNodeAsync();
