using Bank.Domain;
using Bank.Hosting;
using Bank.Http;
using Examples.Shared;
using Raft.Hosting;

var builder = WebApplication.CreateBuilder(new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory });
var nodes = ServiceNode.All(builder.Configuration);
var self = nodes.FirstOrDefault(node => node.Id == builder.Configuration["node"]);
if (self is null)
{
    Console.WriteLine($"Open {nodes[0].Http} in a browser. Press Ctrl-C to stop all nodes; their data is kept.");
    return await Instances.RunAsync(nodes, args);
}

var receipts = new Receipts(Path.Combine(builder.Configuration["Data"]!, "receipts"));
self.Configure(builder, "bank");
builder.UseRaft(raft => raft.AddActors(actors =>
{
    actors.Version = 2;
    actors.Groups = 4;
    actors.Deliver<Receipt>(receipts.SaveAsync);
}));
builder.Services.AddOpenApi();
builder.Services.AddCors();
builder.Services.Configure<RouteHandlerOptions>(routes => routes.ThrowOnBadRequest = true);
builder.Services.ConfigureHttpJsonOptions(json =>
{
    json.SerializerOptions.RespectNullableAnnotations = true;
    json.SerializerOptions.RespectRequiredConstructorParameters = true;
});

var app = builder.Build();
app.UseExceptionHandler();
app.UsePage(self, nodes);
app.MapOpenApi();
app.MapAccounts();
return await app.RunNodeAsync();
