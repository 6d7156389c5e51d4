using System.Buffers;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Storage.Rows;
using Raft.ReplicatedActors.Workflows;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.Simulation.Testing;

/// <summary>What the workflows of a run are doing. It reads that from the replicas, so that no failover hides it.</summary>
/// <param name="catalog">The program's actors.</param>
/// <param name="machines">Returns the newest replica of each group.</param>
internal sealed class StoredWorkflows(ActorCatalog catalog, Func<ActorStateMachine[]> machines)
{
    /// <summary>The longest pause after an interrupted attempt.</summary>
    private static readonly TimeSpan Horizon = TimeSpan.FromMinutes(3);

    private readonly bool _hasAny = catalog.Kinds.Any(kind => kind.IsWorkflow);
    private readonly Dictionary<string, Summary> _known = new(StringComparer.Ordinal);

    /// <summary>Stands for the workflows with attempts under way, and changes with them; empty for none.</summary>
    public string Running => string.Concat(
        Due(Undated.ForNextLeader, Undated.ForNextLeader + 1).Select(one => $"{one.Key} {one.Record.Revision} "));

    public IEnumerable<(string Key, string Why)> Paused =>
        from one in Due(Undated.ForNextLeader, Undated.End)
        let why = SummaryOf(one).WhyPaused
        where why is not null
        select (one.Key, why!);

    /// <summary>The key of a workflow that waits for a date; null if none does.</summary>
    public string? Sleeper =>
        Due(Undated.End, long.MaxValue).Where(one => !SummaryOf(one).HasEnded).Select(one => one.Key).FirstOrDefault();

    public static string Describe(string key, string why) => $"{key} is paused. {why}";

    /// <summary>
    /// Returns the key of a workflow that goes on without any time of its own passing: it is due, awaits a call, or will
    /// repeat an attempt that a failover has interrupted. Null if there is none.
    /// </summary>
    public string? FindImminent(DateTimeOffset now) =>
        Due(Undated.End, now.ToUnixTimeMilliseconds() + 1)
            .Concat(Due(Undated.ForNextLeader, Undated.ForNextLeader + 1).Where(one => SummaryOf(one).IsCalling))
            .Concat(Due(Undated.End, (now + Horizon).ToUnixTimeMilliseconds() + 1).Where(one => SummaryOf(one).IsInterrupted))
            .Select(one => one.Key).FirstOrDefault();

    private IEnumerable<Stored> Due(long first, long end) =>
        from machine in _hasAny ? machines() : []
        from due in machine.Store.Actors.Due.In(DueActors.Between(first, end))
        where catalog.Find(ActorKey.Parse(due.Key).Kind)?.IsWorkflow == true
        let record = machine.Store.Actors.Find(due.Key)
        where record is not null
        select new Stored(machine, due.Key, record!.Value);

    private Summary SummaryOf(Stored workflow)
    {
        if (_known.TryGetValue(workflow.Key, out var known) && known.Revision == workflow.Record.Revision) return known;
        var json = RowPreview.Whole(workflow.Record, workflow.Machine.Store.Rows);
        var state = catalog.Codec.Read<WorkflowState>(new ReadOnlySequence<byte>(json));
        using var run = LoadedRun.Replay(state, method: null);
        var isPaused = state.Status == WorkflowStatus.Paused;
        return _known[workflow.Key] = new Summary(
            workflow.Record.Revision,
            isPaused ? state.Reason : null,
            run.History.Open.Any(step => step is { IsRunning: true, Began.Type: not StepType.Function }),
            !isPaused && run.History.Open.Any(step => step is { IsRunning: false, Interruptions: > 0 }),
            state.EndedAt is not null);
    }

    private readonly record struct Stored(ActorStateMachine Machine, string Key, ActorRecord Record);

    private sealed record Summary(long Revision, string? WhyPaused, bool IsCalling, bool IsInterrupted, bool HasEnded);
}
