using System.Diagnostics.CodeAnalysis;
using Raft.ReplicatedActors;

namespace Raft.Simulation.Transacting;

/// <summary>What a call does to its sheet.</summary>
internal enum Act { Read, Append, Refuse }

/// <summary>How a handler awaits its calls.</summary>
internal enum Pace { OneByOne, AllAtOnce, StartedTogether }

/// <summary>A call: it reads its sheet, makes the next calls, pauses for some milliseconds, and acts.</summary>
internal sealed record Visit(int Sheet, Act Act, int Pause, Pace Pace, IReadOnlyList<Visit> Next)
{
    public IEnumerable<Visit> Flatten() => Next.SelectMany(next => next.Flatten()).Prepend(this);

    public ICommand<string> ToCommand(int number) =>
        this is { Act: Act.Append, Next: [] } ? new AppendLine(number) : new Transact(number, this);
}

/// <summary>The number of a sheet's lines, the command that has appended the last one, and what it has read.</summary>
internal sealed record SheetState(int Lines = 0, int Command = 0, string Seen = "");

internal sealed record Transact(int Command, Visit Visit) : ICommand<string>;

internal sealed record Forward(int Command, Visit Visit) : ICommand<string>;

/// <summary>A plain command that changes nothing itself. It keeps its sheet busy while it awaits the real one.</summary>
internal sealed record Relay(int Command, Visit Visit) : ICommand<string>;

internal sealed record AppendLine(int Command) : ICommand<string>;

internal sealed record Survey(Visit Visit) : IQuery<string>;

internal sealed record CountLines : IQuery<string>;

/// <summary>An actor whose answers and refusals list the numbers of lines that it and its callees have found.</summary>
internal sealed class Sheet(TimeProvider time, SheetHistory history) : ReplicatedActor<SheetState>
{
    public const int Count = 6;

    [Transaction]
    public async Task<string> Handle(Transact transact, ActorContext context)
    {
        try
        {
            return await VisitAsync(transact.Command, transact.Visit, context).ConfigureAwait(true);
        }
        catch (OperationCanceledException) when (!context.CancellationToken.IsCancellationRequested)
        {
            // Some handlers swallow it, which must not make their run count.
            history.Deadlocked.Add(transact.Command);
            if (transact.Command % 2 == 0) throw;
            return Append(transact.Command, "a deadlock");
        }
    }

    public Task<string> Handle(Forward forward, ActorContext context) => VisitAsync(forward.Command, forward.Visit, context);

    [SuppressMessage("Performance", "CA1822", Justification = "A handler must be a method of the instance.")]
    public Task<string> Handle(Relay relay, ActorContext context) =>
        context.Get<Sheet>($"{relay.Visit.Sheet}").AskAsync(relay.Visit.ToCommand(relay.Command));

    public string Handle(AppendLine line) => Append(line.Command, $"{State.Lines}");

    [UsesOnlyActors]
    public Task<string> Handle(Survey survey, ActorContext context) => VisitAsync(command: 0, survey.Visit, context);

    [UsesOnlyActors]
    public string Handle(CountLines _) => $"{State.Lines}";

    private static async Task<string> CallAsync(int command, Visit visit, ActorContext context)
    {
        var sheet = context.Get<Sheet>($"{visit.Sheet}");
        try
        {
            return await (visit switch
            {
                { Act: Act.Read, Pause: 0, Next: [] } => sheet.AskAsync(new CountLines()),
                { Act: Act.Read } => sheet.AskAsync(new Survey(visit)),
                { Act: Act.Append, Pause: 0, Next: [] } => sheet.AskAsync(new AppendLine(command)),
                _ => sheet.AskAsync(new Forward(command, visit)),
            }).ConfigureAwait(true);
        }
        catch (ActorRefusedException refusal) when (visit.Act == Act.Refuse)
        {
            return refusal.Message;
        }
    }

    private async Task<string> VisitAsync(int command, Visit visit, ActorContext context)
    {
        var seen = $"{State.Lines}";
        var calls = visit.Next.Select(next => CallAsync(command, next, context));
        if (visit.Pace != Pace.OneByOne) calls = [.. calls];
        if (visit.Pace == Pace.AllAtOnce) await Task.WhenAll(calls).ConfigureAwait(true);
        foreach (var call in calls) seen += $" {await call.ConfigureAwait(true)}";
#pragma warning disable RS0030 // The time is that of the simulation.
        await Task.Delay(TimeSpan.FromMilliseconds(visit.Pause), time, context.CancellationToken).ConfigureAwait(true);
#pragma warning restore RS0030
        return visit.Act switch
        {
            Act.Read => seen,
            Act.Append => Append(command, seen),
            _ => throw new ActorRefusedException(seen),
        };
    }

    private string Append(int command, string seen) => (State = new SheetState(State.Lines + 1, command, seen)).Seen;
}
