using Microsoft.Extensions.DependencyInjection;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

/// <summary>What a caller learns of a handler's exception, and what the next command finds.</summary>
public sealed class FailureTests
{
    public interface IGate : IActor
    {
        [Throws(typeof(ShortException))]
        Task Withdraw(int amount);

        Task Undeclared();

        Task Relay(IGate other);

        Task<int> Count(bool refuses);

        Task<int> Add(bool fails);

        Task<int> Stage(bool refuses);

        [Throws(typeof(ArgumentException))]
        Task Check(int amount);
    }

    [Fact]
    public void A_declared_exception_arrives_with_its_message_its_fields_and_its_data() => Host().Test(async test =>
    {
        var caught = await Assert.ThrowsAsync<ShortException>(() => test.Actors.Get<IGate>("a").Withdraw(7));

        Assert.Equal(("7 are missing.", 7, "a"), (caught.Message, caught.Missing, caught.Data["account"]));
    });

    [Fact]
    public void An_exception_of_dotnet_keeps_its_properties() => Host().Test(async test =>
    {
        var caught = await Assert.ThrowsAsync<ArgumentException>("amount", () => test.Actors.Get<IGate>("a").Check(1));

        Assert.Equal(new ArgumentException("Too much.", caught.ParamName).Message, caught.Message);
    });

    [Fact]
    public void Any_other_one_is_the_inner_exception_of_the_failure() => Host().Test(async test =>
    {
        var failed = await Assert.ThrowsAsync<ActorFailedException>(test.Actors.Get<IGate>("a").Undeclared);

        Assert.Equal(1, Assert.IsType<ShortException>(failed.InnerException).Missing);
    });

    [Fact]
    public void A_handler_catches_it_as_any_caller_does() => Host().Test(async test => Assert.Equal(
        "3 are missing.",
        (await Assert.ThrowsAsync<ActorRefusedException>(
            () => test.Actors.Get<IGate>("a").Relay(test.Actors.Get<IGate>("b")))).Message));

    [Fact]
    public void A_field_that_is_not_stored_outlasts_an_exception() => Host().Test(async test =>
    {
        var gate = test.Actors.Get<IGate>("a");
        await gate.Count(refuses: false);
        await Assert.ThrowsAsync<ActorRefusedException>(() => gate.Count(refuses: true));
        await Assert.ThrowsAsync<ActorFailedException>(gate.Undeclared);

        Assert.Equal(3, await gate.Count(refuses: false));
    });

    [Fact]
    public void It_also_counts_for_an_actor_that_no_command_has_created() => Host().Test(async test =>
    {
        var gate = test.Actors.Get<IGate>("a");
        for (var i = 0; i < 3; i++) await Assert.ThrowsAsync<ActorRefusedException>(() => gate.Count(refuses: true));

        Assert.Equal(4, await gate.Count(refuses: false));
    });

    [Fact]
    public void It_is_reset_if_it_may_mirror_a_change_that_was_undone_and_the_failure_says_so() => Host().Test(async test =>
    {
        var gate = test.Actors.Get<IGate>("a");
        await gate.Add(fails: false);

        var failed = await Assert.ThrowsAsync<ActorFailedException>(() => gate.Add(fails: true));

        Assert.Contains("Gate has reset _calls after Add threw", failed.Message, StringComparison.Ordinal);
        Assert.Equal(1, await gate.Add(fails: false));
    });

    [Fact]
    public void No_command_finds_what_a_refused_one_has_left_in_a_scoped_service() => Host().Test(async test =>
    {
        var gate = test.Actors.Get<IGate>("a");
        await Assert.ThrowsAsync<ActorRefusedException>(() => gate.Stage(refuses: true));

        Assert.Equal(1, await gate.Stage(refuses: false));

        // Only the object of an actor that exists could be kept.
        await gate.Add(fails: false);
        await Assert.ThrowsAsync<ActorRefusedException>(() => gate.Stage(refuses: true));
        Assert.Equal(1, await gate.Stage(refuses: false));
    });

    private static ActorSimulation Host() =>
        Simulate.Actors(actors => actors.Add<Gate>()).Services(services => services.AddScoped<UnitOfWork>());

    public sealed class ShortException(int missing) : Exception($"{missing} are missing.")
    {
        public int Missing { get; } = missing;
    }

    public sealed class UnitOfWork
    {
        public int Staged { get; set; }
    }

    public sealed class Gate(UnitOfWork work) : ReplicatedActor<int>, IGate
    {
        [NotStored]
        private int _calls;

        public Task Withdraw(int amount) => throw new ShortException(amount) { Data = { ["account"] = Context.Name } };

        public Task Check(int amount) => throw new ArgumentException("Too much.", nameof(amount));

        public Task Undeclared() => throw new ShortException(1);

        public async Task Relay(IGate other)
        {
            try
            {
                await other.Withdraw(3);
            }
            catch (ShortException e)
            {
                throw new ActorRefusedException(e.Message);
            }
        }

        public async Task<int> Count(bool refuses) => Unless(refuses, ++_calls);

        public async Task<int> Add(bool fails)
        {
            (State, _calls) = (State + 1, _calls + 1);
            return fails ? throw new InvalidOperationException("A bug.") : _calls;
        }

        public async Task<int> Stage(bool refuses) => Unless(refuses, ++work.Staged);

        private static int Unless(bool refuses, int result) => refuses ? throw new ActorRefusedException("No.") : result;
    }
}
