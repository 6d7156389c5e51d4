using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations;

/// <summary>The jobs of a term whose decisions are appended but not applied. Used on the turn.</summary>
internal sealed class UnsettledJobs
{
    private readonly Dictionary<long, ActorJob> _byNumber = [];
    private readonly HashSet<Guid> _ids = [];

    public void Add(ActorJob job)
    {
        _byNumber.Add(job.Number, job);
        if (job.RepeatableId != Guid.Empty) _ids.Add(job.RepeatableId);
    }

    /// <summary>Removes the job of a decision, and returns it; null if no job has made the decision.</summary>
    public ActorJob? Take(long number)
    {
        if (!_byNumber.Remove(number, out var job)) return null;
        if (job.RepeatableId != Guid.Empty) _ids.Remove(job.RepeatableId);
        return job;
    }

    /// <summary>Whether one of them has this <see cref="ActorJob.RepeatableId"/>.</summary>
    public bool Has(Guid id) => _ids.Contains(id);

    /// <summary>Returns the keys of the actors that they delete.</summary>
    public HashSet<string> Deleting() =>
    [
        .. _byNumber.Values.SelectMany(job => (job.Transaction?.Changes ?? []).Append(job.Change))
            .Where(change => change.IsDeleted).Select(change => ActorKey.Of(change.Kind, change.Name)),
    ];
}
