using Examples.Shared;
using Raft.Hosting;
using Seats.Domain;
using Seats.Http;

var builder = WebApplication.CreateBuilder(new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory });
var nodes = ServiceNode.All(builder.Configuration);
var self = nodes.FirstOrDefault(n => n.Id == builder.Configuration["node"]);
if (self is null && int.TryParse(builder.Configuration["instances"], out var count))
    return await Instances.RunAsync([.. nodes.Take(count)], args);
if (self is null)
{
    var names = string.Join(" or ", nodes.Select(n => n.Id));
    Console.Error.WriteLine($"Specify which node this is: --node {names}; or start all: --instances 3.");
    return 2;
}

self.Configure(builder, "seats");
builder.UseRaft(raft => raft.AddStateMachine<SeatPlan>("seats"));
builder.Services.AddSingleton<SeatsClient>();
builder.Services.AddOpenApi();
builder.Services.Configure<RouteHandlerOptions>(routes => routes.ThrowOnBadRequest = true);
builder.Services.ConfigureHttpJsonOptions(json =>
{
    json.SerializerOptions.RespectNullableAnnotations = true;
    json.SerializerOptions.RespectRequiredConstructorParameters = true;
});

var app = builder.Build();
app.UseExceptionHandler();
app.MapOpenApi();
app.MapSeats();
return await app.RunNodeAsync();
