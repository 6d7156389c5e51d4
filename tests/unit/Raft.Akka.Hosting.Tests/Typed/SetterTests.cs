using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

/// <summary>A value that a command sets is stored even if it is the initial one, which the next build may change.</summary>
public sealed class SetterTests
{
    public interface IConsent : IActor
    {
        Task Choose(bool allows);

        Task Amend(bool allows);

        Task<bool> Allows();

        [ReadOnly]
        Task<bool> Exists();
    }

    [Fact]
    public void Setting_a_member_to_its_initial_value_creates_the_actor() => Host().Test(async test =>
    {
        await test.Actors.Get<IConsent>("ann").Choose(false);
        await test.Actors.Get<Consent>("bob").AskAsync(new Withhold());

        Assert.True(await test.Actors.Get<IConsent>("ann").Exists());
        Assert.True(await test.Actors.Get<IConsent>("bob").Exists());
    });

    [Fact]
    public void A_getter_and_a_command_that_returns_before_its_assignment_create_nothing() => Host().Test(async test =>
    {
        var ann = test.Actors.Get<IConsent>("ann");

        await ann.Allows();
        await ann.Amend(true);

        Assert.False(await ann.Exists());
    });

    private static ActorSimulation Host() => Simulate.Actors(actors => actors.Add<Consent>());

    public sealed record Withhold : ICommand<bool>;

    public sealed class Choice
    {
        public bool Allows { get; set; }

        public bool Withhold() => Allows = false;
    }

    public sealed class Consent : ReplicatedActor<Choice>, IConsent
    {
        public async Task Choose(bool allows) => State.Allows = allows;

        public async Task Amend(bool allows)
        {
            if (State.Allows || Context.Exists) State.Allows = allows;
        }

        public async Task<bool> Allows() => State.Allows;

        public async Task<bool> Exists() => Context.Exists;

        public bool Handle(Withhold withhold) => State.Withhold();
    }
}
