using System.IO.Hashing;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Finds the failed commands of one attempt that the next must not send again, because the handler has acted on their failure: it
/// has gone on after a refusal of the library, or has sent the same command again itself. Its owner locks it.
/// </summary>
internal sealed class CaughtFailures
{
    /// <summary>Reading a stack trace is slow. After so many, every exception counts as caught.</summary>
    private const int MaxTraces = 10_000;

    private readonly List<Failure> _failures = [];

    /// <summary>The commands that were sent after the first failure.</summary>
    private readonly List<(AwaitedCall? Entry, CommandKey Key)> _later = [];

    /// <summary>The exception that the handler has got for each answer, and those that have ended the attempt.</summary>
    private readonly Dictionary<Outcome, Exception> _raised = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<Exception?> _causes = new(ReferenceEqualityComparer.Instance);

    /// <summary>The exceptions that had passed no <c>catch</c> whenever the handler went on to a command.</summary>
    private readonly HashSet<Exception> _uncaught = new(ReferenceEqualityComparer.Instance);
    private int _traces;

    /// <param name="call">The command.</param>
    /// <param name="entry">Its entry in the journal; null if it has an idempotency key instead.</param>
    public void OnSending(Call call, AwaitedCall? entry)
    {
        if (_failures.Count > 0) _later.Add((entry, CommandKey.Of(call)));
        OnGoingOn();
    }

    /// <summary>The handler awaits another command. The traces are read now, because a later throw may replace them.</summary>
    public void OnGoingOn()
    {
        if (_uncaught.Count > 0) _uncaught.RemoveWhere(raised => ++_traces > MaxTraces || CatchBlocks.MayHaveCaught(raised));
    }

    /// <summary>The receiver or the journal has answered a command.</summary>
    public void OnAnswered(Call call, AwaitedCall entry, Outcome outcome)
    {
        if (!outcome.IsFinal() && outcome.Setback != Setback.Behind)
            _failures.Add(new Failure(entry, CommandKey.Of(call), outcome, _later.Count, WasKept: !entry.Outcome.IsEmpty));
    }

    /// <summary>The handler gets an exception for an answer.</summary>
    public void OnRaised(Outcome outcome, Exception raised)
    {
        if (_failures.FindLast(one => ReferenceEquals(one.Outcome, outcome)) is not null)
            _uncaught.Add(_raised[outcome] = raised);
    }

    /// <summary>An exception ends the attempt.</summary>
    public void OnThrown(Exception thrown)
    {
        for (Exception? cause = thrown; cause is not null; cause = cause is AggregateException ? null : cause.InnerException)
        {
            _causes.Add(cause);
            foreach (var inner in (cause as AggregateException)?.InnerExceptions.AsEnumerable() ?? []) OnThrown(inner);
        }
    }

    /// <summary>
    /// Tells the journal which failures the next attempt gets again. One that has ended this attempt would end each further one,
    /// so it is kept only if it is a refusal, whose undo must hold.
    /// </summary>
    public void Settle(CallJournal journal)
    {
        var (last, lastOf) = (-1, new Dictionary<CommandKey, int>());
        foreach (var (index, (entry, key)) in _later.Index())
        {
            if (!CallJournal.IsVoid(entry)) last = index;
            if (entry is { HasFailed: false }) lastOf[key] = index;
        }

        var followed = _failures.FindAll(one => one.WasKept
            || (one.Entry.HasFailed && one.Next <= (one.Outcome.HasRefused ? last : lastOf.GetValueOrDefault(one.Key, -1))));

        // Only other branches can follow an uncaught exception. Task.WhenAll throws one for all, so the others share its fate.
        var endsUncaught = followed.Exists(one => IsCause(one) && IsUncaught(one));
        foreach (var one in followed)
        {
            if ((endsUncaught && IsUncaught(one)) || (one.Outcome.HasFailed && IsCause(one))) journal.ForgetFailure(one.Entry);
            else if (!one.WasKept) journal.KeepFailure(one.Entry, one.Outcome);
        }

        _failures.Clear();
    }

    private bool IsCause(Failure failure) => _causes.Contains(_raised.GetValueOrDefault(failure.Outcome));

    private bool IsUncaught(Failure failure) =>
        _raised.TryGetValue(failure.Outcome, out var raised) && _uncaught.Contains(raised);

    private readonly record struct CommandKey(string Kind, string Name, string Type, UInt128 Arguments)
    {
        public static CommandKey Of(Call call) =>
            new(call.Kind, call.Name, call.Type, XxHash128.HashToUInt128(call.Message.Span));
    }

    /// <param name="Entry">The command's entry in the journal.</param>
    /// <param name="Key">What the command has in common with a retry of it.</param>
    /// <param name="Outcome">Its answer.</param>
    /// <param name="Next">The index of the first command that was sent after that answer.</param>
    /// <param name="WasKept">Whether the answer is that of an earlier attempt.</param>
    private sealed record Failure(AwaitedCall Entry, CommandKey Key, Outcome Outcome, int Next, bool WasKept);
}
