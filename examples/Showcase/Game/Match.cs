using Raft.ReplicatedActors;

namespace Showcase.Game;

public sealed record Start(string First, string Second) : ICommand;

/// <summary>The result is "higher", "lower" or "right".</summary>
public sealed record Guess(string Player, int Number) : ICommand<string>;

public sealed record Tick : ICommand;

public sealed record TimeIsUp : ICommand;

public abstract record MatchEvent;

public sealed record Countdown(int Seconds) : MatchEvent;

public sealed record Ended(string? Winner, int Number) : MatchEvent;

public sealed record MatchState(IReadOnlyList<string> Players, int Number, DateTimeOffset End);

/// <summary>Two players have a minute to guess a number from 1 to 100. The winner gets both stakes.</summary>
public sealed class Match : ReplicatedActor<MatchState>
{
    public void Handle(Start start, ActorContext context)
    {
        if (start.First == start.Second) throw new ActorRefusedException($"{start.First} is already waiting for an opponent.");
        State = new MatchState([start.First, start.Second], context.Random.Next(1, 101), context.UtcNow.AddMinutes(1));
        context.RemindAt("end", State.End, new TimeIsUp());
        StartCountdown(context);
    }

    public string Handle(Guess guess, ActorContext context)
    {
        if (!State.Players.Contains(guess.Player)) throw new ActorRefusedException($"{guess.Player} is not playing this match.");
        if (guess.Number != State.Number)
        {
            StartCountdown(context);
            return guess.Number < State.Number ? "higher" : "lower";
        }

        End(guess.Player, context);
        return "right";
    }

    public void Handle(Tick tick, ActorContext context) =>
        context.Publish(new Countdown((int)Math.Max(0, (State.End - context.UtcNow).TotalSeconds)));

    public void Handle(TimeIsUp timeIsUp, ActorContext context) => End(winner: null, context);

    protected override MatchState NewState() => new([], 0, default);

    /// <summary>A timer is not stored: after a failover, the next guess starts it again. So the end is a reminder.</summary>
    private static void StartCountdown(ActorContext context) =>
        context.StartTimer("countdown", TimeSpan.FromSeconds(1), new Tick());

    private void End(string? winner, ActorContext context)
    {
        foreach (var player in State.Players) context.Tell<Player>(winner ?? player, new Collect(1));
        context.Publish(new Ended(winner, State.Number));
        context.Delete();
    }
}
