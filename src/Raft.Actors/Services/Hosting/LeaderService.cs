using Microsoft.Extensions.Hosting;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>
/// A background service that runs only on the leader of a Raft group. Every process of the group registers it with
/// <c>AddHostedService</c>; see
/// <see cref="RaftGroup.RunAsLeaderAsync(Func{Term, CancellationToken, Task}, CancellationToken)"/> for what that guarantees.
/// </summary>
/// <example>
/// <code>
/// internal sealed class Invoices(RaftGroup group, IBilling billing) : LeaderService(group)
/// {
///     protected override async Task ExecuteAsLeaderAsync(Term term, CancellationToken cancellationToken)
///     {
///         using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1));
///         while (await timer.WaitForNextTickAsync(cancellationToken))
///             await billing.SendDueInvoicesAsync(term, cancellationToken);
///     }
/// }
/// </code>
/// </example>
/// <param name="group">The group. In a service with several, name it with <c>[FromKeyedServices]</c>.</param>
public abstract class LeaderService(RaftGroup group) : BackgroundService
{
    /// <summary>
    /// The work of the leader. When it returns, it does not run again in this process; when it throws, it is retried.
    /// </summary>
    /// <param name="term">The leader's term, which is higher for each later leader.</param>
    /// <param name="cancellationToken">Cancelled when the node stops or is about to stop leading, or the host stops.</param>
    protected abstract Task ExecuteAsLeaderAsync(Term term, CancellationToken cancellationToken);

    /// <inheritdoc/>
    protected sealed override Task ExecuteAsync(CancellationToken stoppingToken) =>
        group.RunAsLeaderAsync(GetType().Name, ExecuteAsLeaderAsync, stoppingToken);
}
