using System.IO.Hashing;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Records;

/// <summary>
/// The record of a command's handler during one run: what earlier runs have left, and what this one adds. The handler's threads
/// make the steps, and the turn takes them into the log. Thread-safe.
/// </summary>
internal sealed class HandlerRecord
{
    public const int MaxBytes = 16 << 20;
    public const int MaxCommands = 10_000;

    /// <summary>About what a step takes in memory besides its bytes.</summary>
    private const int StepOverhead = 128;

    /// <summary>Receivers hold their answers until they are stored here, so more than this is saved at once.</summary>
    private const int MaxUnsavedBytes = 256 << 10;

    private const int ShownSteps = 100;

    private readonly Lock _lock = new();
    private readonly ActorJob _job;
    private readonly StepList _steps;

    /// <summary>The new commands that wait until the run has claimed all earlier ones.</summary>
    private readonly List<RecordStep> _held = [];
    private TaskCompletionSource? _allClaimed;
    private RecordPart _unsaved;
    private List<ReleasedCall> _released = [];
    private Saving? _saving;
    private long _bytes;
    private long _unreleasedBytes;
    private string? _problem;
    private bool _hasStart;
    private bool _isOpen;
    private bool _isEnded;

    /// <param name="job">The handler's job.</param>
    /// <param name="head">The stored record; null if there is none.</param>
    /// <param name="parts">Its parts; or without one, what release 0.5 has left.</param>
    public HandlerRecord(ActorJob job, RecordHead? head, IReadOnlyList<RecordPart> parts)
    {
        (_job, Head, Parts, _bytes) = (job, head, head?.Parts ?? 0, head?.Bytes ?? 0);
        (_steps, _unsaved) = (new StepList(parts), head is null && parts is [var former] ? former.Clone() : new RecordPart());
        First = parts is [{ Start: { } first }, ..] ? first : null;
        _hasStart = _isOpen = head?.Phase == RecordPhase.Open;
    }

    public ByteString Id => field ??= Head?.Id ?? RecordIds.Of(_job.Identity!, _job.Key);

    /// <summary>The record as the run has found it; null if there was none.</summary>
    public RecordHead? Head { get; }

    /// <summary>The start of the first run, if this is a later one.</summary>
    public RecordStart? First { get; }

    /// <summary>How release 0.5 has noted the command, if the job resumes such a one.</summary>
    public OpenCommand? Former { get; init; }

    /// <summary>Once the run has ended: whether its command goes to the operator.</summary>
    public Parking Parking { get; set; }

    /// <summary>The number of parts that are in the log.</summary>
    public int Parts { get; private set; }

    /// <summary>Whether no entry can find the command gone. One in the inbox may be discarded until its record is open.</summary>
    public bool IsSafe => (Head is null && _job.Retried is null) || Volatile.Read(ref _isOpen);

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Whether this run has begun to send a command.</summary>
    public bool HasSent { get; private set; }

    /// <summary>Whether a command of any run may be in effect.</summary>
    public bool IsHalfDone => Read(() => _steps.All.Any(step => step.HasEffect));

    /// <summary>Whether a refusal has left the run half done: it has awaited no command since, as an undo would.</summary>
    public bool IsCutShort => Refusals.AreUnanswered && IsHalfDone;

    /// <summary>Whether another run would repeat a command or a <c>Once</c> without this record.</summary>
    public bool HasLastingSteps => Read(() => _steps.All.Any(step => step.MustRecur));

    public Refusals Refusals { get; } = new();

    /// <summary>Whether another attempt must know anything of this one.</summary>
    public bool IsWorthKeeping => Read(() => _steps.All.Any(step => step.Step.Kind != StepKind.Query));

    /// <inheritdoc cref="StepList.Missing"/>
    public int Missing => _steps.Missing;

    /// <summary>The first commands with their outcomes, for operators. Those of a half-done callee follow it, indented.</summary>
    public IEnumerable<string> Taken => Read(() =>
    {
        var all = _steps.All.Where(step => step.IsCommand)
            .SelectMany(step => (step.Answer?.Steps ?? []).Select(inner => "  " + inner).Prepend(step.ToString()));
        return all.Take(ShownSteps + 1).Select((line, at) => at < ShownSteps ? line : "and more").ToList();
    });

    private string Name => $"{_job.Call.Kind}.{(_job.HasHandler ? _job.Signature : _job.Call.Type)}";

    /// <summary>Whether an earlier run has made a command that this one has yet to claim.</summary>
    public bool Has(RecordStep asked) => Missing > 0 && Read(() => _steps.Find(asked) is { HasEffect: true });

    /// <summary>Returns the step that an earlier run has made for a call; null if it is new.</summary>
    /// <exception cref="ActorDefinitionException">The record had no room for its answer.</exception>
    public RunStep? Claim(RecordStep asked, Call? call)
    {
        RunStep? step;
        TaskCompletionSource? allClaimed = null;
        lock (_lock)
        {
            if ((step = _steps.Find(asked)) is not null)
            {
                _steps.Claim(step);
            }
            else if (call is not null && _steps.FormerOf(asked.Kind) is [_, ..] steps
                && FormerJournal.Find(steps, asked, call, _job, _steps.All.Count) is var (former, named))
            {
                _steps.Claim(step = former);
                step.Step = named;
                if (step.Answer is null) _unsaved.Steps.Add(named);
            }

            if (Missing == 0) (allClaimed, _allClaimed) = (_allClaimed, null);
            if (step is { IsLost: true }) throw Fail(TooLarge());
        }

        allClaimed?.SetResult();
        return step;
    }

    /// <summary>Ends when a new command may leave: a slower branch may still claim the earlier ones.</summary>
    public Task HoldAsync(RecordStep asked, bool isNew)
    {
        lock (_lock)
        {
            if (Missing == 0 || (isNew && _steps.MayFollowRetry(asked))) return Task.CompletedTask;
            _held.Add(asked);
            return (_allClaimed ??= new TaskCompletionSource()).Task;
        }
    }

    /// <summary>A command is about to leave.</summary>
    /// <param name="asked">The command.</param>
    /// <param name="step">Its step, if it has claimed one.</param>
    /// <param name="hasKey">Whether an idempotency key identifies it.</param>
    /// <param name="mayFollow">Whether it may begin before the commit of its step. The entry then goes with the next one.</param>
    /// <returns>The step, and the entry that must be in the log first.</returns>
    public (RunStep Step, Saving Saving) Begin(RecordStep asked, RunStep? step, bool hasKey, bool mayFollow)
    {
        lock (_lock)
        {
            if (_isEnded) throw new OperationCanceledException($"The handler of {_job.Call.Type} has ended.");
            if (_problem is not null || _bytes > MaxBytes) throw Fail(_problem ?? TooLarge());
            if (step is null)
            {
                if (_steps.Commands == MaxCommands)
                    throw Outcomes.CallRefused($"A handler can await at most {MaxCommands} commands: use Tell for more.")
                        .ToException();
                if (!hasKey) _steps.Identify(asked, _job.Key, _job.Identity!);
                Write(step = _steps.Add(asked));
            }
            else if (step.IsDue)
            {
                Renew(step);
            }

            HasSent = true;
            return (step, mayFollow && IsSafe ? _saving ??= new Saving(Parts, isCertain: true) : SaveSoon());
        }
    }

    /// <summary>A command is answered. Once the run has ended, the receiver keeps the answer for the next.</summary>
    /// <exception cref="ActorDefinitionException">The answer is that to another command of a run under release 0.5.</exception>
    public void OnAnswered(RunStep step, Call call, Outcome outcome, bool isDoubtful)
    {
        lock (_lock)
        {
            if (_isEnded) return;
            if (!FormerJournal.Fits(outcome.Mark, call, _job)) throw Fail(Difference(step.Step, earlier: new RecordStep()));
            if (!outcome.IsFinal()) outcome.IsHalfDone |= step.Step.WasHalfDone || outcome.Awaited.Count > 0;
            step.IsDoubtful |= isDoubtful;
            _unreleasedBytes += Write(step, outcome);
            if (!step.Step.Id.IsEmpty) _released.Add(step.Release(isFinal: false));
            if (_unreleasedBytes > MaxUnsavedBytes) SaveSoon();
        }
    }

    /// <summary>A query or a <c>Once</c> has its answer. It is saved with the next command, if one follows.</summary>
    public void Add(RecordStep asked, Outcome outcome)
    {
        lock (_lock)
        {
            if (_isEnded || _bytes > MaxBytes) return;
            var step = _steps.Add(asked);
            Write(step);
            Write(step, outcome);
        }
    }

    /// <summary>A receiver has no room, perhaps for the answers that it holds for this handler.</summary>
    public void SaveAnswers()
    {
        lock (_lock)
        {
            if (_released.Count > 0 && !_isEnded) SaveSoon();
        }
    }

    /// <inheritdoc cref="RunStep.IsHandedOn"/>
    public void HandOn(ByteString id)
    {
        lock (_lock) _steps.All.LastOrDefault(step => step.Step.Id == id)?.IsHandedOn = true;
    }

    /// <summary>The entry that has opened the record is committed.</summary>
    public void OnOpened() => Volatile.Write(ref _isOpen, true);

    /// <summary>The run has ended, so it makes no further step.</summary>
    /// <param name="isComplete">Whether it has come to its own end, so that it will never claim what it has left out.</param>
    /// <returns>Why it must not be committed, as sentences; null if it may be.</returns>
    public string? End(bool isComplete)
    {
        lock (_lock)
        {
            _isEnded = true;
            if (_problem is not null || Missing == 0 || (!isComplete && _held.Count == 0)) return _problem;
            var missing = _steps.Unclaimed.Where(step => step.MustRecur).Select(step => step.Step).ToList();
            var own = _held.FirstOrDefault();
            return _problem = Difference(own, missing.Find(step => step.Actor == own?.Actor) ?? missing[0]);
        }
    }

    /// <summary>Returns the entry for what is not saved, with the answers that it releases and those who wait for it.</summary>
    /// <param name="phase">The phase of the record afterwards.</param>
    public (RecordChange Change, List<ReleasedCall> Released, Saving? Saving) Take(RecordPhase phase)
    {
        lock (_lock)
        {
            var head = new RecordHead { Id = Id, Phase = phase, Parts = Parts++ };
            var (part, released, saving) = (_unsaved, _released, _saving);
            (_unsaved, _released, _saving, _unreleasedBytes) = (new RecordPart(), [], null, 0);
            if (!_hasStart && phase != RecordPhase.Closed) (part.Start, _hasStart) = (NewStart(), true);
            if (phase == RecordPhase.Kept) part.Due.Add(_steps.Due().Except(part.Due).ToArray());
            if (phase == RecordPhase.Kept)
                head.Owed.Add(Owed(hasGoneOn: _job.Outcome.IsFinal() && !Refusals.AreUnanswered));
            if (phase == RecordPhase.Closed) released.AddRange(Owed(hasGoneOn: _job.Outcome?.IsFinal() != false));
            var change = new RecordChange { Actor = _job.Key, Head = head, Part = phase == RecordPhase.Closed ? null : part };
            return (change, released, saving);
        }
    }

    /// <summary>Whether an entry still has to be appended for those who wait.</summary>
    public bool Awaits(Saving saving) => Read(() => _saving == saving && !_isEnded);

    private T Read<T>(Func<T> read)
    {
        lock (_lock) return read();
    }

    private IEnumerable<ReleasedCall> Owed(bool hasGoneOn) => _steps.All
        .Where(step => step.IsAwaitedAgain && !(step.IsHandedOn && _job.Outcome.HasResult))
        .Select(step => new ReleasedCall(step.Release(isFinal: true)) { IsUnheeded = hasGoneOn || step.Answer is null });

    private RecordStart NewStart()
    {
        var call = _job.Call;
        if (First is not null || call.Awaited.Count > 0)
        {
            call = new Call(call) { Message = First is null ? call.Message : ByteString.Empty };
            call.Awaited.Clear();
        }

        var start = new RecordStart { Call = call.ToByteString(), Identity = _job.Identity, IsTick = _job.Timer is not null };
        (start.Date, start.Time, start.Version) = (_job.UtcNow.UtcTicks, _job.Time.Ticks, _job.Version);
        start.HasKey = _job.Command?.HasKey ?? _job.Resumed?.HasKey ?? false;
        return start;
    }

    /// <summary>The receiver remembers its failure under the old id.</summary>
    private void Renew(RunStep step)
    {
        var (failure, next) = (step.Answer!, new RecordStep(step.Step) { FirstId = step.FirstId });
        if (!next.Id.IsEmpty) next.Id = ByteString.CopyFrom(XxHash128.Hash(next.Id.Span));
        if (failure.Awaited.Count > 0) next.Former = new AwaitedCall { Awaited = { failure.Awaited } };
        next.WasHalfDone = failure.IsHalfDone;
        (step.Step, step.Answer, step.IsDue, step.IsDoubtful) = (next, null, false, false);
        Write(step);
    }

    private void Write(RunStep step)
    {
        _unsaved.Steps.Add(step.Step);
        _bytes += StepOverhead + step.Step.CalculateSize();
    }

    /// <returns>The size of the answer.</returns>
    private int Write(RunStep step, Outcome outcome)
    {
        var bytes = outcome.ToByteString();
        step.IsLost = (_bytes += bytes.Length) > MaxBytes;
        _steps.OnAnswered(step, step.IsLost ? new Outcome { HasRecord = outcome.HasRecord } : outcome);
        _unsaved.Answers.Add(new StepAnswer { Number = step.Step.Number, Outcome = step.IsLost ? ByteString.Empty : bytes });
        return bytes.Length;
    }

    private Saving SaveSoon()
    {
        var saving = _saving ??= new Saving(Parts, IsSafe);
        if (saving.IsPosted) return saving;
        saving.IsPosted = true;
        _job.Scheduler.Turns.Post(() => _job.Sequencer.Records.Save(_job, saving));
        return saving;
    }

    /// <summary>A handler that catches the exception can neither go on nor succeed.</summary>
    private ActorDefinitionException Fail(string why) => new(_problem ??= why);

    private string TooLarge() =>
        $"{Name} has got more than {MaxBytes >> 20} MiB of answers, which its record can't keep. Its awaited commands stay in "
        + "effect. Return less from them, or spread the work over several messages.";

    private string Difference(RecordStep? own, RecordStep earlier) =>
        $"{Name} ran again and differs: it {(own is null ? "has ended" : $"sends {own.Describe()}")} where its earlier run "
        + $"{(earlier.Kind == StepKind.Once ? $"used Context.Once(\"{earlier.Method}\")" : $"sent {earlier.Describe()}")}."
        + " The commands of the earlier run stay in effect. Each run must make the same calls: get outside "
        + "values with Context.Once, and the time and ids from Context.";
}

/// <summary>An entry of a record that is about to be appended.</summary>
/// <param name="part">The number of its part.</param>
/// <param name="isCertain">Whether only the end of the term can lose it.</param>
internal sealed class Saving(int part, bool isCertain) : TaskCompletionSource<bool>
{
    public int Part => part;

    public bool IsCertain => isCertain;

    /// <summary>Whether the turn was asked to append it. The record's lock guards it.</summary>
    public bool IsPosted { get; set; }
}
