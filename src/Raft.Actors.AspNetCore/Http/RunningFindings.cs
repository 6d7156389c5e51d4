using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Clients;
using Raft.Actors.Doctor;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The doctor's findings about running commands. Advice gets pasted into shells, so it names no actor.</summary>
internal static class RunningFindings
{
    private static readonly Topic Commands = new("commands");

    private static readonly Finding Unchecked = Commands.Note(
        "Running commands were not checked where a group has no leader, or its leader is silent or runs an earlier release.");

    public static async Task<Finding[]> GatherAsync(ActorInspector inspector, CancellationToken cancellationToken)
    {
        try
        {
            return [.. Of(await inspector.GetRunningAsync(cancellationToken).ConfigureAwait(false))];
        }
        catch (RaftClientException)
        {
            return [Unchecked];
        }
    }

    public static IEnumerable<Finding> Of(RunningCommands running)
    {
        foreach (var sentence in RunningSentences.OfSlow(running))
            yield return Commands.Warning(
                sentence, "Look at what it awaits; raft kinds --running lists who waits. A handler fails after HandlerTimeout.");
        foreach (var sentence in RunningSentences.OfPostponed(running))
            yield return new Topic("messages").Warning(
                sentence, "Read in that process's log why it ended. If the handler was the cause, deploy a fix.");
        if (running.SilentGroups.Count > 0) yield return Unchecked with { Groups = running.SilentGroups };
    }
}
