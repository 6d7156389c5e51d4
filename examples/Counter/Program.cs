using Akka.Hosting;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddAkka("counters", akka => akka
    .WithSqliteJournal("data/n1")
    .WithRaftTls("data/certs", tls => tls.CreateCertificates = true)
    .WithReplicatedActors("counters", actors =>
    {
        actors.Add<Counter>();
        actors.Raft = raft =>
        {
            raft.NodeId = "n1";
            raft.Members = ["n1=127.0.0.1:4053"];
        };
    }));
builder.Services.AddReplicatedActors();

var app = builder.Build();
app.MapPost("/{name}", (string name, IActorClient actors) => actors.Get<Counter>(name).AskAsync(new Increase(1)));
app.MapGet("/{name}", (string name, IActorClient actors) => actors.Get<Counter>(name).AskAsync(new GetCount()));
app.Run();

internal sealed record Increase(int By) : ICommand<int>;

internal sealed record GetCount : IQuery<int>;

internal sealed record CounterState(int Count = 0);

internal sealed class Counter : ReplicatedActor<CounterState>
{
    public int Handle(Increase increase)
    {
        State = State with { Count = State.Count + increase.By };
        return State.Count;
    }

    public int Handle(GetCount query) => State.Count;
}
