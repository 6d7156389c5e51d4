using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Inspection;
using Raft.Simulation;
using Raft.Simulation.Testing;

namespace Raft.Hosting.Tests.Typed;

/// <summary>One-way calls and events that their receiver refuses.</summary>
public sealed class RefusedCallTests
{
    private readonly List<string> _runs = [];

    public interface IWallet : IActor
    {
        Task Open();

        Task Send(IWallet target, bool thenOpens, bool thenRefuses = false);

        [Transaction]
        Task SendTogether(IWallet target, bool thenOpens, bool thenRefuses = false);

        [OneWay]
        Task Receive(int amount);

        Task Follow(IWallet other);

        Task Announce();

        Task<int> Count();

        [ReadOnly]
        Task<int> Balance();
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_one_way_call_is_kept_and_can_be_resent_also_if_it_was_sent_ahead(bool isAhead, bool isTransaction) =>
        Host().Test(async test =>
        {
            var (ann, bob) = (test.Actors.Get<IWallet>("ann"), test.Actors.Get<IWallet>("bob"));
            await (isTransaction ? ann.SendTogether(bob, isAhead) : ann.Send(bob, isAhead));
            await test.SettleAsync();
            var kept = await SingleAsync(test);
            Assert.Equal(("Receive", "No such wallet.", "Wallet/ann"), (kept.Message, kept.Error, kept.Sender));
            Assert.Equal(["bob"], _runs);

            await bob.Open();
            await test.Messages.ResendAsync(kept.Kind, kept.Name, kept.Id);
            await test.SettleAsync();

            Assert.Equal((-40, 40), (await ann.Balance(), await bob.Balance()));
            Assert.Empty((await test.Messages.ListAsync()).Messages);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Nothing_is_kept_of_one_that_was_sent_ahead_by_a_command_without_effect(bool isTransaction) =>
        Host().Test(async test =>
        {
            var (ann, bob) = (test.Actors.Get<IWallet>("ann"), test.Actors.Get<IWallet>("bob"));

            await Assert.ThrowsAsync<ActorRefusedException>(() => isTransaction
                ? ann.SendTogether(bob, thenOpens: true, thenRefuses: true)
                : ann.Send(bob, thenOpens: true, thenRefuses: true));
            await test.SettleAsync();

            Assert.Empty((await test.Messages.ListAsync()).Messages);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Under_failovers_it_is_kept_once_and_resending_repeats_no_awaited_command(bool isAhead) =>
        Host().WithFailovers(new SeedRange(1, 3)).Test(async test =>
        {
            var counted = test.Actors.Get<IWallet>("counted");
            await test.Actors.Get<IWallet>("ann").Send(counted, isAhead);
            await test.SettleAsync();
            var kept = await SingleAsync(test);

            await counted.Open();
            await test.Messages.ResendAsync(kept.Kind, kept.Name, kept.Id);
            await test.AdvanceAsync(TimeSpan.FromSeconds(40));

            Assert.Equal((40, 1), (await counted.Balance(), await test.Actors.Get<IWallet>("counter").Balance()));
        });

    [Fact]
    public void An_event_is_kept_by_its_subscriber() => Host().Test(async test =>
    {
        var ann = test.Actors.Get<IWallet>("ann");
        await test.Actors.Get<IWallet>("bob").Follow(ann);

        await ann.Announce();
        await test.SettleAsync();

        Assert.Equal("bob", (await SingleAsync(test)).Name);
    });

    private static async Task<FailedMessage> SingleAsync(ActorTest test) =>
        Assert.Single((await test.Messages.ListAsync(new() { Status = FailedMessageStatus.Refused })).Messages);

    private ActorSimulation Host() => Simulate
        .Actors(actors => actors.Add<Wallet>().PlaceBy<Wallet>(_ => "bank"))
        .Services(services => services.AddSingleton(_runs));

    public sealed record Announced;

    public sealed record WalletState(int Balance = 0, bool IsOpen = false);

    public sealed class Wallet(List<string> runs) : ReplicatedActor<WalletState>, IWallet, IActorSubscriber<Announced>
    {
        public async Task Open() => State = State with { IsOpen = true };

        public async Task Send(IWallet target, bool thenOpens, bool thenRefuses)
        {
            State = State with { Balance = State.Balance - 40 };
            await target.Receive(40);
            if (thenOpens) await Task.WhenAll(target.Open(), target.Open());
            if (thenRefuses) throw new ActorRefusedException("Not today.");
        }

        public Task SendTogether(IWallet target, bool thenOpens, bool thenRefuses) => Send(target, thenOpens, thenRefuses);

        public async Task Receive(int amount)
        {
            runs.Add(Context.Name);
            if (Context.Name == "counted") await Context.Get<IWallet>("counter").Count();
            if (!State.IsOpen) throw new ActorRefusedException("No such wallet.");
            State = State with { Balance = State.Balance + amount };
        }

        public Task Follow(IWallet other) => Context.SubscribeAsync<Announced>(other);

        public async Task Announce() => Context.Publish(new Announced());

        public async Task OnEventAsync(Announced value) => throw new ActorRefusedException("Not interested.");

        public async Task<int> Count() => (State = State with { Balance = State.Balance + 1 }).Balance;

        public async Task<int> Balance() => State.Balance;
    }
}
