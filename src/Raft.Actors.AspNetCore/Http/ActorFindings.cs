using Raft.Actors.Clients;
using Raft.Actors.Doctor;
using Raft.Actors.Formatting;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The doctor's findings about the replicated actors of a service.</summary>
internal static class ActorFindings
{
    private static readonly Topic Messages = new("messages");

    private static readonly Finding Unchecked = Messages.Warning(
        "A group of the actors did not respond, so its failed messages, indexes and stored types were not checked.",
        "Run the doctor again when the other findings are resolved, or ask another process.");

    /// <summary>Ends within a few seconds, whichever nodes are down.</summary>
    public static async Task<IReadOnlyList<Finding>> GatherAsync(
        Func<CancellationToken, Task<ActorsOverview>> getOverview, IndexFindings indexes, CancellationToken cancellationToken)
    {
        try
        {
            var overview = await getOverview(cancellationToken).ConfigureAwait(false);
            return [.. Of(overview), .. await indexes.CompareAsync(overview, cancellationToken).ConfigureAwait(false)];
        }
        catch (RaftClientException)
        {
            return [Unchecked];
        }
    }

    public static IEnumerable<Finding> Of(ActorsOverview overview)
    {
        foreach (var sentence in overview.Misread)
            yield return new Topic("stored types").Problem(
                sentence, "The stored data is intact. Roll back, or deploy a build that reads it: see docs/actors/change.md.");

        foreach (var finding in overview.Kinds.SelectMany(kind => IndexFindings.OfBuilds(kind).Concat(OfProjections(kind))))
            yield return finding;

        foreach (var finding in OfWorkflows(overview)) yield return finding;
        var failed = overview.Kinds.SelectMany(OfKind).ToArray();
        foreach (var finding in failed) yield return finding;
        if (overview.SilentGroups.Count > 0) yield return Unchecked with { Groups = overview.SilentGroups };
        else if (failed.Length == 0) yield return Messages.Ok("No actor has a failed message.");
        if (overview.AwaitingUpgrade.Count == 0) yield break;
        yield return new Topic("upgrade").Note(
            "Until all members run this release and have responded, refused messages are listed as parked, and an earlier leader "
            + "drops them.",
            "Finish the rolling update, and start the members that are down.") with
        {
            Groups = overview.AwaitingUpgrade,
        };
    }

    private static IEnumerable<Finding> OfWorkflows(ActorsOverview overview)
    {
        var workflows = new Topic("workflows");
        KindOverview[] paused = [.. overview.Kinds.Where(kind => kind.PausedWorkflows > 0)];
        foreach (var kind in paused)
            yield return workflows.Warning(
                $"{kind.Name} has {Readable.Count(kind.PausedWorkflows, "paused workflow")}.",
                kind.IsWorkflow
                    ? "Read the reasons with raft workflows --status paused. Deploy a fix, which resumes them, or remove the "
                        + "cause and use raft workflows resume."
                    : "This build lacks their class. Deploy a build that has it.");
        if (paused is [] && overview.SilentGroups is [] && overview.Kinds.Any(kind => kind.IsWorkflow))
            yield return workflows.Ok("No workflow is paused.");
    }

    private static IEnumerable<Finding> OfProjections(KindOverview kind) =>
        from projection in kind.Projections
        where projection.Problem is not null
        select new Topic("projections").Warning(
            $"The projection {projection.Name} of {kind.Name} fails, so its copy is out of date. {projection.Problem}",
            "Remove the cause. The projection is tried again, and then catches up by itself.");

    /// <summary>The commands name no kind: a stored name can be any text, and advice gets pasted into shells.</summary>
    private static IEnumerable<Finding> OfKind(KindOverview kind)
    {
        var (retrying, waiting, parked, behind) = kind.FailedMessages;
        string Has(long count, string status) =>
            $"{kind.Name} has {Readable.Count(count, "message")} {status}.";
        var held = behind == 0 ? "" : $" Later ones of the same senders are held up: {Readable.Number(behind)}.";
        if (parked > 0)
            yield return Messages.Warning(
                Has(parked, "parked after the last attempt") + held,
                "Read the errors with raft messages --status parked. Remove their cause, then use raft messages resend.");
        if (kind.FailedMessages.Refused > 0)
            yield return Messages.Warning(
                Has(kind.FailedMessages.Refused, "refused"),
                "Read the reasons with raft messages --status refused. Remove their cause, then use raft messages resend. If a "
                + "sender has its ifRefused, undo the steps instead, and discard the message.");
        if (waiting > 0)
            yield return Messages.Warning(
                Has(waiting, "waiting for a build that knows the type and can read the state") + (parked > 0 ? "" : held),
                "raft messages --status waiting says what is missing. Finish the deploy, or return to a build that has it; "
                + "the messages then go on by themselves.");
        if (retrying > 0)
            yield return Messages.Note(
                Has(retrying, "to try again after a failure") + (parked + waiting > 0 ? "" : held),
                "raft messages --status retrying shows the errors.");
    }
}
