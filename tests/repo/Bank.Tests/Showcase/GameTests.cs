using Raft.ReplicatedActors;
using Raft.Simulation;
using Raft.Simulation.Workloads;
using Showcase.Game;
using Xunit;

namespace Showcase.Tests;

public sealed class GameTests
{
    private readonly Match _match = new();
    private readonly ActorContext _start = new("eu/1");

    public GameTests() => _match.Handle(new Start("eu/ann", "eu/bob"), _start);

    [Fact]
    public void A_timer_counts_down_and_a_reminder_returns_the_stakes()
    {
        var (tick, end) = (new ActorContext("eu/1") { UtcNow = _start.UtcNow.AddSeconds(15) }, new ActorContext("eu/1"));

        _match.Handle(new Tick(), tick);
        _match.Handle(new TimeIsUp(), end);

        Assert.Equal(
            [
                new SetReminderAt("end", _start.UtcNow.AddMinutes(1), new TimeIsUp()),
                new StartTimer("countdown", TimeSpan.FromSeconds(1), new Tick()),
            ],
            _start.Actions);
        Assert.Equal([new PublishEvent(new Countdown(45))], tick.Actions);
        Assert.Equal(["eu/ann", "eu/bob"], Paid(end));
    }

    [Fact]
    public void The_player_who_guesses_the_number_gets_both_stakes()
    {
        var context = new ActorContext("eu/1");
        Assert.Throws<ActorRefusedException>(() => _match.Handle(new Guess("eu/carl", 1), context));

        var answer = Enumerable.Range(0, 101).Select(number => _match.Handle(new Guess("eu/bob", number), context))
            .First(answer => answer != "higher");

        Assert.Equal("right", answer);
        Assert.Equal(["eu/bob", "eu/bob"], Paid(context));
    }

    [Fact]
    public void No_fault_separates_a_stake_from_its_seat()
    {
        var failures = Simulate.Actors(actors => actors.AddGame().Groups = 1)
            .With(options => options with { Nodes = 3, Duration = TimeSpan.FromSeconds(5) })
            .Calls(random => random.Next(3) == 0
                ? ActorCall.To<Lobby>("eu", new Join($"p{random.Next(3)}"))
                : ActorCall.To<Match>($"eu/{random.Next(1, 4)}", new Guess($"eu/p{random.Next(3)}", random.Next(1, 101))))
            .Always(states => Stakes(states) == Seats(states) ? null : "a stake has no seat, or a seat no stake")
            .AtTheEnd(states => Seats(states) > 2 ? null : "hardly anybody has played")
            .Run(new SeedRange(1, 1));

        Assert.All(failures, Assert.Fail);
    }

    private static IEnumerable<string> Paid(ActorContext context) =>
        context.Actions.OfType<TellActor>().Where(tell => tell.Message is Collect(1)).Select(tell => tell.Name);

    private static int Stakes(ActorStates states) => states.Of<Player, PlayerState>().Values.Sum(player => player.Stakes);

    private static int Seats(ActorStates states) =>
        states.Of<Lobby, LobbyState>().Values.Sum(lobby => (2 * lobby.Started) + (lobby.Waiting is null ? 0 : 1));
}
