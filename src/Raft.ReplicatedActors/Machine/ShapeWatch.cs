using Raft.Actors.Effects;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Machine;

/// <summary>
/// Says what this build would misread of a group's data, on any replica and before a call meets it. Used on the turn.
/// </summary>
/// <param name="scheduler">The program and the process.</param>
/// <param name="shapes">The group's shapes.</param>
/// <param name="inboxes">The group's failed messages.</param>
internal sealed class ShapeWatch(HandlerScheduler scheduler, GroupShapes shapes, Inboxes inboxes)
{
    /// <summary>A replica that replays its log passes through data that it no longer has.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    private const int MaxSentences = 32;

    /// <summary>The group waits while messages are read. Those beyond this size are reported when they are delivered.</summary>
    private const int MaxBytesRead = 1 << 20;

    private readonly HashSet<string> _said = new(StringComparer.Ordinal);
    private IDisposable? _look;

    public IOutbox? Outbox { get; set; }

    /// <summary>What this build would misread, as sentences.</summary>
    public IEnumerable<string> Misread => shapes.InUse.Concat(OfUnhandled()).DistinctBy(shape => shape.Id)
        .SelectMany(shape => scheduler.Catalog.Shapes.Misreadings(shape, shapes.History))
        .Concat(shapes.HeldKinds.Values.Select(held => held.Why).Order(StringComparer.Ordinal)).Distinct().Take(MaxSentences);

    public void Begin()
    {
        shapes.OnChanged = Review;
        Review();
    }

    public void End()
    {
        shapes.OnChanged = () => { };
        _look?.Dispose();
    }

    private static IEnumerable<ReadOnlyMemory<byte>> First(IEnumerable<ReadOnlyMemory<byte>> values)
    {
        var read = 0L;
        foreach (var value in values)
        {
            yield return value;
            if ((read += value.Length) > MaxBytesRead) break;
        }
    }

    /// <summary>The shapes of undelivered effects and messages, and of those in inboxes.</summary>
    private IEnumerable<NamedShape> OfUnhandled()
    {
        var sent = First(Outbox?.All.Select(effect => effect.Payload) ?? []).Select(Entries.ParseEffect).OfType<ActorEffect>();
        var kept = First(inboxes.KeysFrom("").SelectMany(key => inboxes.Of(key).All).Select(message => message.Call.Memory));
        return sent.SelectMany(effect => Of(effect.Call).Append(shapes.History.Find(effect.Shape)))
            .Concat(kept.SelectMany(call => Of(Call.Parser.ParseFrom(call.Span))))
            .OfType<NamedShape>();
    }

    private IEnumerable<NamedShape?> Of(Call? call) =>
        call is null ? [] : Of(call.IfRefused).Prepend(shapes.History.Find(call.ShapeId) ?? NamedShape.In(call));

    private void Review() => _look ??= scheduler.Turns.Schedule(Delay, Look);

    private void Look()
    {
        _look = null;
        foreach (var why in Misread.Where(_said.Add)) ActorLog.Misread(scheduler.Host.Log, scheduler.Host.Name, why);
    }
}
