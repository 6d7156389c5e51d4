using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Simulation.Checks.Effects;

/// <summary>
/// An effect is delivered only after its command was applied, not after a later command withdrew it, and by a node that led
/// shortly before.
/// </summary>
internal sealed class EffectsFollowCommands() : Check("effects follow committed commands", "docs/design/actors.md")
{
    /// <summary>How long what a leader has asked for may be on its way.</summary>
    private static readonly TimeSpan OnTheWay = TimeSpan.FromSeconds(2);

    private readonly Dictionary<Guid, Effect> _emitted = [];
    private readonly Dictionary<NodeView, TimeSpan> _led = [];
    private LogIndex _last = LogIndex.Zero;

    /// <inheritdoc/>
    public override void OnCommandApplied(ClusterView cluster, NodeView node, CommandContext context)
    {
        if (context.Index <= _last) return;
        _last = context.Index;
        foreach (var effect in context.Emitted) _emitted[effect.Id] = effect;
    }

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        if (change.Before.Role == RaftRole.Leader || change.After.Role == RaftRole.Leader) _led[change.Node] = cluster.Now;
    }

    /// <inheritdoc/>
    public override void OnEffectDelivered(ClusterView cluster, NodeView node, Effect effect)
    {
        Examine();
        if (!_emitted.TryGetValue(effect.Id, out var emitted) || !emitted.Equals(effect))
            throw Violated($"no committed command emitted effect {effect.Id}", $"{node} delivers it");
        if (node.State.Role != RaftRole.Leader && (!_led.TryGetValue(node, out var led) || cluster.Now - led > OnTheWay))
            throw Violated($"{node} does not lead", $"it delivers effect {effect.Id}");
    }
}
