using Akka.Actor;
using Raft.Actors.Clients;
using Raft.Actors.Delivery;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Simulation.Engine;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Clusters;

/// <summary>
/// Delivers the effects of the workload's state machine: each node has the real actor for that, and the commands that effects
/// cause go through its process or one client of the receiving group. Some deliveries fail, before or after the command is done,
/// and some never end.
/// </summary>
internal sealed class SimulatedEffects : ClientMachine
{
    private const double FailureBefore = 0.05;
    private const double FailureAfter = 0.05;
    private const double Hanging = 0.03;

    private readonly SeededRandom _random;
    private readonly List<Sent> _sent = [];
    private readonly HashSet<Guid> _awaited = [];
    private readonly HashSet<Guid> _tried = [];
    private LogIndex _last = LogIndex.Zero;

    public SimulatedEffects(SimulatedGroup group, int number)
        : base(group, "effects", number, firstContact: 0) => _random = group.Random("effects");

    /// <summary>Whether all effects without a delay were delivered.</summary>
    public bool AreDelivered => _awaited.Count == 0;

    /// <summary>Makes a node that has just started deliver effects while it leads.</summary>
    public void DeliverFrom(SimulatedNode node)
    {
        var deciding = Group.Workload as IDecidingWorkload;
        var own = deciding?.DeliveryOf(node);
        if (deciding is not null && own is null) return;
        var effects = new DeliverEffects((effect, _) => DeliverAsync(node, effect, own), own?.Calls) { LaneOf = own?.LaneOf };
        node.Supervisor!.Tell(effects, ActorRefs.NoSender);
    }

    public void OnApplied(CommandContext context)
    {
        if (context.Index <= _last) return;
        _last = context.Index;
        foreach (var effect in context.Emitted.Where(effect => effect.Due == context.Time)) _awaited.Add(effect.Id);
        _awaited.ExceptWith(context.Withdrawn);
    }

    public override void Observe()
    {
        for (var i = _sent.Count - 1; i >= 0; i--)
        {
            if (!_sent[i].Request.IsDone) continue;
            var (source, effect, request, operation, delivered) = _sent[i];
            _sent.RemoveAt(i);
            operation.Outcome = request.Reply.IsCompletedSuccessfully ? OperationOutcome.Done : OperationOutcome.Unknown;
            (operation.Returned, operation.ReturnedAt) = (Group.Loop.Steps, Group.Loop.Now);
            Group.Observer.OnReturned(operation);
            if (request.Reply.IsCompletedSuccessfully && !Happens(FailureAfter)) source.End(effect, delivered);
            else delivered.SetException(new IOException("The delivery failed."));
        }
    }

    private Task DeliverAsync(SimulatedNode node, Effect effect, DeliverEffects? own)
    {
        Group.Observer.OnEffectDelivered(node.View, effect);
        if (Happens(FailureBefore)) return Task.FromException(new IOException("The delivery failed."));
        var delivered = new TaskCompletionSource();
        if (_tried.Add(effect.Id) && Happens(Hanging)) return delivered.Task;

        // The actor's token is cancelled in the thread pool.
        if (own is not null) return EndAsync(own.Deliver(effect, CancellationToken.None), effect);
        if (Group.Workload.RequestOf(effect) is not { } request) End(effect, delivered);
        else Group.World.Groups[request.Group ?? Group.Number].Effects!.Send(this, effect, request, delivered);
        return delivered.Task;
    }

    private void Send(SimulatedEffects source, Effect effect, Request caused, TaskCompletionSource delivered)
    {
        caused = Group.Observer.Encode(caused);
        var request = new ClientRequest(RequestKind.Command, caused.Payload) { Key = caused.Key };
        var operation = new Operation(Group.Clients.Count, caused, Group.Loop.Steps, Group.Loop.Now);
        _sent.Add(new Sent(source, effect, request, operation, delivered));
        Group.Observer.OnInvoked(operation);
        Process!.Root.Tell(request, ActorRefs.NoSender);
    }

    private async Task EndAsync(Task sent, Effect effect)
    {
        await sent.ConfigureAwait(false);
        if (Happens(FailureAfter)) throw new IOException("The delivery failed.");
        _awaited.Remove(effect.Id);
    }

    private bool Happens(double chance) => !Group.World.Options.DeliversAtOnce && _random.Chance(chance);

    private void End(Effect effect, TaskCompletionSource delivered)
    {
        _awaited.Remove(effect.Id);
        delivered.SetResult();
    }

    private readonly record struct Sent(
        SimulatedEffects Source, Effect Effect, ClientRequest Request, Operation Operation, TaskCompletionSource Delivered);
}
