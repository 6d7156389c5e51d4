using Microsoft.Extensions.Hosting;
using Raft.Actors.Effects;
using Raft.Actors.Groups;

namespace Raft.Actors.Hosting;

/// <summary>
/// A background service that delivers the effects of a Raft group's state machine, on the leader. Every process of the group
/// registers it with <c>AddHostedService</c>; see <see cref="RaftGroup.DeliverEffectsAsync"/> for what that guarantees.
/// </summary>
/// <example>
/// <code>
/// internal sealed class Mail(RaftGroup group, IMailServer server) : EffectService(group)
/// {
///     protected override Task DeliverAsync(Effect effect, CancellationToken cancellationToken) =&gt;
///         server.SendAsync(messageId: effect.Id, effect.Payload, cancellationToken);
/// }
/// </code>
/// </example>
/// <param name="group">The group.</param>
public abstract class EffectService(RaftGroup group) : BackgroundService
{
    /// <summary>Delivers one effect. If it throws, it is called again after a pause.</summary>
    /// <param name="effect">The effect. The receiver can recognise it by its id.</param>
    /// <param name="cancellationToken">
    /// Cancelled after <c>raft.effect-timeout</c>, when the node stops leading, or when the host stops.
    /// </param>
    protected abstract Task DeliverAsync(Effect effect, CancellationToken cancellationToken);

    /// <inheritdoc/>
    protected sealed override Task ExecuteAsync(CancellationToken stoppingToken) =>
        group.DeliverEffectsAsync(DeliverAsync, stoppingToken);
}
