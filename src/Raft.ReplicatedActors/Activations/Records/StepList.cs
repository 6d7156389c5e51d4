using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Records;

/// <summary>The steps of a record, and which earlier ones this run has claimed. The record's lock guards it.</summary>
internal sealed class StepList
{
    private readonly List<RunStep> _all = [];
    private readonly Dictionary<(StepKind Kind, string Actor, string Method), List<RunStep>> _unclaimed = [];
    private readonly List<RunStep> _retried = [];
    private readonly HashSet<ulong> _positions = [];

    /// <summary>The last number that each method of each receiver has got in this run.</summary>
    private readonly Dictionary<(StepKind Kind, string Actor, string Method), int> _numbers = [];
    private int _answers;

    /// <param name="parts">What earlier runs have left.</param>
    public StepList(IEnumerable<RecordPart> parts)
    {
        foreach (var part in parts) Add(part);
        foreach (var step in _all.Where(step => step.IsCommand || !step.IsDue))
        {
            if (!_unclaimed.TryGetValue(KeyOf(step.Step), out var same)) _unclaimed[KeyOf(step.Step)] = same = [];
            same.Add(step);
            Missing += step.MustRecur ? 1 : 0;
        }
    }

    public IReadOnlyList<RunStep> All => _all;

    /// <summary>The number of steps that must recur, and that this run has not made.</summary>
    public int Missing { get; private set; }

    public int Commands { get; private set; }

    public IEnumerable<RunStep> Unclaimed => _unclaimed.Values.SelectMany(same => same).OrderBy(step => step.Step.Number);

    /// <summary>
    /// Returns the first unclaimed step with the same receiver, method and arguments. One that is due comes last, or a handler
    /// that has overcome a failure by itself would send that command a second time.
    /// </summary>
    public RunStep? Find(RecordStep asked) => _unclaimed.GetValueOrDefault(KeyOf(asked)) is not { } same
        ? null
        : same.Find(one => !one.IsDue && one.Step.HasArgumentsOf(asked)) ?? same.Find(one => one.Step.HasArgumentsOf(asked));

    /// <summary>Returns the unclaimed steps of a kind that release 0.5 has left.</summary>
    public IReadOnlyList<RunStep> FormerOf(StepKind kind) => _unclaimed.GetValueOrDefault((kind, "", "")) ?? [];

    /// <summary>
    /// Whether a new command can follow from one that has failed before and has now taken effect, and replaces none that is left.
    /// </summary>
    public bool MayFollowRetry(RecordStep asked) => _retried.Exists(step => step.Answer is { HasResult: true })
        && _unclaimed.GetValueOrDefault(KeyOf(asked))?.Exists(step => step.MustRecur) != true;

    public void Claim(RunStep step)
    {
        if (step.IsDue || !step.Step.FirstId.IsEmpty) _retried.Add(step);
        _unclaimed[KeyOf(step.Step)].Remove(step);
        Missing -= step.MustRecur ? 1 : 0;
    }

    public RunStep Add(RecordStep step)
    {
        step.Number = _all.Count;
        Commands += step.Kind == StepKind.Command ? 1 : 0;
        _all.Add(new RunStep(step));
        return _all[^1];
    }

    /// <summary>Gives a new command an id that no other one has. It is the same in a run of release 0.5.</summary>
    public void Identify(RecordStep command, string caller, string identity)
    {
        var number = _numbers.GetValueOrDefault(KeyOf(command));
        string position;
        do position = Steps.PositionOf(command, caller, ++number);
        while (!_positions.Add(command.Position = Steps.Hash(position)));
        (command.Id, _numbers[KeyOf(command)]) = (RecordIds.Hash(position + identity), number);
    }

    public void OnAnswered(RunStep step, Outcome outcome) => (step.Answer, step.Order) = (outcome, ++_answers);

    /// <summary>
    /// Returns the steps that the next attempt makes anew: those that have failed, and the queries and refused commands on
    /// which no effect rests, because their answers may have caused the failure.
    /// </summary>
    public IEnumerable<int> Due()
    {
        // A command that was sent again keeps its number, so only the order of the answers shows what came first.
        int LastOf(Func<RunStep, bool> counts) => _all.Where(step => step.MustRecur && counts(step))
            .Max(step => step.Answer is null ? int.MaxValue : (int?)step.Order) ?? 0;
        var (lastEffect, lastUnrefused) = (LastOf(_ => true), LastOf(step => !step.IsRefused));
        return from step in _all
               where !step.IsDue && (step.IsLost ? !step.IsCommand
                   : step.IsRefused && step.IsCommand ? step.Order > lastUnrefused
                   : step.Answer?.IsFinal() == false || step.Order > lastEffect)
               select step.Step.Number;
    }

    private static (StepKind, string, string) KeyOf(RecordStep step) => (step.Kind, step.Actor, step.Method);

    private void Add(RecordPart part)
    {
        foreach (var step in part.Steps)
        {
            if (step.Number < _all.Count) _all[step.Number] = new RunStep(step);
            else Add(step);
            _all[step.Number].IsDoubtful = true;
            _positions.Add(step.Position);
        }

        foreach (var answer in part.Answers)
        {
            var step = _all[answer.Number];
            OnAnswered(step, Outcome.Parser.ParseFrom(answer.Outcome));
            (step.IsLost, step.IsDoubtful) = (answer.Outcome.IsEmpty, false);
        }

        foreach (var number in part.Due) _all[number].IsDue = true;
    }
}
