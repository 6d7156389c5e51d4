using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Testing.Services;

/// <summary>A service that also has printers, whose messages are parked at once. <c>/ops</c> allows changes.</summary>
public sealed class PrinterService : ActorService
{
    private FailedMessages Messages => Services.GetRequiredService<ActorInspector>().Messages;

    /// <summary>Sends texts to a printer without paper, and waits until all are in its inbox.</summary>
    public async Task<FailedMessage> ParkAsync(string printer, params string[] texts)
    {
        await Actors.Get<Printer>("desk").TellAsync(new Pass(printer, texts));
        var behind = texts.Length - 1;
        return (await Eventually.GetAsync(() => ListAsync(printer), all => all is [var one] && one.Behind == behind))[0];
    }

    public async Task<IReadOnlyList<FailedMessage>> ListAsync(string printer) =>
        (await Messages.ListAsync(new() { Kind = nameof(Printer), Name = printer })).Messages;

    /// <summary>Waits until a printer has printed some texts, and no others.</summary>
    public Task PrintedAsync(string printer, string texts) =>
        Eventually.GetAsync(() => Actors.Get<Printer>(printer).AskAsync(new GetPrinted()), printed => printed == texts);

    protected override void Add(ReplicatedActorsOptions actors) =>
        actors.Add<Printer>().Retry<Printer>(new RetryPolicy { MaxAttempts = 1 });

    protected override void Map(WebApplication app) =>
        app.MapOpenRaft(
            "/ops", ops => (ops.AllGroups, ops.Actors, ops.AllowChanges, ops.Diagnostics) = (true, "bank", true, true));
}

public sealed record Pass(string To, string[] Texts) : ICommand;

public sealed record Print(string Text) : ICommand;

public sealed record Refill : ICommand;

public sealed record GetPrinted : IQuery<string>;

public sealed record PrinterState(bool HasPaper = false, string Printed = "", int Passed = 0);

/// <summary>Fails until it is refilled, with an error that quotes the message.</summary>
public sealed class Printer : ReplicatedActor<PrinterState>
{
    public void Handle(Pass pass, ActorContext context)
    {
        foreach (var text in pass.Texts) context.Tell<Printer>(pass.To, new Print(text));
        State = State with { Passed = State.Passed + pass.Texts.Length };
    }

    public void Handle(Print print) => State = State.HasPaper
        ? State with { Printed = $"{State.Printed} {print.Text}".Trim() }
        : throw new IOException($"No paper for {print.Text}.");

    public void Handle(Refill refill) => State = State with { HasPaper = true };

    public string Handle(GetPrinted query) => State.Printed;
}
