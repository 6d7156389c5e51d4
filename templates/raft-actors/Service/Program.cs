using RaftApp;

var builder = WebApplication.CreateBuilder(args);
builder.UseRaft();

var app = builder.Build();
app.MapGet("/", () => Results.LocalRedirect("~/raft/"));
app.MapGet("/stock/{item}", (string item, IActorClient actors) => actors.Get<IStock>(item).Count());
app.MapPost("/stock/{item}", async (string item, int by, HttpRequest request, IActorClient actors) =>
{
    var result = await actors.Get<IStock>(item).WithIdempotencyKey(request.GetIdempotencyKey()).Change(by);
    return result.Accepted ? Results.Ok(result) : Results.Conflict(result);
});
app.Run();
