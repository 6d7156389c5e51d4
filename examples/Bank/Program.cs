using Akka.Hosting;
using Bank.Domain;
using Bank.Hosting;
using Bank.Http;
using Examples.Shared;
using Raft.Actors.AspNetCore;
using Raft.Actors.Hosting;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.ReplicatedActors.Hosting;

var builder = WebApplication.CreateBuilder(new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory });
var nodes = ServiceNode.All(builder.Configuration);
var self = nodes.FirstOrDefault(node => node.Id == builder.Configuration["node"]);
if (self is null)
{
    Console.WriteLine($"Open {nodes[0].Http} in a browser. Press Ctrl-C to stop all nodes; their data is kept.");
    return await Instances.RunAsync(nodes, args);
}

var data = builder.Configuration["Data"]!;
builder.WebHost.UseUrls(self.Http);
builder.Services.AddAkka("bank", akka => akka
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .WithSqliteJournal(Path.Combine(data, self.Id))
    .WithRaftTls(Path.Combine(data, "certs"), tls => tls.CreateCertificates = true)
    .WithReplicatedActors("bank", actors =>
    {
        actors.Version = 2;
        actors.Groups = 4;
        actors.Add<Account>().Add<Register>().Deliver<Receipt>(new Receipts(Path.Combine(data, "receipts")).SaveAsync);
        actors.Raft = raft =>
        {
            raft.NodeId = self.Id;
            raft.Members = [.. nodes.Select(node => node.Member)];
        };
    }));
builder.Services.AddReplicatedActors();
builder.Services.AddRaftGroups();
builder.Services.AddHealthChecks();
builder.Services.AddOpenApi();
builder.Services.AddCors();
builder.Services.Configure<RouteHandlerOptions>(routes => routes.ThrowOnBadRequest = true);
builder.Services.ConfigureHttpJsonOptions(json =>
{
    json.SerializerOptions.RespectNullableAnnotations = true;
    json.SerializerOptions.RespectRequiredConstructorParameters = true;
});
builder.Services.AddRaftProblemDetails();

var app = builder.Build();
app.UseExceptionHandler();
app.UsePage(self, nodes);
app.MapOpenApi();
app.MapAccounts();
app.MapRaftHealthChecks();
app.MapRaft("/raft", options => (options.AllGroups, options.Diagnostics, options.Actors) = (true, true, "bank"));
return await app.RunNodeAsync();
