using System.Text.Json.Serialization;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>A class that can't be a replicated actor is rejected at the start, with the reason.</summary>
public sealed partial class DefinitionTests
{
    private static readonly ReplicatedActorsOptions Options = new();

    [Fact]
    public void The_message_says_what_is_wrong()
    {
        Rejects<Asynchronous>("returns Int64, but the message says Int32");
        Rejects<Forgetful>("has the field _count, which is not replicated");
        Rejects<Idle>("handles nothing");
        Rejects<Stateless>("needs a public constructor without parameters");
        Rejects<Talkative>("needs a message that is an ICommand");
        Rejects<Curious>("may have only the message, an ActorContext and a CancellationToken");
        Rejects<StaticOne>("is static");
    }

    /// <summary>Such an actor would forget a part of its state when it is not used for a while.</summary>
    [Fact]
    public void What_JSON_would_not_read_as_it_was_written_is_rejected()
    {
        const string Nothing = "";
        Loses<WithFunction>("JSON does not keep WithFunction._rule: use another type than Func`1");
        Loses<(int, List<WithFunction>)?>("JSON does not keep WithFunction._rule");
        Loses<PrivateSetter>(Nothing);
        Loses<Hidden>(Nothing);
        Loses<System.Numerics.Vector2>(Nothing);
        Loses<Renamed>(Nothing);
        Loses<GetterOnly>(Nothing);
        Loses<(int, int)?>(Nothing);
        Loses<(int, PrivateSetter)?>(Nothing);
        Loses<Keeps>(Nothing);
        Loses<Populated>(Nothing);
    }

    [Fact]
    public void A_generated_context_must_have_all_types()
    {
        var options = new ReplicatedActorsOptions { Codec = new JsonRaftCodec(CircleJson.Default) }.Add<Answers<Circle>>();
        options.ToCatalog();
        options.Add<Account>();
        Assert.StartsWith(
            "The codec does not know Deposit: add [JsonSerializable(typeof(Deposit))]",
            Assert.Throws<ActorDefinitionException>(() => options.ToCatalog()).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Two_actors_of_one_name_are_rejected()
    {
        var options = new ReplicatedActorsOptions().Add<Account>();
        Assert.Contains(
            "two actors named Account",
            Assert.Throws<ActorDefinitionException>(() => options.Add<Impostor>()).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_message_that_an_actor_does_not_handle_is_not_sent()
    {
        using var bank = new Bank();
        await Assert.ThrowsAsync<ActorDefinitionException>(() => bank["ann"].AskAsync(new Count()));
        await Assert.ThrowsAsync<ActorDefinitionException>(() => bank.Actors.Get<Idle>("ann").AskAsync(new Count()));
        Assert.Equal(0, bank.Machine.Version);
    }

    /// <summary>The state of every actor is where this function says.</summary>
    [Fact]
    public void The_group_of_an_actor_never_changes() => Assert.Equal(
        (14, 10),
        (Slot.FirstOwnerOf(Slot.Of(ActorKey.Of("Account", "ann"), 16)),
            Slot.FirstOwnerOf(Slot.Of(ActorKey.Of("Account", "bob"), 16))));

    private static void Rejects<TActor>(string why)
        where TActor : ReplicatedActor, new()
    {
        var rejected = Assert.Throws<ActorDefinitionException>(() => Options.Add<TActor>());
        Assert.Contains(why, rejected.Message, StringComparison.Ordinal);
    }

    /// <summary>The type is the result of a command; a state and a message are read in the same way.</summary>
    private static void Loses<T>(string why)
    {
        var rejected = Record.Exception(() => new ReplicatedActorsOptions().Add<Answers<T>>().ToCatalog());
        Assert.StartsWith(why, rejected?.Message ?? "", StringComparison.Ordinal);
        Assert.Equal(why.Length > 0, rejected is ActorDefinitionException);
    }

    public sealed record Count : ICommand<int>;

    public sealed record Fetch<T> : ICommand<T>;

    public sealed class Answers<T> : ReplicatedActor<AccountState>
    {
        public T Handle(Fetch<T> fetch) => default!;
    }

    public sealed class PrivateSetter
    {
        public int Balance { get; private set; }

        public void Deposit(int amount) => Balance += amount;
    }

    public sealed class WithFunction
    {
        private Func<int> _rule = () => 1;

        public int Replace(Func<int> rule) => (_rule = _rule + rule)();
    }

    public sealed class Hidden
    {
        private int _balance;

        public int Deposit(int amount) => _balance += amount;
    }

    public sealed class GetterOnly
    {
        public IList<string> Names { get; } = [];
    }

    public sealed class Renamed(int value)
    {
        public int Balance { get; } = value;
    }

    public sealed class Keeps(int balance, string name)
    {
        private readonly int _length = name?.Length ?? throw new ArgumentNullException(nameof(name));

        public int Balance { get; } = balance;

        public string Name { get; } = name;

        public int Twice => Balance * _length;

        [JsonIgnore]
        public int Cached { get; private set; }

        [JsonInclude]
        public Guid Id { get; private set; }

        public void Forget() => (Cached, Id) = (0, default);
    }

    public sealed class Populated
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public IList<Shape> Shapes { get; } = [];
    }

    [JsonDerivedType(typeof(Circle), "circle")]
    public abstract record Shape;

    public sealed record Circle(double Radius) : Shape;

    public sealed record Look : IQuery<int>;

    public sealed record State(int Number);

    public sealed class Asynchronous : ReplicatedActor<AccountState>
    {
        public Task<long> Handle(Count count) => Task.FromResult(1L);
    }

    public sealed class Forgetful : ReplicatedActor<AccountState>
    {
        private int _count;

        public int Handle(Count count) => ++_count;
    }

    public sealed class Idle : ReplicatedActor<AccountState>;

    public sealed class Stateless : ReplicatedActor<State>
    {
        public int Handle(Count count) => State.Number;
    }

    public sealed class Talkative : ReplicatedActor<AccountState>
    {
        public int Handle(string text) => text.Length;
    }

    public sealed class Curious : ReplicatedActor<AccountState>
    {
        public int Handle(Look look, string name) => name.Length;
    }

    public sealed class StaticOne : ReplicatedActor<AccountState>
    {
        public static int Handle(Count count) => 1;
    }

    [JsonSerializable(typeof(AccountState))]
    [JsonSerializable(typeof(Circle))]
    [JsonSerializable(typeof(Fetch<Circle>))]
    internal sealed partial class CircleJson : JsonSerializerContext;

    [StoredName("Account")]
    public sealed class Impostor : ReplicatedActor<AccountState>
    {
        public int Handle(Count count) => 1;
    }
}
