using Google.Protobuf;
using Raft.Actors.Effects;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>A lane is the messages of one sender to one receiver, in their order. Each reminder has a lane of its own.</summary>
internal static class Lanes
{
    /// <summary>No key of an actor begins like this.</summary>
    private const char NoActor = '/';

    /// <summary>Returns the name of a message's lane in the inbox of its receiver.</summary>
    /// <remarks>A message of a release that did not name senders has a lane to itself.</remarks>
    public static string Of(Call call) =>
        call.Reminder.Length > 0 ? OfReminder(call.Reminder)
        : call.Sender.Length > 0 ? call.Sender
        : Apart(call.Effect);

    /// <summary>Returns a lane that a message has to itself, so that it holds up no other.</summary>
    public static string Apart(ByteString id) => Convert.ToHexStringLower(id.Span);

    public static string OfReminder(string name) => NoActor + name;

    /// <summary>Returns the name of the reminder that has a lane; null if an actor has it.</summary>
    public static string? ReminderOf(string lane) => lane.StartsWith(NoActor) ? lane[1..] : null;

    /// <summary>Returns the effect that tells a sender that its message was not handled; null if it wants none.</summary>
    /// <param name="message">The message.</param>
    /// <param name="origin">The receiver's group, as in <see cref="Call.Source"/>.</param>
    public static ByteString? RefusalOf(Call message, string origin) => message.IfRefused is { } back
        ? new ActorEffect { Call = new Call(back) { Origin = origin, Sender = ActorKey.Of(message.Kind, message.Name) } }
            .ToByteString()
        : null;

    /// <summary>Returns the lane of an effect in the outbox of its sender's group; null if it needs no order.</summary>
    public static EffectLane? InOutbox(Effect effect) => MessageIn(effect) is { } call
        ? new EffectLane(Between(call.Sender, ActorKey.Of(call.Kind, call.Name)), call.Barrier is not null)
        : null;

    /// <summary>Returns the name of a lane in an outbox, from the keys of two actors.</summary>
    public static string Between(string sender, string receiver) => $"{sender.Length} {sender}{receiver}";

    /// <summary>Returns the key of the sender of each message in an outbox.</summary>
    public static IEnumerable<string> SendersIn(IEnumerable<Effect> outbox) =>
        outbox.Select(effect => MessageIn(effect)?.Sender).OfType<string>();

    /// <summary>Returns the last message of each lane of some senders.</summary>
    /// <param name="outbox">The effects of a group, in order.</param>
    /// <param name="group">The number of that group.</param>
    /// <param name="senders">The keys of the senders.</param>
    public static IEnumerable<LaneEnd> EndsIn(IEnumerable<Effect> outbox, int group, IReadOnlySet<string> senders) => outbox
        .Select(effect => (effect.Id, Call: MessageIn(effect)))
        .Where(one => one.Call is not null && senders.Contains(one.Call.Sender))
        .GroupBy(one => (one.Call!.Sender, Receiver: ActorKey.Of(one.Call.Kind, one.Call.Name)))
        .Select(lane => new LaneEnd
        {
            Sender = lane.Key.Sender,
            Receiver = lane.Key.Receiver,
            Effect = new EarlierEffect { Group = group, Id = ActorKey.Bytes(lane.Last().Id) },
        });

    /// <summary>Returns the effect that holds up a lane until its last message in another group is delivered.</summary>
    public static byte[] BarrierFor(LaneEnd end)
    {
        var (kind, name) = ActorKey.Parse(end.Receiver);
        return new ActorEffect { Call = new Call { Kind = kind, Name = name, Sender = end.Sender, Barrier = end.Effect } }
            .ToByteArray();
    }

    private static Call? MessageIn(Effect effect) =>
        Entries.ParseEffect(effect.Payload)?.Call is { Sender.Length: > 0 } call ? call : null;
}
