using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>What a handler has given to its context at the time of the call is what happens.</summary>
public sealed class SentMessageTests : IDisposable
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly List<int> _emitted = [];
    private readonly Script _script = new();
    private readonly Bank _bank;

    public SentMessageTests() => _bank = new Bank(
        actors => actors.Add<Sender>().Deliver<Batch>((batch, _, _) =>
        {
            _emitted.AddRange(batch.Items);
            return Task.CompletedTask;
        }),
        decides: true,
        services: new ServiceCollection().AddSingleton(_script));

    public static TheoryData<string> Ways => ["Tell", "ifRefused", "Remind", "RemindAt", "RemindEvery", "StartTimer", "Emit"];

    private ActorHandle<Sender> Ann => _bank.Actors.Get<Sender>("ann");

    public void Dispose() => _bank.Dispose();

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_message_that_is_changed_after_the_call_arrives_as_it_was_at_the_call(string way)
    {
        _script.Run = context => SendAndClear(context, Send(way));
        await Ann.TellAsync(new Act());

        _bank.Now += Second;
        _bank.Node.Run();
        await _bank.DeliverAsync();

        Assert.Equal([1, 2, 3], _emitted.Distinct().Concat(await Ann.AskAsync(new GetItems())));
    }

    [Fact]
    public async Task An_event_that_is_changed_after_the_call_is_published_as_it_was_at_the_call()
    {
        _script.Run = context => SendAndClear(context, Send("Publish"));
        await Ann.TellAsync(new Act());

        Assert.Equal([1, 2, 3], (await Ann.WatchAsync<Batch>(EventPosition.Oldest).FirstAsync()).Event.Items);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    [InlineData("Publish")]
    public void A_unit_test_sees_its_own_message_until_that_is_changed_and_then_a_copy_from_the_call(string way)
    {
        var (context, batch) = (new ActorContext("ann"), new Batch([1, 2, 3]));
        var actions = context.Actions;
        Send(way)(context, batch);
        Assert.Same(batch, MessageOf(Assert.Single(actions)));

        batch.Items.Clear();

        Assert.Equal([1, 2, 3], MessageOf(actions[0]).Items);
        Assert.Equal(actions[0], context.Actions[0]);
    }

    [Fact]
    public void A_unit_test_sees_a_message_that_JSON_cannot_write()
    {
        var context = new ActorContext("ann");

        context.Publish(typeof(int));

        Assert.Equal([new PublishEvent(typeof(int))], context.Actions);
    }

    [Fact]
    public async Task A_call_that_throws_leaves_nothing_of_its_action()
    {
        _script.Run = context =>
        {
            Assert.Throws<ActorDefinitionException>(
                () => context.Tell<Sender>("ann", new Batch([1]), ifRefused: new CloseRoom()));
            Assert.Throws<ActorDefinitionException>(() => context.Publish(new string('x', 200_000)));
            context.Tell<Sender>("ann", new Batch([2]));
        };

        await Ann.TellAsync(new Act());
        await _bank.DeliverAsync();

        Assert.Equal([2], await Ann.AskAsync(new GetItems()));
    }

    [Theory]
    [InlineData("returns")]
    [InlineData("throws")]
    [InlineData("times out")]
    public async Task The_context_of_a_handler_that_has_ended_throws(string how)
    {
        ActorContext kept = null!;
        _script.Run = context => kept = context;
        _script.End = how == "returns" ? Task.CompletedTask
            : how == "throws" ? Task.FromException(new FormatException())
            : new TaskCompletionSource().Task;
        var told = Ann.TellAsync(new Act());
        _bank.Now += TimeSpan.FromMinutes(1);
        _bank.Node.Run();
        Assert.Equal(how == "returns", await Record.ExceptionAsync(() => told) is null);

        Assert.All(Ways.Cast<string>().Append("Publish"), way =>
            Assert.Throws<InvalidOperationException>(() => Send(way)(kept, new Batch([]))));
        Assert.Throws<InvalidOperationException>(kept.Delete);
        Assert.Throws<InvalidOperationException>(() => kept.CancelReminder("r"));
        Assert.Throws<InvalidOperationException>(() => kept.StopTimer("t"));
    }

    [Fact]
    public async Task Of_tasks_that_send_while_the_handler_returns_exactly_the_calls_that_returned_take_effect()
    {
        Task<int[]> accepted = null!;
        using var begun = new CountdownEvent(3);
        int EmitUntilRefused(ActorContext context)
        {
            context.Emit(new Batch([1]));
            begun.Signal();
            var count = 1;
            while (count < 2000 && Record.Exception(() => context.Emit(new Batch([1]))) is null) count++;
            return count;
        }

        _script.Run = context =>
        {
            accepted = Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(() => EmitUntilRefused(context))));
            begun.Wait();
        };
        await Ann.TellAsync(new Act());
        var count = (await accepted).Sum();
        await _bank.DeliverAsync();

        // The bank delivers each effect twice.
        Assert.Equal(2 * count, _emitted.Count);
    }

    private static void SendAndClear(ActorContext context, Action<ActorContext, Batch> send)
    {
        var batch = new Batch([1, 2, 3]);
        send(context, batch);
        batch.Items.Clear();
    }

    private static Action<ActorContext, Batch> Send(string way) => way switch
    {
        "Tell" => (context, batch) => context.Tell<Sender>("ann", batch),
        "ifRefused" => (context, batch) => context.Tell<Sender>("bob", new Refuse(), batch),
        "Remind" => (context, batch) => context.Remind("r", Second, batch),
        "RemindAt" => (context, batch) => context.RemindAt("r", context.UtcNow + Second, batch),
        "RemindEvery" => (context, batch) => context.RemindEvery("r", Second, batch),
        "StartTimer" => (context, batch) => context.StartTimer("t", Second, batch),
        "Emit" => (context, batch) => context.Emit(batch),
        _ => (context, batch) => context.Publish(batch),
    };

    private static Batch MessageOf(ActorAction action) => (Batch)(action switch
    {
        TellActor tell => tell.IfRefused ?? tell.Message,
        SetReminder set => set.Message,
        SetReminderAt at => at.Message,
        SetReminderEvery every => every.Message,
        StartTimer start => start.Message,
        EmitEffect<Batch> emit => emit.Effect,
        _ => ((PublishEvent)action).Event,
    });

    public sealed record Batch(List<int> Items) : ICommand;

    public sealed record Act : ICommand;

    public sealed record Refuse : ICommand;

    public sealed record GetItems : IQuery<List<int>>;

    public sealed class Script
    {
        public Action<ActorContext> Run { get; set; } = _ => { };

        public Task End { get; set; } = Task.CompletedTask;
    }

    public sealed class Sender(Script script) : ReplicatedActor<List<int>>
    {
        public Task Handle(Act act, ActorContext context)
        {
            script.Run(context);
            return script.End;
        }

        public void Handle(Batch batch) => State.AddRange(batch.Items);

        public void Handle(Refuse refuse) => throw new ActorRefusedException("No.");

        public List<int> Handle(GetItems query) => State;
    }
}
