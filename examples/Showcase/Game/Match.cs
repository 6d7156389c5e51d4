using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Showcase.Game;

public interface IMatch : IActor
{
    Task Start(string first, string second);

    /// <summary>The result is "higher", "lower" or "right".</summary>
    Task<string> Guess(string player, int number);

    Task Tick();

    Task TimeIsUp();
}

public abstract record MatchEvent;

public sealed record Countdown(int Seconds) : MatchEvent;

public sealed record Ended(string? Winner, int Number) : MatchEvent;

public sealed record MatchState(IReadOnlyList<string> Players, int Number, DateTimeOffset End);

/// <summary>Two players have a minute to guess a number from 1 to 100. The winner gets both stakes.</summary>
public sealed class Match : ReplicatedActor<MatchState>, IMatch
{
    public async Task Start(string first, string second)
    {
        if (first == second) throw new ActorRefusedException($"{first} is already waiting for an opponent.");
        State = new MatchState([first, second], Context.Random.Next(1, 101), Context.UtcNow.AddMinutes(1));
        Context.RemindAt<IMatch>("end", State.End, self => self.TimeIsUp());
        StartCountdown();
    }

    public async Task<string> Guess(string player, int number)
    {
        if (!State.Players.Contains(player)) throw new ActorRefusedException($"{player} is not playing this match.");
        if (number != State.Number)
        {
            StartCountdown();
            return number < State.Number ? "higher" : "lower";
        }

        await EndAsync(player);
        return "right";
    }

    public async Task Tick() => Context.Publish(new Countdown((int)Math.Max(0, (State.End - Context.UtcNow).TotalSeconds)));

    public Task TimeIsUp() => EndAsync(winner: null);

    protected override MatchState NewState() => new([], 0, default);

    /// <summary>A timer is not stored: after a failover, the next guess starts it again. So the end is a reminder.</summary>
    private void StartCountdown() => Context.StartTimer<IMatch>("countdown", TimeSpan.FromSeconds(1), self => self.Tick());

    private async Task EndAsync(string? winner)
    {
        foreach (var player in State.Players) await Context.Get<IPlayer>(winner ?? player).Collect(1);
        Context.Publish(new Ended(winner, State.Number));
        Context.Delete();
    }
}
