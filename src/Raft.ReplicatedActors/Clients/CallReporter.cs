using Akka.Actor;
using Google.Protobuf;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Clients;

/// <summary>Tells the other processes of the service about this one: its calls, its handlers, and its number of groups.</summary>
internal sealed class CallReporter : ReceiveActor
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <param name="meter">Has measured the calls.</param>
    /// <param name="count">The number of groups.</param>
    /// <param name="activity">Says what the handlers do.</param>
    public CallReporter(CallMeter meter, GroupCount count, Func<ActivityQuestion, Task<ProcessActivity>> activity)
    {
        byte[] Report() => new ProcessCalls(meter.Report()) { Groups = count.Reported }.ToByteArray();

        // Release 0.5 asks with bare bytes, unless it has the transport of Raft.Actors.Remote.
        Receive<byte[]>(_ => Sender.Tell(Report()));
        Receive<GetProcessReport>(get => get.Question.IsEmpty, _ => Sender.Tell(new ProcessReported(Report())));
        Receive<GetProcessReport>(get => _ = activity(ActivityQuestion.Parser.ParseFrom(get.Question.Span)).PipeTo(
            Sender,
            Self,
            answer => new ProcessReported(new ProcessCalls { Activity = answer }.ToByteArray()),
            failure: _ => new ProcessReported(default)));
    }

    /// <summary>Returns the actor's name.</summary>
    /// <param name="actors">The name of the replicated actors.</param>
    public static string NameOf(string actors) => $"replicated-actors-{actors}-calls";

    /// <summary>Returns the calls of the processes whose reporters answer in time.</summary>
    public static async Task<IReadOnlyList<ProcessCalls>> AskAsync(
        IEnumerable<IActorRef> reporters, CancellationToken cancellationToken)
    {
        var asked = reporters.Select(one => one.TryAskAsync<ProcessReported>(new GetProcessReport(), Timeout, cancellationToken));
        var answers = await Task.WhenAll(asked).ConfigureAwait(false);
        return [.. answers.OfType<ProcessReported>().Select(answer => ProcessCalls.Parser.ParseFrom(answer.Report.Span))];
    }

    /// <summary>Returns what the handlers of a process do; null if it does not say so in time.</summary>
    public static async Task<ProcessActivity?> AskAsync(
        IActorRef reporter, ActivityQuestion question, CancellationToken cancellationToken)
    {
        var get = new GetProcessReport(question.ToByteArray());
        var answer = await reporter.TryAskAsync<ProcessReported>(get, Timeout, cancellationToken).ConfigureAwait(false);
        return answer is null ? null : ProcessCalls.Parser.ParseFrom(answer.Report.Span).Activity;
    }
}
