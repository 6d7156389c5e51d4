using Bank.Domain;
using Bank.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Raft.Actors.AspNetCore;
using Raft.Hosting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Slots;

namespace Bank.Tests.Backups;

/// <summary>A process with the bank's actors and routes, and tellers. It begins with two groups in state stores.</summary>
internal static class ArchivedBank
{
    /// <summary>Make the assembly run this service.</summary>
    public static readonly string[] Arguments =
    [
        "--archived=true", "--Raft:Placement=true", "--Raft:Actors:Groups=2", "--Raft:Actors:MaxGroups=2",
        "--Raft:StateStoreAfterBytes=1", "--Logging:LogLevel:Raft=Information", "--Logging:LogLevel:Akka=Information",
    ];

    public static async Task RunAsync(WebApplicationBuilder builder)
    {
        var (settings, self, data) = (builder.Configuration, builder.Configuration["node"]!, builder.Configuration["Data"]!);
        var members = settings.GetSection("Nodes").GetChildren().Select(node => $"{node.Key}={node["Raft"]}");
        (settings["Raft:NodeId"], settings["Raft:Data"], settings["Raft:Members"]) = (self, data, string.Join(',', members));
        using var crash = settings["Crash"] is null ? null : new CrashAtStart(Path.Combine(data, self));
        builder.WebHost.UseUrls(settings[$"Nodes:{self}:Http"]!);
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning)
            .AddSimpleConsole(log => (log.SingleLine, log.TimestampFormat) = (true, "HH:mm:ss.fff "));
        builder.UseRaft(raft => raft.AddActors(actors =>
        {
            actors.Version = 2;
            actors.Add<Account>().Add<Register>().Add<Teller>().Deliver<Receipt>((_, _, _) => Task.CompletedTask);
        }));

        var app = builder.Build();
        app.UseExceptionHandler();
        app.MapAccounts();
        app.MapPost("/api/tellers/{name}/transfers", (string name, PayInHalves pay, HttpRequest request, IActorClient actors) =>
            actors.Get<Teller>(name).TellAsync(pay, request.GetIdempotencyKey())).WithIdempotencyKey();
        app.MapPut("/api/tellers/{name}", (string name, IActorClient actors) => actors.Get<Teller>(name).TellAsync(new Visit()));
        app.MapPut("/api/groups/{count}", (int count, ActorSlots slots) => slots.SplitAsync(count));
        await app.RunAsync();
    }
}

public sealed record Visit : ICommand;

public sealed record PayInHalves(string To, decimal Amount) : ICommand;

/// <summary>Pays from the account of its name, so slowly that nearly every point finds its handler half done.</summary>
public sealed class Teller : ReplicatedActor<int>
{
    public void Handle(Visit visit) => State++;

    public async Task Handle(PayInHalves pay, ActorContext context)
    {
        await context.Get<Account>(context.Name).AskAsync(new Transfer(pay.To, pay.Amount / 2));
        await Task.Delay(TimeSpan.FromMilliseconds(500));
        await context.Get<Account>(context.Name).AskAsync(new Transfer(pay.To, pay.Amount / 2));
        State++;
    }
}
