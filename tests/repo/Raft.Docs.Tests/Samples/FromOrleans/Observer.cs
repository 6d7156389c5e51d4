using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation;
using Xunit;

namespace Raft.Docs.Tests.Samples.FromOrleans;

/// <summary>docs/from-orleans.md: a client that is called back.</summary>
public sealed class Observer
{
    [Fact]
    public void An_observer_is_called_once_for_each_event_and_in_order_through_failovers() => Simulate
        .Actors(actors => actors.Add<Chat>())
        .WithFailovers(new SeedRange(1, 2))
        .Test(async test =>
        {
            using var stop = new CancellationTokenSource();
            var chat = test.Actors.Get<IChat>("lobby");
            var screen = new Screen(stop);
            await chat.Say("before");

            var observed = ObserveAsync(chat, screen, stop.Token);
            await test.AdvanceAsync(TimeSpan.FromSeconds(10));
            foreach (var text in (string[])["one", "two", "three", "bye"]) await chat.Say(text);

            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => observed);
            Assert.Equal(["one", "two", "three", "bye"], screen.Lines);
        });

    private static async Task ObserveAsync(IChat chat, Screen observer, CancellationToken stop)
    {
        await foreach (var (said, _) in chat.WatchAsync<Said>(cancellationToken: stop))
            observer.Receive(said.Text);
    }

    internal sealed record Said(string Text);

    internal interface IChat : IActor
    {
        Task Say(string text);
    }

    internal sealed class Chat : ReplicatedActor<int>, IChat
    {
        public async Task Say(string text) => Context.Publish(new Said(text));
    }

    private sealed class Screen(CancellationTokenSource stop)
    {
        public List<string> Lines { get; } = [];

        public void Receive(string text)
        {
            Lines.Add(text);
            if (text == "bye") stop.Cancel();
        }
    }
}
