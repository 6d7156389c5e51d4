using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>An actor begins with its first change, from a state of its own, and takes none after its deletion.</summary>
public sealed class ExistenceTests : IDisposable
{
    private readonly Bank _bank =
        new(actors => actors.Add<Basket>().Add<Member>().Add<Ticket>().Add<Order>().Add<Draft>().Add<Folder>(), decides: true);

    private ActorHandle<Basket> Ann => _bank.Actors.Get<Basket>("ann");

    [Theory]
    [InlineData("read", false)]
    [InlineData("cancel", false)]
    [InlineData("timer", false)]
    [InlineData("count", false)]
    [InlineData("add", true)]
    [InlineData("row", true)]
    [InlineData("assign", true)]
    [InlineData("remind", true)]
    [InlineData("publish", true)]
    [InlineData("emit", true)]
    [InlineData("tell", true)]
    public async Task A_command_creates_its_actor_only_if_it_stores_something(string step, bool creates)
    {
        await Ann.AskAsync(new Run([step]));

        Assert.Equal(creates, await Ann.AskAsync(new Exists()));
        Assert.Equal(creates, await _bank.Actors.ListAsync<Basket>().AnyAsync());
    }

    [Theory]
    [InlineData("id", true)]
    [InlineData("link", true)]
    [InlineData("name", false)]
    public async Task A_random_initial_value_is_stored_once_a_command_uses_the_state(string member, bool creates)
    {
        var ticket = _bank.Actors.Get<Ticket>("7");

        var answer = await ticket.AskAsync(new Run([member]));

        Assert.Equal(creates, await ticket.AskAsync(new Exists()));
        Assert.Equal(answer, await ticket.AskAsync(new Show(member)));
    }

    [Fact]
    public async Task A_query_of_an_actor_that_does_not_exist_misses_what_the_activation_has_changed() =>
        Assert.Equal("", await _bank.Actors.Get<Member>("ann").AskAsync(new Show("email")));

    [Fact]
    public async Task An_assignment_of_the_state_by_the_activation_creates_the_actor_as_one_by_the_handler_does()
    {
        using var bank = new Bank(actors => actors.Add<Tally>(), decides: true);
        var tally = bank.Actors.Get<Tally>("ann");

        await tally.AskAsync(new Run([]));

        Assert.Equal(["ann"], await bank.Actors.ListAsync<Tally>().ToListAsync());
    }

    [Fact]
    public async Task An_actor_that_does_not_exist_keeps_its_object_between_commands()
    {
        await Ann.AskAsync(new Run(["count"]));

        Assert.Equal("2: ", await Ann.AskAsync(new Run(["count"])));
        Assert.Equal("2: tea", await Ann.AskAsync(new Run(["add"])));
    }

    [Fact]
    public async Task A_late_change_to_the_state_of_such_an_object_is_not_stored()
    {
        await Ann.AskAsync(new Run(["leak"]));
        Basket.Leaked!.Items.Add("late");

        Assert.Equal("0: tea", await Ann.AskAsync(new Run(["add"])));
    }

    [Fact]
    public async Task A_new_actor_gets_a_copy_of_a_shared_new_state()
    {
        await Ann.AskAsync(new Run(["add"]));

        Assert.Equal("0: tea", await _bank.Actors.Get<Basket>("bob").AskAsync(new Run(["add"])));
        Assert.Empty(BasketState.Empty.Items);
    }

    [Fact]
    public async Task A_new_state_with_a_shared_part_is_copied()
    {
        await _bank.Actors.Get<Folder>("ann").AskAsync(new Run(["secret"]));

        Assert.Equal("tea", await _bank.Actors.Get<Folder>("bob").AskAsync(new Run(["tea"])));
    }

    [Fact]
    public async Task A_new_state_that_can_not_change_is_the_constant_itself()
    {
        var order = _bank.Actors.Get<Order>("7");

        Assert.Equal("placed", await order.AskAsync(new Run(["tea"])));
        Assert.Equal("already placed", await order.AskAsync(new Run(["tea"])));
    }

    [Fact]
    public async Task A_new_state_of_its_own_reaches_the_first_command_as_it_was_made() =>
        Assert.Equal("created: 2", await _bank.Actors.Get<Draft>("7").AskAsync(new Run(["tea", "jam"])));

    [Fact]
    public async Task A_new_state_need_not_be_valid_before_its_first_command() =>
        Assert.Equal("ann@example.com", await _bank.Actors.Get<Member>("ann").AskAsync(new Run(["ann@example.com"])));

    [Theory]
    [InlineData("add")]
    [InlineData("row")]
    [InlineData("element")]
    [InlineData("assign")]
    [InlineData("remind")]
    [InlineData("timer")]
    public async Task A_change_after_the_deletion_fails_the_command(string step)
    {
        await Ann.AskAsync(new Run(["add", "row"]));

        var run = Ann.AskAsync(new Run(["read", "delete", step, "delete"]));

        var failure = await Assert.ThrowsAsync<ActorFailedException>(() => run);
        Assert.Contains("after Context.Delete()", failure.Message, StringComparison.Ordinal);
        Assert.Equal("0: tea", await Ann.AskAsync(new Run(["read"])));
    }

    [Fact]
    public async Task A_command_may_change_its_actor_before_the_deletion_and_read_or_send_after_it()
    {
        await Ann.AskAsync(new Run(["row"]));

        var answer = await Ann.AskAsync(new Run(["add", "element", "remind", "delete", "read", "publish", "emit", "tell"]));

        Assert.Equal("0: tea", answer);
        Assert.False(await Ann.AskAsync(new Exists()));
    }

    public void Dispose() => _bank.Dispose();

    public sealed record Run(string[] Steps) : ICommand<string>;

    public sealed record Exists : IQuery<bool>;

    public sealed record Show(string Member) : IQuery<string>;

    public sealed class Line
    {
        public int Count { get; set; }
    }

    public sealed class BasketState
    {
        public static BasketState Empty { get; } = new();

        public List<string> Items { get; } = [];

        public StoredList<Line> Lines { get; } = [];
    }

    public sealed class Basket : ReplicatedActor<BasketState>
    {
        [NotStored]
        private int _count;

        public static BasketState? Leaked { get; private set; }

        public bool Handle(Exists exists) => Context.Exists;

        public string Handle(Run run)
        {
            foreach (var step in run.Steps) StepOf(step)();
            return $"{_count}: {string.Join(',', State.Items)}";
        }

        protected override BasketState NewState() => BasketState.Empty;

        private Action StepOf(string step) => step switch
        {
            "read" => () => _ = State.Lines.Sum(line => line.Count),
            "count" => () => _count++,
            "leak" => () => Leaked = State,
            "add" => () => State.Items.Add("tea"),
            "row" => () => State.Lines.Add(new Line()),
            "element" => () => State.Lines[0].Count++,
            "assign" => () => State = new BasketState(),
            "remind" => () => Context.Remind("later", TimeSpan.FromDays(1), new Run([])),
            "cancel" => () => Context.CancelReminder("later"),
            "timer" => () => Context.StartTimer("tick", TimeSpan.FromMinutes(1), new Run([])),
            "publish" => () => Context.Publish(new Line()),
            "emit" => () => Context.Emit(new Receipt("ann", 1)),
            "tell" => () => Context.Tell<Basket>("bob", new Run([])),
            _ => Context.Delete,
        };
    }

    public sealed record OrderState(IReadOnlyList<string> Items)
    {
        public static OrderState Empty { get; } = new([]);
    }

    public sealed class Order : ReplicatedActor<OrderState>
    {
        public string Handle(Run run)
        {
            if (State != OrderState.Empty) return "already placed";
            State = new OrderState(run.Steps);
            return "placed";
        }

        protected override OrderState NewState() => OrderState.Empty;
    }

    public sealed class DraftState
    {
        private readonly Dictionary<string, int> _known = [];

        public List<string> Items { get; } = [];

        public StoredList<Line> Lines { get; } = [];

        [JsonIgnore]
        public List<string> Pending { get; } = [];

        public int Total => _known.TryAdd("total", Items.Count) ? Items.Count : _known["total"];
    }

    public sealed class Draft : ReplicatedActor<DraftState>
    {
        public string Handle(Run run)
        {
            State.Items.AddRange(run.Steps);
            return $"{string.Join(',', State.Pending)}: {State.Total}";
        }

        protected override DraftState NewState() => new() { Pending = { "created" } };
    }

    public sealed record FolderState(ImmutableList<List<string>> Pages);

    public sealed class Folder : ReplicatedActor<FolderState>
    {
        private static readonly List<string> Blank = [];

        public string Handle(Run run)
        {
            State.Pages[0].AddRange(run.Steps);
            return string.Join(',', State.Pages[0]);
        }

        protected override FolderState NewState() => new([Blank]);
    }

    public sealed class MemberState
    {
        public string Email { get; set => field = value.Contains('@') ? value : throw new FormatException(); } = "";
    }

    public sealed class Member : ReplicatedActor<MemberState>
    {
        public string Handle(Run run) => State.Email = run.Steps[0];

        public string Handle(Show show) => State.Email;

        protected override Task OnActivateAsync(CancellationToken cancellationToken) =>
            Task.FromResult(State.Email = "nobody@example.com");
    }

    public sealed class Tally : ReplicatedActor<List<int>>
    {
        public string Handle(Run run) => "";

        protected override Task OnActivateAsync(CancellationToken cancellationToken) => Task.FromResult(State = []);
    }

    public sealed class TicketState
    {
        public Guid Id { get; set; } = Guid.NewGuid();

        public StoredList<Line> Lines { get; } = [];
    }

    public sealed class Ticket : ReplicatedActor<TicketState>
    {
        public bool Handle(Exists exists) => Context.Exists;

        public string Handle(Run run) => Handle(new Show(run.Steps[0]));

        public string Handle(Show show) => show.Member switch
        {
            "id" => $"{State.Id}",
            "link" => $"/tickets/{State.Id:N}",
            _ => Context.Name,
        };
    }
}
