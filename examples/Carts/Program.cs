using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Carts;
using Examples.Shared;
using Raft.Hosting;

var builder = WebApplication.CreateBuilder(new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory });
var nodes = ServiceNode.All(builder.Configuration);
if (nodes.FirstOrDefault(n => n.Id == builder.Configuration["node"]) is not { } self)
{
    if (builder.Configuration["node"] is null) return await Instances.RunAsync(nodes, args);
    Console.Error.WriteLine($"--node must be {string.Join(" or ", nodes.Select(n => n.Id))}. Leave it out to start all.");
    return 2;
}

self.Configure(builder, "carts");
builder.Services.AddAkka("carts", akka => akka
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .AddHocon("akka.cluster { split-brain-resolver.stable-after = 5s, down-removal-margin = 5s }", HoconAddMode.Prepend)
    .WithClustering(new ClusterOptions { SeedNodes = [.. nodes.Select(n => $"akka.tcp://carts@{n.Raft}")] })
    .WithShardRegion<Cart>(
        "carts",
        name => Props.Create(() => new Cart(name)),
        HashCodeMessageExtractor.Create(maxNumberOfShards: 30, message => (message as CartRequest)?.Cart),
        new ShardOptions
        {
            StateStoreMode = StateStoreMode.Persistence,
            RememberEntities = true,
            RememberEntitiesStore = RememberEntitiesStore.Eventsourced,
        }));
builder.UseRaft(raft => raft.AddPersistence());

var app = builder.Build();
app.MapPut("/carts/{cart}/{item}", (string cart, string item, IRequiredActor<Cart> carts) => AskAsync(carts, new(cart, item)));
app.MapGet("/carts/{cart}", (string cart, IRequiredActor<Cart> carts) => AskAsync(carts, new(cart, Item: null)));
return await app.RunNodeAsync();

static async Task<IResult> AskAsync(IRequiredActor<Cart> carts, CartRequest request)
{
    try
    {
        return Results.Ok(await (await carts.GetAsync()).Ask<string[]>(request, TimeSpan.FromSeconds(3)));
    }
    catch (AskTimeoutException)
    {
        return Results.Problem("The cart did not answer. Repeat the request.", statusCode: StatusCodes.Status504GatewayTimeout);
    }
}
