using System.Text.Json.Serialization;
using Raft.ReplicatedActors;
using Raft.Simulation.Workloads;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

/// <summary>Replicated actors that send each other messages, under all faults.</summary>
public sealed class ActorSimulationTests
{
    [Fact]
    public void Money_that_accounts_send_each_other_is_neither_lost_nor_doubled()
    {
        // tests/simulation-ranges.txt has many more.
        Assert.Empty(Accounts.Simulation.Run(new SeedRange(1, 2)));
    }

    /// <summary>A state that its bytes do not have in full is lost on each node at another time.</summary>
    [Fact]
    public void A_state_that_is_not_written_in_full_is_found()
    {
        var failures = Simulate.Actors(actors => actors.Add<Forgetful>())
            .Calls(random => ActorCall.To<Forgetful>($"a{random.Next(3)}", new Count()))
            .Run(new SeedRange(1, 3));
        Assert.All(failures, failure => Assert.Contains("Forgetful/a", failure, StringComparison.Ordinal));
    }

    [Fact]
    public void A_handler_that_fails_is_named()
    {
        var failures = Simulate.Actors(actors => actors.Add<Fragile>())
            .Calls(_ => ActorCall.To<Fragile>("ann", new Count()))
            .Run(new SeedRange(1, 1));
        Assert.Contains("a handler of Fragile/ann failed: Oh no.", Assert.Single(failures), StringComparison.Ordinal);
    }

    private sealed record Count : ICommand<int>;

    private sealed class ForgetfulState
    {
        [JsonIgnore]
        public int Count { get; set; }

        public int Odd { get; set; }

        public int Next() => Odd = ++Count % 2;
    }

    private sealed class Forgetful : ReplicatedActor<ForgetfulState>
    {
        public int Handle(Count count) => State.Next();
    }

    private sealed class Fragile : ReplicatedActor<ForgetfulState>
    {
        public int Handle(Count count) => throw new InvalidOperationException("Oh no.");
    }
}
