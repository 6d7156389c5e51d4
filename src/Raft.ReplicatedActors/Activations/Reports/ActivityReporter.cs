using System.Collections.Concurrent;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Reports;

/// <summary>
/// Tells an operator what the handlers of this process do. It asks the state machines of its leaders directly, because a query
/// that reaches a leader would wake a hibernating group. Thread-safe.
/// </summary>
/// <param name="clock">The clock of the state machines' turns.</param>
/// <param name="uptime">Returns the time since the process started.</param>
/// <param name="pause">Waits on the clock.</param>
internal sealed class ActivityReporter(Func<TimeSpan> clock, Func<TimeSpan> uptime, Func<TimeSpan, CancellationToken, Task> pause)
{
    /// <summary>An answer fits the smallest frame that a transport has by default.</summary>
    public const int MaxBytes = 96 << 10;

    /// <summary>The room for the number of the methods that don't fit.</summary>
    private const int CountBytes = 6;

    /// <summary>A state machine that is busy must not hide the others.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<TermReport, IStateMachineTurns> _terms = new();

    public MethodMeter Methods { get; } = new();

    public void OnTermBegun(TermReport term, IStateMachineTurns turns) => _terms[term] = turns;

    public void OnTermEnded(TermReport term) => _terms.TryRemove(term, out _);

    /// <summary>Returns the answer. If not all fits, it has what was asked for by name, and then the worst.</summary>
    public async Task<ProcessActivity> ReportAsync(string node, ActivityQuestion question)
    {
        var parts = await AskLeadersAsync(question).ConfigureAwait(false);
        var answer = new ProcessActivity { Node = node, Groups = { parts.SelectMany(part => part.Groups) } };
        var room = MaxBytes - answer.CalculateSize() - CountBytes;
        void Fill<T>(RepeatedField<T> field, IEnumerable<T> items)
            where T : IMessage =>
            field.Add(items.TakeWhile(item => (room -= CodedOutputStream.ComputeMessageSize(item) + 1) >= 0));

        var running = parts.SelectMany(part => part.Running).ToLookup(one => question.Actors.Contains(one.Key));
        var postponed = parts.SelectMany(part => part.Postponed).OrderByDescending(one => question.Actors.Contains(one.Key));
        Fill(answer.Running, running[true]);
        Fill(answer.Postponed, postponed.Take(TermReport.MaxPostponed));
        Fill(answer.Runs, parts.SelectMany(part => part.Runs));
        var oldest = running[false].OrderByDescending(one => one.Age).Take(question.Oldest);
        Fill(answer.Running, LongestQueues.Of(running[false]).Union(oldest));
        if (!question.Methods) return answer;
        MethodCalls[] methods = [.. Methods.Report(clock(), uptime()).OrderByDescending(one => one.Calls.Failed)];
        Fill(answer.Methods, methods);
        answer.OmittedMethods = methods.Length - answer.Methods.Count;
        return answer;
    }

    private static Task<ProcessActivity?> AskAsync(TermReport term, IStateMachineTurns turns, ActivityQuestion question)
    {
        var answer = new TaskCompletionSource<ProcessActivity?>(TaskCreationOptions.RunContinuationsAsynchronously);
        turns.Post(() => answer.SetResult(term.Answer(question)));
        return answer.Task;
    }

    private async Task<ProcessActivity[]> AskLeadersAsync(ActivityQuestion question)
    {
        Task<ProcessActivity?>[] asked = [.. _terms.Select(one => AskAsync(one.Key, one.Value, question))];
        using var over = new CancellationTokenSource();
        await Task.WhenAny(Task.WhenAll(asked), pause(Timeout, over.Token)).ConfigureAwait(false);
        await over.CancelAsync().ConfigureAwait(false);
        var answers = await Task.WhenAll(asked.Where(one => one.IsCompleted)).ConfigureAwait(false);
        return [.. answers.OfType<ProcessActivity>()];
    }
}
