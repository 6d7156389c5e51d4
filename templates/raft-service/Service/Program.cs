using RaftApp;

var builder = WebApplication.CreateBuilder(args);
builder.UseRaft(raft => raft.AddStateMachine<Stock>("stock"));

var app = builder.Build();
app.MapGet("/", () => Results.LocalRedirect("~/raft/"));
app.MapGet("/stock/{item}", (string item, IRaftClient<Stock> stock) => stock.QueryAsync(new GetCount(item)));
app.MapPost("/stock/{item}", async (string item, int by, HttpRequest request, IRaftClient<Stock> stock) =>
{
    var result = await stock.ProposeAsync(new ChangeStock(item, by), request.GetIdempotencyKey());
    return result.Accepted ? Results.Ok(result) : Results.Conflict(result);
});
app.Run();
