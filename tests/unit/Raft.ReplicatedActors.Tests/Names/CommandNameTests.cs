using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Effects;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Names;

public sealed record Relay : ICommand;

/// <summary>Commands and actors whose classes share a name.</summary>
public sealed class CommandNameTests : IDisposable
{
    private static readonly string[] Lines =
        ["order", "user", "array", "orders", "users", "nested order", "nested user", "open order", "open user"];

    private readonly List<Bank> _builds = [];

    public void Dispose() => _builds.ForEach(bank => bank.Dispose());

    [Fact]
    public async Task Each_command_of_a_caller_or_an_actor_reaches_its_own_handler()
    {
        var bank = Deploy(actors => actors.Add<Tenant>());

        foreach (var command in Tenant.Commands) await bank.Actors.Get<Tenant>("called").TellAsync(command);
        await bank.Actors.Get<Tenant>("sender").TellAsync(new Spread("told"));
        await bank.DeliverAsync();

        Assert.Equal(Lines, await LinesAsync<Tenant>(bank, "called"));
        Assert.Equal(Lines, await LinesAsync<Tenant>(bank, "told"));
    }

    [Fact]
    public async Task A_stored_message_reaches_its_handler_in_a_build_that_has_added_namesakes()
    {
        await Deploy(actors => actors.Add<SmallTenant>()).Actors.Get<SmallTenant>("sender").TellAsync(new Spread("t"));

        var bank = Deploy(actors => actors.Add<Tenant>());
        await bank.DeliverAsync();

        Assert.Equal(["order", "open order"], await LinesAsync<Tenant>(bank));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    public async Task A_stored_message_waits_in_a_build_that_has_only_a_namesake(int number)
    {
        var sender = Deploy(actors => actors.Add<Tenant>());
        await sender.Actors.Get<Tenant>("sender").TellAsync(new Spread("t"));

        var bank = Deploy(actors => actors.Add<SmallTenant>());
        await bank.DeliverAsync(bank.Node.Outbox.All.ElementAt(number));

        Assert.Empty(await LinesAsync<SmallTenant>(bank));
        Assert.Equal(FailedMessageStatus.Waiting, Assert.Single((await bank.Inspector.Messages.ListAsync()).Messages).Status);
    }

    [Theory]
    [InlineData("Put`1", """{"Value":{"Id":1,"Total":50}}""", "order")]
    [InlineData("Open", """{"Id":1}""", "open order")]
    public async Task A_message_of_a8431fab_waits_among_namesakes_and_is_handled_by_a_build_without(
        string type, string json, string line)
    {
        var both = Deploy(actors => actors.Add<Tenant>());
        var call = new Call { Kind = nameof(Tenant), Name = "t", Type = type, Message = ByteString.CopyFromUtf8(json) };
        await both.DeliverAsync(new Effect(Guid.AllBitsSet, TimeSpan.Zero, new ActorEffect { Call = call }.ToByteArray()));
        var waiting = Assert.Single((await both.Inspector.Messages.ListAsync()).Messages);

        var bank = Deploy(actors => actors.Add<SmallTenant>());

        Assert.StartsWith($"Tenant can't tell whether {type} is ", waiting.Error, StringComparison.Ordinal);
        Assert.Equal([line], await LinesAsync<SmallTenant>(bank));
    }

    [Fact]
    public async Task An_awaited_command_is_not_repeated_by_a_build_that_has_added_a_namesake()
    {
        var former = Deploy(actors => actors.Add<SmallTenant>().Add<Relayer<SmallTenant>>(), gate: new());
        var call = new Call { Kind = "Relayer`1", Name = "r", Type = nameof(Relay), Message = ByteString.CopyFromUtf8("{}") };
        var message = new Effect(Guid.AllBitsSet, default, new ActorEffect { Call = call }.ToByteArray());
        Assert.False(former.DeliverAsync(message).IsCompleted);

        var bank = Deploy(actors => actors.Add<Tenant>().Add<Relayer<Tenant>>());
        await bank.DeliverAsync(message);

        Assert.Equal(["order", "open order"], await LinesAsync<Tenant>(bank));
    }

    [Fact]
    public async Task A_command_that_a_handler_awaits_is_refused_by_a_build_that_has_only_a_namesake()
    {
        var receiver = Deploy(actors => actors.Add<SmallTenant>());
        using var caller = new Bank(actors => actors.Add<Tenant>().Add<UserRelayer>(), decides: true, groups: [receiver]);
        var relay = caller.Catalog.NewCommand();
        relay.Call = caller.Catalog.CallOf(caller.Catalog.KindOf(typeof(UserRelayer)), "r", new Relay(), key: null);

        var outcome = Outcome.Parser.ParseFrom((await caller.ProposeAsync(relay.ToByteArray(), default)).Result.Span);

        Assert.Empty(await LinesAsync<SmallTenant>(receiver));
        Assert.Contains(typeof(User).FullName!, $"{outcome}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Instantiations_of_a_generic_actor_are_different_kinds()
    {
        var bank = Deploy(actors => actors.Add<Shelf<Order>>().Add<Shelf<Order[]>>().Add<Shelf<User>>());

        await bank.Actors.Get<Shelf<Order>>("t").TellAsync(new Put<Order>(Tenant.Order));
        await bank.Actors.Get<Shelf<User>>("t").TellAsync(new Put<User>(Tenant.User));

        Assert.Equal(["Shelf<Order>/t", "Shelf<User>/t"], bank.Machine.Actors.Select(actor => actor.Key));
        Assert.Equal([$"{Tenant.User}"], await LinesAsync<Shelf<User>>(bank));
    }

    [Fact]
    public async Task The_only_instantiation_has_the_name_that_a8431fab_stored_and_must_keep_it_beside_another()
    {
        var only = Deploy(actors => actors.Add<Shelf<Order>>());
        await only.Actors.Get<Shelf<Order>>("t").TellAsync(new Put<Order>(Tenant.Order));

        var named = Deploy(actors => actors.Add<Shelf<Order>>("Shelf`1").Add<Shelf<User>>());
        Assert.Equal([$"{Tenant.Order}"], await LinesAsync<Shelf<Order>>(named));
        var unnamed = Deploy(actors => actors.Add<Shelf<Order>>().Add<Shelf<User>>());
        var refusal = await Assert.ThrowsAsync<ActorDefinitionException>(() => LinesAsync<Shelf<Order>>(unnamed));

        Assert.Equal("Shelf`1/t", Assert.Single(only.Machine.Actors).Key);
        Assert.Contains("call Add<…>(\"Shelf`1\")", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Two_kinds_that_would_share_a_name_are_refused() => Assert.StartsWith(
        "There are two actors named Shelf<Open>: name the newer one",
        Assert.Throws<ActorDefinitionException>(
            () => new ReplicatedActorsOptions().Add<Shelf<Orders.Open>>().Add<Shelf<Users.Open>>()).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData(" ")]
    [InlineData("a/b")]
    [InlineData("..")]
    [InlineData("a\nb")]
    public void A_name_that_could_not_be_part_of_a_key_is_refused(string name) =>
        Assert.Throws<ActorDefinitionException>(() => new ReplicatedActorsOptions().Add<Tenant>(name));

    private static Task<List<string>> LinesAsync<TActor>(Bank bank, string name = "t")
        where TActor : ReplicatedActor => bank.Actors.Get<TActor>(name).AskAsync(new GetLines());

    private Bank Deploy(Action<ReplicatedActorsOptions> configure, TaskCompletionSource? gate = null)
    {
        var services = new ServiceCollection().AddSingleton<Func<Task>>(() => gate?.Task ?? Task.CompletedTask);
        var bank = new Bank(configure, decides: true, services: services);
        if (_builds is [.., var former]) bank.TakeOver(former);
        _builds.Add(bank);
        return bank;
    }

    /// <summary>A build of the tenant without namesakes.</summary>
    [StoredName(nameof(Tenant))]
    public sealed class SmallTenant : ReplicatedActor<List<string>>
    {
        public void Handle(Spread spread, ActorContext context)
        {
            context.Tell<SmallTenant>(spread.To, new Put<Order>(Tenant.Order));
            context.Tell<SmallTenant>(spread.To, new Orders.Open(1));
        }

        public void Handle(Put<Order> put) => State.Add("order");

        public void Handle(Orders.Open open) => State.Add("open order");

        public List<string> Handle(GetLines query) => State;
    }

    public sealed class UserRelayer : ReplicatedActor<List<string>>
    {
        public Task Handle(Relay relay, ActorContext context) => context.Get<Tenant>("t").TellAsync(new Put<User>(Tenant.User));
    }

    public sealed class Relayer<TTenant>(Func<Task> wait) : ReplicatedActor<List<string>>
        where TTenant : ReplicatedActor
    {
        public async Task Handle(Relay relay, ActorContext context)
        {
            await context.Get<TTenant>("t").TellAsync(new Put<Order>(Tenant.Order));
            await context.Get<TTenant>("t").TellAsync(new Orders.Open(1));
            await wait();
        }
    }
}
