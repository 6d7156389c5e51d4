using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>Asks all processes of the service for the calls that they have made.</summary>
/// <param name="group">A group of the actors; each process has a node of it.</param>
/// <param name="actors">The name of the replicated actors.</param>
/// <param name="question">What to send them.</param>
internal sealed class CallsOfProcesses(RaftGroup group, string actors, object question)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns the calls of the processes that answer in time.</summary>
    public async Task<IReadOnlyList<ProcessCalls>> GetAsync(CancellationToken cancellationToken)
    {
        var reporters = group.Inspection.Nodes.ActorsNamed(CallReporter.NameOf(actors));
        var answers = await Task.WhenAll(reporters.Select(one => AskAsync(one, cancellationToken))).ConfigureAwait(false);
        return [.. answers.OfType<ProcessCalls>()];
    }

    private async Task<ProcessCalls?> AskAsync(IActorRef reporter, CancellationToken cancellationToken)
    {
        var answer = await reporter.TryAskAsync<object>(question, Timeout, cancellationToken).ConfigureAwait(false);
        if (answer is null) return null;
        return ProcessCalls.Parser.ParseFrom(answer is ProcessReported reported ? reported.Report.Span : (byte[])answer);
    }
}
