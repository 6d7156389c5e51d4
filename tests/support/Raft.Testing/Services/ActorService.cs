using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Hosting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Xunit;

namespace Raft.Testing.Services;

/// <summary>A service with replicated actors, on one node with a journal in memory. It shows them at <c>/raft</c>.</summary>
public class ActorService : IAsyncLifetime
{
    private WebApplication _app = null!;

    public Uri Url { get; private set; } = null!;

    public IActorClient Actors => _app.Services.GetRequiredService<IActorClient>();

    public IServiceProvider Services => _app.Services;

    public async Task InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddHealthChecks();
        builder.Services.AddRaftGroups();
        builder.Services.AddReplicatedActors();
        builder.Services.AddOpenApi();
        builder.Services.AddAkka("bank", akka => akka
            .AddHocon(
                """
                akka { loglevel = OFF, stdout-loglevel = OFF }
                raft { election-timeout-min = 200ms, election-timeout-max = 400ms, heartbeat-interval = 40ms }
                raft.client.request-timeout = 25s
                """,
                HoconAddMode.Append)
            .WithReplicatedActors("bank", actors =>
            {
                actors.Groups = 2;
                Add(actors.Add<Account>());
                var port = RaftProcess.FreePorts(1);
                actors.Raft = raft =>
                {
                    raft.NodeId = "n1";
                    raft.Members = [$"n1=127.0.0.1:{port}"];
                    raft.AllowInMemoryJournal = true;
                };
            }));
        _app = builder.Build();
        _app.MapOpenApi();
        _app.MapOpenRaft("/raft", options => (options.AllGroups, options.Actors) = (true, "bank"));
        _app.MapOpenRaft("/group", options => options.Group = "bank-0");
        Map(_app);
        await _app.StartAsync();
        Url = new Uri(_app.Urls.Single());
        await Actors.Get<Account>("ann").AskAsync(new Deposit(5));
    }

    public async Task DisposeAsync() => await _app.DisposeAsync();

    /// <summary>Adds further kinds.</summary>
    protected virtual void Add(ReplicatedActorsOptions actors)
    {
    }

    /// <summary>Maps further endpoints.</summary>
    protected virtual void Map(WebApplication app)
    {
    }
}

public sealed record Deposit(int Amount) : ICommand<int>;

/// <param name="Balance">The money.</param>
/// <param name="Number">A number that JavaScript can't keep.</param>
public sealed record AccountState(int Balance = 0, long Number = 9_007_199_254_740_993);

/// <summary>An account that reminds itself of its interest, and takes no negative amounts.</summary>
public sealed class Account : ReplicatedActor<AccountState>
{
    public int Handle(Deposit deposit, ActorContext context)
    {
        if (deposit.Amount < 0) throw new ActorRefusedException("Deposit more than nothing.");
        context.Remind("interest", TimeSpan.FromDays(1), new Deposit(1));
        State = State with { Balance = State.Balance + deposit.Amount };
        return State.Balance;
    }
}
