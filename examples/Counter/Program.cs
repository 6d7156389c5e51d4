var builder = WebApplication.CreateBuilder(args);
builder.UseRaft();
var app = builder.Build();
app.MapPost("/{name}", (IActorClient actors, string name) => actors.Get<ICounter>(name).Add(1));
app.Run();

public interface ICounter : IActor { Task<int> Add(int by); }
public class Counter : ReplicatedActor<int>, ICounter { public async Task<int> Add(int by) => State += by; }
