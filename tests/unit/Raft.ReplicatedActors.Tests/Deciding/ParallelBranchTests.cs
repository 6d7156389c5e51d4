using Raft.ReplicatedActors.Inspection;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Handlers with parallel branches, under seeded orders of branches, commits, failures and failovers.</summary>
public sealed class ParallelBranchTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task In_any_order_each_command_takes_effect_once_and_gets_its_own_answer(bool isMessage) =>
        RunAsync(isMessage, seeds: 8);

    [Theory, Trait(Lane.Name, Lane.Soak)]
    [InlineData(false)]
    [InlineData(true)]
    public Task The_same_holds_for_more_seeds(bool isMessage) => RunAsync(isMessage, seeds: 40);

    private static async Task RunAsync(bool isMessage, int seeds)
    {
        for (var seed = 1; seed <= seeds; seed++)
        {
            using var story = new Story(new Random(seed), isMessage);
            await story.RunAsync();
            Assert.Equal((seed, "abcd", "abcd", "abcd"), (seed, story.Noted, story.Sorted("bob"), story.Sorted("dan")));
        }
    }

    /// <summary>Each branch notes its item with one actor, and passes the answer on to another.</summary>
    private sealed class Story(Random random, bool isMessage) : WorkerTests
    {
        private const int MaxFaults = 3;

        private readonly List<TaskCompletionSource> _waiting = [];
        private int _faults;

        public string Noted => TextOf("ann");

        public string Sorted(string name) => string.Concat(TextOf(name).Order());

        public async Task RunAsync()
        {
            var work = new Work(Script(async (state, context) =>
                state.Text = string.Concat(await Task.WhenAll("abcd".Select(item => BranchAsync(context, $"{item}"))))));
            _ = isMessage ? WorkAsync("cat", (_, context) => Task.FromResult(Tell(context, work))) : Get("ann").AskAsync(work);
            _ = Bank.BeginDelivery();
            for (var step = 0; step < 500 && TextOf("ann") == ""; step++) Step();
            Node.HoldsCommits = false;
            await Bank.DeliverAsync();
        }

        private static string Tell(ActorContext context, Work work)
        {
            context.Tell<Worker>("ann", work);
            return "";
        }

        private async Task<string> BranchAsync(ActorContext context, string item)
        {
            await WaitAsync();
            var answer = await context.Get<Worker>("bob").AskAsync(new Note(item));
            await WaitAsync();
            return await context.Get<Worker>("dan").AskAsync(new Note(answer));
        }

        private Task WaitAsync()
        {
            _waiting.Add(new TaskCompletionSource());
            return _waiting[^1].Task;
        }

        private void Step()
        {
            Node.HoldsCommits = true;
            var choice = random.Next(12);
            if (choice == 0 && _faults++ < MaxFaults)
            {
                Node.FailOver();
            }
            else if (choice < 8 && _waiting.Count > 0)
            {
                var next = _waiting[random.Next(_waiting.Count)];
                _waiting.Remove(next);
                if (choice == 1 && isMessage && _faults++ < MaxFaults) next.SetException(new IOException());
                else next.SetResult();
                Node.Run();
            }
            else if (Node.Uncommitted > 0)
            {
                Node.Commit(random.Next(1, 4));
            }
            else if (_waiting.Count == 0)
            {
                Pass(TimeSpan.FromSeconds(1));

                // A branch that fails before it has repeated its command leaves the others waiting for it.
                foreach (var parked in Failed().Where(one => one.Status == FailedMessageStatus.Parked && _faults > 1))
                    _ = Bank.Inspector.Messages.ResendAsync(parked.Kind, parked.Name, parked.Id);
            }
        }
    }
}
