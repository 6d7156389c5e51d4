using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Activations.Decisions;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Keeps the <see cref="QueryJournal"/> of running handlers for the next leader. Each part is stored like the answer to a call of
/// the actor itself, so it moves, expires and is released as those are. Used on the turn, for one term.
/// </summary>
internal sealed class QueryKeeper(AnsweredCalls calls, IDecidingLeader leader)
{
    /// <summary>What waits for each appended part, by the number of its decision.</summary>
    private readonly Dictionary<long, Action<bool>> _unsettled = [];

    /// <summary>Gives a job that is about to start what its interrupted runs have saved.</summary>
    public void Load(ActorJob job)
    {
        while (calls.Count > 0 && NextId(job) is var id && calls.Find(id) is { } part)
        {
            (job.EarlierQueries ??= []).AddRange(part.Awaited);
            (job.SavedParts ??= []).Add(id);
        }
    }

    /// <summary>Appends a job's next part, and then says whether it is committed. The previous part must be committed.</summary>
    public void Save(ActorJob job, IEnumerable<AwaitedCall> queries, Action<bool> onSettled)
    {
        // If the parts filled the table, their handlers' commands would wait for room that only these handlers can free.
        if (job.IsAbandoned || job.Activation.Running != job
            || (job.SavedParts is null && calls.IsHalfFull(leader.LogTime)))
        {
            onSettled(false);
            return;
        }

        var (id, caller) = (NextId(job), new Caller { Source = job.Sequencer.Source, Term = leader.Term.Value });
        var decision = new Decision
        {
            Changes = { Changes.None(job, endsReminder: false) },
            Envelope = new Call { CallId = id, Caller = caller }.ToByteString(),
            Outcome = new Outcome { Awaited = { queries } }.ToByteString(),
        };
        job.Sequencer.Append(decision);
        (job.SavedParts ??= []).Add(id);
        _unsettled[decision.Number] = isApplied =>
        {
            if (!isApplied) job.SavedParts.Remove(id);
            onSettled(isApplied);
        };
    }

    public void OnSettled(long number, bool isApplied)
    {
        if (_unsettled.Remove(number, out var onSettled)) onSettled(isApplied);
    }

    /// <summary>The term is over.</summary>
    public void End()
    {
        foreach (var number in _unsettled.Keys.ToArray()) OnSettled(number, isApplied: false);
    }

    /// <summary>An attempt that saves a part also changes its message's journal, so the next attempt has other ids.</summary>
    private static ByteString NextId(ActorJob job)
    {
        var hash = new XxHash128();
        hash.Append(Encoding.UTF8.GetBytes($"queries {job.SavedParts?.Count ?? 0} {job.Key.Length} {job.Key}{job.Identity}"));
        foreach (var call in job.Call.Awaited) hash.Append(call.ToByteArray());
        return ByteString.CopyFrom(hash.GetCurrentHash());
    }
}
