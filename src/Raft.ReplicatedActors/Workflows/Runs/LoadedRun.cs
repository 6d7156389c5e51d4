using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>A history in memory, with the method replayed through it. Both follow from the stored entries.</summary>
/// <param name="history">What the entries add up to.</param>
/// <param name="method">Null if the method is not needed, as while the workflow is paused.</param>
internal sealed class LoadedRun(History history, WorkflowRun? method) : IDisposable
{
    public History History => history;

    public WorkflowRun? Method { get; private set; } = method;

    /// <summary>Replays a stored run. That runs no step and sends nothing.</summary>
    /// <param name="state">The workflow.</param>
    /// <param name="method">A new run of its method; null to leave that out.</param>
    public static LoadedRun Replay(WorkflowState state, WorkflowRun? method)
    {
        var loaded = new LoadedRun(new History(state.Run), method);
        foreach (var entry in state.History) loaded.Add(entry);
        return loaded;
    }

    /// <summary>Returns why a build would pause a stored workflow, as sentences; null if it would go on.</summary>
    public static string? ProblemOf(
        ActorCatalog catalog, ActorKind kind, string id, WorkflowState state, IServiceProvider? services, int maxSteps)
    {
        if (state.EndedAt is not null) return null;
        using var loaded = Replay(state, new WorkflowRun(catalog, kind, id, state.Run, services, maxSteps));
        return loaded.Method!.Problem?.Why;
    }

    public void Add(HistoryEntry entry)
    {
        var content = history.Add(entry);
        Method?.Apply(entry, content);
    }

    public void Dispose()
    {
        Method?.Release();
        Method = null;
    }
}
