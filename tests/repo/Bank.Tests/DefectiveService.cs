using Akka.Hosting;
using Bank.Tests.Backups;
using Bank.Tests.Deploys;
using Bank.Tests.Placement;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;

namespace Bank.Tests;

/// <summary>A node of a service whose handlers end their process. It notes their runs and its errors in a file.</summary>
internal static class DefectiveService
{
    public const string Notes = "notes.txt";

    private static readonly Lock Writing = new();
    private static string _notes = "";

    public static async Task Main(string[] args)
    {
        var builder = WebApplication.CreateSlimBuilder(args);
        await (args.Contains(DeployedService.Release) ? DeployedService.RunAsync(builder)
            : args.Contains(PlacedBank.Arguments[0]) ? PlacedBank.RunAsync(builder)
            : args.Contains(ArchivedBank.Arguments[0]) ? ArchivedBank.RunAsync(builder)
            : RunAsync(builder));
    }

    private static async Task RunAsync(WebApplicationBuilder builder)
    {
        var (settings, self, data) = (builder.Configuration, builder.Configuration["node"]!, builder.Configuration["Data"]!);
        _notes = Path.Combine(data, $"{self}.{Notes}");
        builder.WebHost.UseUrls(settings[$"Nodes:{self}:Http"]!);
        builder.Logging.ClearProviders().AddProvider(new ErrorNotes());
        builder.Services.AddReplicatedActors().AddHealthChecks();
        builder.Services.AddAkka("defects", akka => akka
            .WithSqliteJournal(Path.Combine(data, self))
            .WithRaftTls(Path.Combine(data, "certs"), tls => tls.CreateCertificates = true)
            .WithReplicatedActors("defects", actors =>
            {
                actors.Groups = 1;
                actors.Add<Defective>().Raft = raft =>
                {
                    raft.NodeId = self;
                    raft.Members = [.. settings.GetSection("Nodes").GetChildren().Select(node => $"{node.Key}={node["Raft"]}")];
                };
            }));
        var app = builder.Build();
        app.MapGet("/{defect}", SendAsync);
        Note("starts");
        await app.RunAsync();
    }

    public static void Note(string text)
    {
        lock (Writing) File.AppendAllText(_notes, $"{DateTimeOffset.UtcNow:T} {Path.GetFileName(_notes)}: {text}\n");
    }

    /// <summary>Has a message with a defect sent, once, and answers with the number of those that came back.</summary>
    private static async Task<IResult> SendAsync(string defect, bool? discards, IActorClient actors, ActorInspector inspector)
    {
        try
        {
            if (discards == true) await inspector.Messages.DiscardAllAsync(new() { Status = FailedMessageStatus.Parked });

            // Each defect has its own sender, whose later messages would wait behind it.
            var sender = actors.Get<Defective>($"sender of {defect}");
            await sender.TellAsync(new Send(defect), new IdempotencyKey(defect));
            return Results.Ok(await sender.AskAsync(new GetReturned()));
        }
        catch (RaftClientException)
        {
            return Results.StatusCode(StatusCodes.Status503ServiceUnavailable);
        }
    }

    private sealed class ErrorNotes : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel)) Note($"{formatter(state, exception)} {exception?.Message}");
        }

        public void Dispose()
        {
        }
    }
}

public sealed record Send(string Defect) : ICommand;

public sealed record Suffer(string Defect) : ICommand;

public sealed record Returned : ICommand;

public sealed record GetReturned : IQuery<int>;

public sealed record DefectiveState(int Returned = 0);

public sealed class Defective : ReplicatedActor<DefectiveState>
{
    public void Handle(Send send, ActorContext context) =>
        context.Tell<Defective>("receiver", new Suffer(send.Defect), ifRefused: new Returned());

    public void Handle(Suffer suffer)
    {
        DefectiveService.Note($"runs {suffer.Defect}");
        switch (suffer.Defect)
        {
            case "recursion": State = new DefectiveState(Recurse(0)); break;
            case "exit": Environment.Exit(1); break;
            case "failfast": Environment.FailFast("The handler gives up."); break;
        }
    }

    public void Handle(Returned returned) => State = new DefectiveState(State.Returned + 1);

    public int Handle(GetReturned query) => State.Returned;

    private static int Recurse(int depth) => Recurse(depth + 1) + 1;
}
