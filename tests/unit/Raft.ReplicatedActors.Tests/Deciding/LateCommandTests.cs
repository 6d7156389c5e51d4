using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>A task that ann's handler has left behind sends bob a command at the moment when ann's state is written.</summary>
public sealed class LateCommandTests
{
    private static Action? _whileWritten;

    [Fact]
    public async Task It_fails_and_the_one_way_call_before_it_leaves_with_the_commit()
    {
        var (scripts, gate) = (new Scripts(), new TaskCompletionSource());
        using var bank = scripts.NewBank(options => options.Add<Sender>());
        Task? late = null;
        scripts.ByName["bob"] = async (state, _) =>
        {
            var isAhead = !gate.Task.IsCompleted;
            await gate.Task;
            return isAhead ? throw new IOException() : $"{++state.Count}";
        };
        scripts.ByName["ann"] = (_, context) =>
        {
            context.Add(new TellActor(typeof(Worker), "bob", new Work("bob")), isOneWayCall: true);
            var bob = context.Get<Worker>("bob");
            _whileWritten = () => late = bob.AskAsync(new Add(10));
            return Task.FromResult("");
        };

        await bank.Actors.Get<Sender>("ann").AskAsync(new Work("ann"));
        gate.SetResult();
        bank.Node.Run();
        await bank.DeliverAsync();

        Assert.Equal(1, await bank.Actors.Get<Worker>("bob").AskAsync(new GetCount()));
        await Assert.ThrowsAsync<OperationCanceledException>(() => late!);
    }

    public sealed class SenderState
    {
        public int Count
        {
            get
            {
                Interlocked.Exchange(ref _whileWritten, null)?.Invoke();
                return field;
            }
            set;
        }
    }

    public sealed class Sender(Scripts scripts) : ReplicatedActor<SenderState>
    {
        public Task<string> Handle(Work work, ActorContext context) => scripts.ByName[work.Script](new WorkerState(), context);
    }
}
