using Raft.ReplicatedActors.Tests.Fixtures;

namespace Raft.ReplicatedActors.Tests.Time;

public sealed record RingAt(string Name, DateTimeOffset Date, string Sound = "ring") : ICommand;

public sealed record RingEvery(string Name, TimeSpan Period, string Sound = "ring") : ICommand;

public sealed record RingAfter(string Name, TimeSpan Delay, string Sound = "ring") : ICommand;

public sealed record TickEvery(string Name, TimeSpan Period, string Sound = "ring") : ICommand;

public sealed record Silence(string Name) : ICommand;

public sealed record Ring(string Sound) : ICommand;

[FreesSpace]
public sealed record Hush : ICommand;

public sealed record HushAt(DateTimeOffset Date) : ICommand;

public sealed record Forward(string To, string Sound) : ICommand;

public sealed record GetRung : IQuery<string[]>;

public sealed record GetCounted : ICommand<int>;

public sealed record AlarmState
{
    public string[] Rung { get; init; } = [];
}

/// <summary>Writes down what rings, and when. Some sounds make it misbehave.</summary>
public sealed class Alarm : ReplicatedActor<AlarmState>
{
    [NotStored]
    private int _counted;

    public void Handle(RingAt set, ActorContext context) => context.RemindAt(set.Name, set.Date, new Ring(set.Sound));

    public void Handle(RingEvery set, ActorContext context) => context.RemindEvery(set.Name, set.Period, new Ring(set.Sound));

    public void Handle(RingAfter set, ActorContext context) => context.Remind(set.Name, set.Delay, new Ring(set.Sound));

    public void Handle(TickEvery set, ActorContext context) => context.StartTimer(set.Name, set.Period, new Ring(set.Sound));

    public void Handle(HushAt set, ActorContext context) => context.RemindAt("hush", set.Date, new Hush());

    public void Handle(Hush hush) => State = new AlarmState();

    public void Handle(Forward forward, ActorContext context) =>
        context.Tell<Alarm>(forward.To, new Ring(forward.Sound), ifRefused: new Ring("back"));

    public void Handle(Silence silence, ActorContext context)
    {
        context.CancelReminder(silence.Name);
        context.StopTimer(silence.Name);
    }

    public void Handle(Ring ring, ActorContext context)
    {
        switch (ring.Sound)
        {
            case "fail": throw new InvalidOperationException("broken");
            case "refuse": throw new ActorRefusedException("Not now.");
            case "count": _counted++; return;
            case "last": context.CancelReminder("bell"); break;
            case "delete": context.Delete(); return;
        }

        State = State with { Rung = [.. State.Rung, $"{ring.Sound} {(context.UtcNow - Alarms.Start).TotalSeconds}"] };
    }

    public int Handle(GetCounted query) => _counted;

    public string[] Handle(GetRung query) => State.Rung;
}

internal static class Alarms
{
    /// <summary>The date at which the time of a bank begins.</summary>
    public static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static Bank NewBank(int maxActive = 10, bool notesAttempts = false) =>
        new(options => options.Add<Alarm>(), maxActive, decides: true, notesAttempts: notesAttempts);

    public static Task TellAsync(this Bank bank, ICommand command, string name = "a") =>
        bank.Actors.Get<Alarm>(name).TellAsync(command);

    public static Task<string[]> RungAsync(this Bank bank, string name = "a") =>
        bank.Actors.Get<Alarm>(name).AskAsync(new GetRung());

    /// <summary>Sets the time to each of these seconds, and runs what is due.</summary>
    public static void At(this Bank bank, params double[] seconds)
    {
        foreach (var second in seconds)
        {
            bank.Now = TimeSpan.FromSeconds(second);
            bank.Node.Run();
        }
    }
}
