using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Formatting;
using Raft.ReplicatedActors.Projections;

namespace Raft.ReplicatedActors.Runtime.Projecting;

/// <summary>
/// Calls the program's projection as a handler is called: on a thread that it may block, within a time limit, and with services
/// of its own for each call.
/// </summary>
internal sealed class ProjectionReceiver(NamedProjection projection, IActorEnvironment process, TimeSpan timeout)
{
    public async Task<T> CallAsync<T>(Func<IProjection<object>, CancellationToken, Task<T>> call)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(process.Stopping);
        var (started, token) = (new TaskCompletionSource<Task<T>>(), stop.Token);
        process.Runner.Resume(() => started.SetResult(RunAsync(call, token)));
        var running = started.Task.Unwrap();
        bool isInTime;
        do isInTime = await Task.WhenAny(running, process.PauseAsync(timeout, token)).ConfigureAwait(false) == running;
        while (!isInTime && process.Debugging.IsOn && !token.IsCancellationRequested);
        Cancel(stop);
        process.Stopping.ThrowIfCancellationRequested();
        return isInTime
            ? await running.ConfigureAwait(false)
            : throw new TimeoutException($"The projection did not return within {Readable.Duration(timeout)} (HandlerTimeout).");
    }

    public Task CallAsync(Func<IProjection<object>, CancellationToken, Task> call) => CallAsync(async (receiver, stop) =>
    {
        await call(receiver, stop).ConfigureAwait(false);
        return true;
    });

    /// <summary>CancelAsync would continue in the thread pool, which a simulation must stay out of.</summary>
    private static void Cancel(CancellationTokenSource stop) => stop.Cancel();

    private async Task<T> RunAsync<T>(Func<IProjection<object>, CancellationToken, Task<T>> call, CancellationToken stop)
    {
        var scope = process.Services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
            return await call(projection.Create(scope.ServiceProvider), stop).ConfigureAwait(false);
    }
}
