using Akka.Hosting;
using Examples.Shared;
using Raft.Actors.AspNetCore;
using Raft.Actors.Hosting;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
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

var data = builder.Configuration["Data"]!;
builder.WebHost.UseUrls(self.Http);
builder.Services.AddAkka("seats", akka => akka
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .WithSqliteJournal(Path.Combine(data, self.Id))
    .WithRaftTls(Path.Combine(data, "certs"), tls => tls.CreateCertificates = true)
    .WithRaft<SeatPlan>("seats", options =>
    {
        options.NodeId = self.Id;
        options.Members = [.. nodes.Select(n => n.Member)];
    }));
builder.Services.AddRaftGroups();
builder.Services.AddSingleton<SeatsClient>();
builder.Services.AddHealthChecks();
builder.Services.AddOpenApi();
builder.Services.Configure<RouteHandlerOptions>(routes => routes.ThrowOnBadRequest = true);
builder.Services.ConfigureHttpJsonOptions(json =>
{
    json.SerializerOptions.RespectNullableAnnotations = true;
    json.SerializerOptions.RespectRequiredConstructorParameters = true;
});
builder.Services.AddRaftProblemDetails();

var app = builder.Build();
app.UseExceptionHandler();
app.MapOpenApi();
app.MapSeats();
app.MapRaft("/raft", options => (options.AllGroups, options.Diagnostics) = (true, true));
app.MapRaftHealthChecks();
return await app.RunNodeAsync();
