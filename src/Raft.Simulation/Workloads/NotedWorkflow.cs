using Raft.Actors.Protocol;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Workflows;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.Simulation.Workloads;

/// <summary>A reference to a workflow that only notes its one call.</summary>
/// <param name="id">The workflow's id.</param>
internal sealed class NotedWorkflow<TWorkflow>(string id) : IWorkflow<TWorkflow>, IWorkflowHandle
    where TWorkflow : Workflow
{
    private Func<ActorCatalog, ICommand>? _message;

    public string Id => id;

    /// <summary>Returns what writes the message of a call.</summary>
    /// <exception cref="ArgumentException">It is not one start, signal or cancellation.</exception>
    public static Func<ActorCatalog, ICommand> MessageOf(string id, Action<IWorkflow<TWorkflow>> call)
    {
        var noted = new NotedWorkflow<TWorkflow>(id);
        call(noted);
        return noted._message ?? throw Wrong();
    }

    public Task StartAsync<TInput>(TInput input, CancellationToken stop) =>
        Note(catalog => new StartWorkflow(new WorkflowValues(catalog).Write(input, "The input")));

    public Task SignalAsync(object signal, IdempotencyKey? key, CancellationToken cancellationToken) => key is null
        ? Note(catalog => new SignalWorkflow(
            StoredName.Of(signal.GetType()).Local, new WorkflowValues(catalog).WriteSignal(signal)))
        : throw Wrong();

    public Task CancelAsync(CancellationToken cancellationToken) => Note(_ => new CancelWorkflow());

    public Task<WorkflowInfo?> GetStatusAsync(CancellationToken cancellationToken) => throw Wrong();

    public Task<TResult> RunAsync<TInput, TResult>(TInput input, CancellationToken stop) => throw Wrong();

    public Task<string?> WaitAsync(CancellationToken stop) => throw Wrong();

    public TResult Read<TResult>(string? result) => throw Wrong();

    private static ArgumentException Wrong() =>
        new("The function must make one call of StartAsync, SignalAsync or CancelAsync, without an idempotency key.");

    private Task Note(Func<ActorCatalog, ICommand> message)
    {
        _message = _message is null ? message : throw Wrong();
        return Task.CompletedTask;
    }
}
