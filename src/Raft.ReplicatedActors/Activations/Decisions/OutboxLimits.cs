using System.Text;
using Raft.Actors.Deciding;
using Raft.Actors.Effects;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Decisions;

/// <summary>
/// Stops a handler from sending what could never leave the outbox, or more while too much is waiting there. The limits apply to
/// what earlier commands have left, so one command can send as much as it can store. Thread-safe, for one term.
/// </summary>
internal sealed class OutboxLimits
{
    /// <summary>More than a message gains on its way besides the key of its sender: ids, times and names of groups.</summary>
    private const int Overhead = 404;

    private readonly LaneSizes _lanes = new(Lanes.InOutbox);
    private readonly IDecidingLeader _leader;

    public OutboxLimits(IDecidingLeader leader) => (_leader = leader).Measure(_lanes);

    /// <param name="sender">The key of the actor that sends.</param>
    /// <param name="message">A message to an actor, or the command of a reminder with a delay; null for an effect.</param>
    /// <exception cref="ActorDefinitionException">It is too large.</exception>
    /// <exception cref="ActorRefusedException">There is no room for it now.</exception>
    public void Require(string sender, Call? message)
    {
        if (_leader.MaxOutboxBytes > 0 && _lanes.Bytes > _leader.MaxOutboxBytes)
            throw Full($"The undelivered messages, effects and reminders of the group of {sender} exceed raft.max-state-bytes");
        if (message is null) return;
        RequireFit(sender, message);
        if (message.Reminder.Length > 0) return;
        var receiver = ActorKey.Of(message.Kind, message.Name);
        if (_lanes.Of(Lanes.Between(sender, receiver)) is { Count: >= LaneSizes.MaxCount } or { Bytes: >= LaneSizes.MaxBytes })
            throw Full($"{sender} has too many undelivered messages to {receiver}");
    }

    /// <summary>Whether messages of an actor to another are committed and not yet known to be delivered.</summary>
    public bool HasMessages(string sender, string receiver) =>
        _lanes.Bytes > 0 && _lanes.Of(Lanes.Between(sender, receiver)).Count > 0;

    public bool Fits(string sender, Call message) => BytesOf(sender, message) <= _leader.MaxCommandBytes;

    public void RequireFit(string sender, Call message)
    {
        var bytes = BytesOf(sender, message);
        if (bytes > _leader.MaxCommandBytes)
            throw new ActorDefinitionException(
                $"{sender} can't send {(message.IfRefused ?? message).Type}: it needs {bytes} bytes, and raft.max-command-bytes "
                + $"is {_leader.MaxCommandBytes}. Send the data in several messages.");
    }

    /// <summary>A message with an ifRefused can travel without its content, and then comes back.</summary>
    private static int BytesOf(string sender, Call message) => message.CalculateSize()
        - (message.IfRefused is null ? 0 : message.Message.Length) + Encoding.UTF8.GetByteCount(sender) + Overhead;

    /// <summary>A full outbox is not the handler's own refusal, so a message or reminder is tried again.</summary>
    private static Exception Full(string what) =>
        Outcomes.CallRefused($"{what}: try again later, and look for failed messages and effects.").ToException();
}
