using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>Asks all processes of a service, and returns an answer for each; null if it gives none in time.</summary>
internal delegate IEnumerable<Task<ProcessActivity?>> AskActivity(ActivityQuestion question, CancellationToken cancellationToken);

/// <summary>Merges what the leaders of a service say about their handlers, and follows waits from actor to actor.</summary>
/// <param name="names">The names of the first groups.</param>
/// <param name="router">Knows the groups.</param>
/// <param name="ask">Asks the processes.</param>
internal sealed class ActivityInspector(IReadOnlyList<string> names, Router router, AskActivity ask)
{
    private const int MaxOldest = 50;

    /// <summary>How often further actors of chains are asked for by name, and how many each time.</summary>
    private const int MaxRounds = 8;
    private const int MaxNamed = 32;

    public async Task<RunningCommands> GetRunningAsync(CancellationToken cancellationToken)
    {
        var answers = await AskAsync(new ActivityQuestion { Oldest = MaxOldest }, cancellationToken).ConfigureAwait(false);
        RunningInGroup[] all =
            [.. answers.Running.OrderByDescending(one => one.Age).ThenBy(one => one.Key, StringComparer.Ordinal)];
        RunningInGroup[] oldest = [.. all.Take(MaxOldest), .. LongestQueues.Of(all.Skip(MaxOldest))];
        return new RunningCommands(
            await FollowAsync(oldest, answers, cancellationToken).ConfigureAwait(false),
            answers.Count,
            [.. answers.Postponed.OrderBy(one => one.Key, StringComparer.Ordinal).Select(PostponedMessage.Of)],
            SilentIn(answers))
        {
            SlowCount = answers.Groups.Sum(group => (long)group.Slow),
            PostponedCount = answers.Groups.Sum(group => (long)group.Postponed),
        };
    }

    /// <summary>Adds what only the leader of its group knows about an actor.</summary>
    public async Task<InspectedActor> CompleteAsync(InspectedActor actor, int group, CancellationToken cancellationToken)
    {
        var key = ActorKey.Of(actor.Kind, actor.Name);
        var question = new ActivityQuestion { Oldest = MaxOldest, Actors = { key }, RunsOf = key };
        var answers = await AskAsync(question, cancellationToken).ConfigureAwait(false);
        if (answers.LeaderOf(group) is not { } leader) return actor;
        RunningInGroup[] own = [.. answers.Running.Where(one => one.Key == key).Take(1)];
        var runs = leader.Runs.Where(run => run.Group == group).ToLookup(run => run.Index);
        return actor with
        {
            HasLeaderAnswered = true,
            Running = (await FollowAsync(own, answers, cancellationToken).ConfigureAwait(false)).FirstOrDefault(),
            Postponed = [.. answers.Postponed.Where(one => one.Key == key).Select(PostponedMessage.Of)],
            Commands = [.. actor.Commands.Select(command => command.With(runs[command.Index.Value].FirstOrDefault()))],
        };
    }

    public async Task<MethodsOverview> GetMethodsAsync(CancellationToken cancellationToken)
    {
        var answers = await AskAsync(new ActivityQuestion { Methods = true }, cancellationToken).ConfigureAwait(false);
        var methods = answers.Processes.SelectMany(process => process.Methods)
            .GroupBy(one => (one.Kind, one.Method), (_, processes) => MethodOverview.Of([.. processes]))
            .OrderByDescending(one => (double)one.Failed / (one.Done + one.Refused + one.Failed))
            .ThenByDescending(one => one.Percentile99)
            .ThenBy(one => $"{one.Kind}.{one.Method}", StringComparer.Ordinal);
        var nodes = answers.Processes.OrderBy(one => one.Node, StringComparer.Ordinal).ToLookup(one => one.IsSilent);
        return new MethodsOverview([.. methods], [.. nodes[false].Select(one => one.Node)], SilentIn(answers))
        {
            SilentProcesses = [.. nodes[true].Select(one => one.Node)],
            OmittedMethods = nodes[false].Where(one => one.OmittedMethods > 0).DistinctBy(one => one.Node)
                .ToDictionary(one => one.Node, one => one.OmittedMethods, StringComparer.Ordinal),
        };
    }

    /// <summary>A query waits for no command of its actor.</summary>
    private static IEnumerable<string> HeldUpBy(RunningInGroup command) =>
        command.Wait == WaitInGroup.Query ? [] : command.Awaited;

    /// <summary>Returns a command and those that hold it up, as far as they are known. A cycle ends before it closes.</summary>
    private static List<RunningInGroup> ChainOf(RunningInGroup first, Dictionary<string, RunningInGroup?> known)
    {
        List<RunningInGroup> chain = [first];
        RunningInGroup? Next() => HeldUpBy(chain[^1]).Where(key => !chain.Exists(one => one.Key == key))
            .Select(key => known.GetValueOrDefault(key)).OfType<RunningInGroup>().MaxBy(one => one.Age);
        while (Next() is { } next) chain.Add(next);
        return chain;
    }

    private async Task<RunningCommand[]> FollowAsync(RunningInGroup[] commands, LeaderAnswers answers, CancellationToken stop)
    {
        Dictionary<string, RunningInGroup?> known = new(StringComparer.Ordinal);
        foreach (var one in answers.Running) known[one.Key] = one;
        var isComplete = answers.Count == known.Count;
        for (var round = 0; !isComplete && round < MaxRounds; round++)
        {
            var awaited = commands.SelectMany(one => ChainOf(one, known)).SelectMany(HeldUpBy);
            var question = new ActivityQuestion { Actors = { awaited.Except(known.Keys).Take(MaxNamed) } };
            if (question.Actors.Count == 0) break;
            var more = await AskAsync(question, stop).ConfigureAwait(false);
            foreach (var key in question.Actors) known[key] = more.Running.FirstOrDefault(one => one.Key == key);
        }

        RunningCommand Describe(RunningInGroup command) => RunningCommand.Of(command, names.NameOf(command.Group));
        return [.. commands.Select(one => Describe(one) with { Chain = [.. ChainOf(one, known).Skip(1).Select(Describe)] })];
    }

    /// <summary>Only leaders run commands, so a process that is down delays nothing but the figures of methods.</summary>
    private async Task<LeaderAnswers> AskAsync(ActivityQuestion question, CancellationToken cancellationToken)
    {
        var answers = new LeaderAnswers();
        await foreach (var asked in Task.WhenEach(ask(question, cancellationToken)).ConfigureAwait(false))
        {
            if (await asked.ConfigureAwait(false) is { } process) answers.Add(process);
            if (!question.Methods && SilentIn(answers).Length == 0) break;
        }

        return answers;
    }

    private string[] SilentIn(LeaderAnswers answers) =>
        [.. router.Owners.Where(group => answers.LeaderOf(group) is null).Select(names.NameOf)];

    /// <summary>The answers of the processes. If two lead a group, the one with the newer term does.</summary>
    private sealed class LeaderAnswers
    {
        private readonly Dictionary<int, (LedGroup Group, ProcessActivity Process)> _leaders = [];

        public List<ProcessActivity> Processes { get; } = [];

        public IEnumerable<LedGroup> Groups => _leaders.Values.Select(leader => leader.Group);

        public long Count => Groups.Sum(group => (long)group.Running);

        public IEnumerable<RunningInGroup> Running =>
            Processes.SelectMany(process => process.Running.Where(one => ReferenceEquals(LeaderOf(one.Group), process)));

        public IEnumerable<PostponedInGroup> Postponed =>
            Processes.SelectMany(process => process.Postponed.Where(one => ReferenceEquals(LeaderOf(one.Group), process)));

        public ProcessActivity? LeaderOf(int group) => _leaders.GetValueOrDefault(group).Process;

        public void Add(ProcessActivity process)
        {
            Processes.Add(process);
            foreach (var group in process.Groups)
            {
                if (!_leaders.TryGetValue(group.Number, out var other) || other.Group.Term < group.Term)
                    _leaders[group.Number] = (group, process);
            }
        }
    }
}
