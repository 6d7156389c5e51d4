using System.Diagnostics;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>Delivers what actors send: commands to other actors, and effects for the outside.</summary>
/// <param name="catalog">The program's actors.</param>
/// <param name="client">Sends commands to actors.</param>
/// <param name="receivers">The receivers of effects, by the full name of the effect.</param>
/// <param name="services">The application's services.</param>
/// <param name="shares">Limits the deliveries to an actor that is stuck.</param>
/// <param name="onLost">Called when an actor refuses a message that nobody gets back, with the message and the reason.</param>
internal sealed class ActorEffects(
    ActorCatalog catalog,
    ActorClient client,
    IReadOnlyDictionary<string, EffectReceiver> receivers,
    IServiceProvider services,
    DeliveryShares shares,
    Action<Call, string> onLost)
{
    /// <summary>Delivers an effect of a group.</summary>
    public async Task DeliverAsync(int group, Effect effect, CancellationToken cancellationToken)
    {
        var parsed = ActorEffect.Parser.ParseFrom(effect.Payload.Span);
        using var span = Spans.Start("raft.actor.deliver", ActivityKind.Consumer, Spans.Context(new TraceParent(parsed.Trace)));
        if (span is not null) Activity.Current = span;
        await DeliverAsync(group, effect, parsed, span, cancellationToken).ConfigureAwait(false);
    }

    private Task DeliverAsync(int group, Effect effect, ActorEffect parsed, Activity? span, CancellationToken cancellationToken)
    {
        if (catalog.CommandOf(group, effect) is { } command)
        {
            span?.Describe("deliver", catalog, command.Call);
            return SendAsync(group, command, cancellationToken);
        }

        var receiver = ReceiverOf(new StoredValue(parsed.Emitted, parsed.Qualified, parsed.Payload));
        span?.DisplayName = $"deliver {receiver.Effect.Name}";
        if (catalog.Shapes.FindMisreading(receiver.Effect, parsed) is { } why) throw new ActorDefinitionException(why);
        return receiver.Deliver(services, catalog.Codec, parsed.Payload.Memory, effect.Id, cancellationToken);
    }

    /// <exception cref="ActorDefinitionException">There is none, or the effect's type is in doubt.</exception>
    private EffectReceiver ReceiverOf(StoredValue effect)
    {
        if (receivers.TryGetValue(effect.FullName, out var receiver)) return receiver;
        var (types, isCertain) = effect.Identify(
            catalog.Codec, receivers.Values.Select(one => one.Effect), [.. catalog.Kinds.Select(kind => kind.Actor.Assembly)]);
        if (!isCertain) throw effect.Doubt("effect", types);
        var name = types is [var type, ..] ? StoredName.Of(type).Full : effect.FullName;
        return receivers.GetValueOrDefault(name) ?? throw new ActorDefinitionException(
            $"Nobody receives the effect {name}: call Deliver<{StoredName.LocalOf(name)}>(…) in WithReplicatedActors.");
    }

    private async Task SendAsync(int group, ActorCommand command, CancellationToken cancellationToken)
    {
        // A release does not wait for the actor that it names, so it says nothing about that actor.
        var actor = ActorKey.Of(command.Call.Kind, command.Call.Name);
        var outcome = await (command.Call.Released.Count > 0
            ? client.SendAsync(command, cancellationToken)
            : shares.SendAsync(group, actor, stop => client.SendAsync(command, stop), cancellationToken)).ConfigureAwait(false);
        var isDone = outcome.OutcomeCase == Outcome.OutcomeOneofCase.Result;
        if (!isDone && command.Call.IfRefused is null) onLost(command.Call, outcome.Refused + outcome.Failed);
    }
}
