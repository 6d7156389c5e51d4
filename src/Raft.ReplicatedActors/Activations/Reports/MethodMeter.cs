using System.Collections.Concurrent;
using System.Numerics;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Reports;

/// <summary>
/// Counts the runs of each handler in this process, by outcome and duration, for five minutes. A method that is in use takes
/// about 10 KiB, whatever the number of groups and actors. Thread-safe; a run takes no lock and allocates nothing.
/// </summary>
internal sealed class MethodMeter
{
    private const int Periods = 10;
    private const long PeriodTicks = 30 * TimeSpan.TicksPerSecond;
    private const int MaxErrorLength = 300;

    /// <summary>A duration is rounded up by at most an eighth.</summary>
    private const int StepBits = 3;
    private const int Steps = 1 << StepBits;

    private readonly ConcurrentDictionary<(ActorKind Kind, string Name), Method> _methods = new();

    /// <summary>A run that a change of leader or a deadlock has ended says nothing about its method.</summary>
    public void OnEnded(HandlerJob job, TimeSpan duration, TimeSpan now)
    {
        if (job is { IsAbandoned: true, IsTimedOut: false } or { Transaction.Yields: true } or { RunsOnlyFilters: true }) return;
        var method = _methods.GetOrAdd((job.Kind, job.Handler.Name), static _ => new Method());
        var period = method.PeriodOf(now.Ticks / PeriodTicks);
        Interlocked.Increment(ref period.Runs[StepOf(duration)]);
        if (job.Outcome.HasRefused) Interlocked.Increment(ref period.Refused);
        if (!job.Outcome.HasFailed) return;
        Interlocked.Increment(ref period.Failed);
        method.LastFailure = new Failure(now, job.Call.Name, ErrorTexts.Shortened(job.DescribeFailure()!, MaxErrorLength));
    }

    /// <summary>Returns the methods that have run lately.</summary>
    /// <param name="now">The time, by the clock of the runs.</param>
    /// <param name="uptime">For how long the process has been counting.</param>
    public IEnumerable<MethodCalls> Report(TimeSpan now, TimeSpan uptime)
    {
        var first = (now.Ticks / PeriodTicks) - Periods + 1;
        var covered = Math.Max(TimeSpan.TicksPerSecond, Math.Min(uptime.Ticks, now.Ticks - (first * PeriodTicks)));
        foreach (var ((kind, name), method) in _methods)
        {
            Period[] periods = [.. method.Ring.OfType<Period>().Where(period => period.Number >= first)];
            var calls = Sum(periods);
            if (calls.Latencies.Count == 0) continue;
            var perMinute = (double)(calls.Done + calls.Refused + calls.Failed) * TimeSpan.TicksPerMinute / covered;
            var report = new MethodCalls { Kind = kind.Name, Method = name, Calls = calls, PerMinute = perMinute };
            if (calls.Failed > 0 && method.LastFailure is { } last)
                (report.LastError, report.LastFailed, report.LastErrorAge) = (last.Error, last.Name, (now - last.At).Ticks);
            yield return report;
        }
    }

    private static Protocol.Calls Sum(Period[] periods)
    {
        var calls = new Protocol.Calls { Refused = periods.Sum(one => one.Refused), Failed = periods.Sum(one => one.Failed) };
        for (var step = 0; step < Period.Length; step++)
        {
            var runs = periods.Sum(period => (long)period.Runs[step]);
            if (runs == 0) continue;
            calls.Latencies.Add(MicrosecondsOf(step));
            calls.Frequencies.Add(int.CreateSaturating(runs));
            calls.Done += runs;
        }

        calls.Done -= calls.Refused + calls.Failed;
        return calls;
    }

    private static int StepOf(TimeSpan duration)
    {
        var micros = uint.CreateSaturating(duration.Ticks / TimeSpan.TicksPerMicrosecond);
        var shift = Math.Max(0, BitOperations.Log2(micros) - StepBits);
        return (shift * Steps) + (int)(micros >> shift);
    }

    /// <summary>Returns the longest duration of a step.</summary>
    private static long MicrosecondsOf(int step)
    {
        var shift = Math.Max(0, (step / Steps) - 1);
        return ((step - (shift * Steps) + 1L) << shift) - 1;
    }

    private sealed record Failure(TimeSpan At, string Name, string Error);

    private sealed class Period(long number)
    {
        public const int Length = (32 - StepBits + 1) * Steps;

        private long _refused;
        private long _failed;

        public long Number => number;

        public int[] Runs { get; } = new int[Length];

        public ref long Refused => ref _refused;

        public ref long Failed => ref _failed;
    }

    private sealed class Method
    {
        public Period?[] Ring { get; } = new Period?[Periods];

        public Failure? LastFailure { get; set; }

        /// <summary>An old period is replaced, because clearing it would lose what other groups count meanwhile.</summary>
        public Period PeriodOf(long number)
        {
            ref var place = ref Ring[(ulong)number % Periods];
            var former = Volatile.Read(ref place);
            if (former?.Number >= number) return former;
            Interlocked.CompareExchange(ref place, new Period(number), former);
            return place!;
        }
    }
}
