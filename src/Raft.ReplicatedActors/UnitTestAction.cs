using System.Text.Json;

namespace Raft.ReplicatedActors;

/// <summary>
/// An action in a unit test, which has no codec. It shows the handler's own messages, so that they compare as the test expects.
/// Only a message that has changed since the call is replaced by a copy from that time.
/// </summary>
/// <param name="action">The action.</param>
internal sealed class UnitTestAction(ActorAction action) : RecordedAction(action)
{
    private readonly Func<ActorAction> _asSent = Remember(action);

    public override ActorAction Action => _asSent();

    private static Func<ActorAction> Remember(ActorAction action) => action switch
    {
        TellActor tell => Remember(tell),
        SetReminder set => Remember(set.Message, message => set with { Message = message }),
        SetReminderAt at => Remember(at.Message, message => at with { Message = message }),
        SetReminderEvery every => Remember(every.Message, message => every with { Message = message }),
        StartTimer start => Remember(start.Message, message => start with { Message = message }),
        PublishEvent publish => Remember(publish.Event, value => new PublishEvent(value)),
        SendBroadcast send => Remember(send.Message, message => send with { Message = message }),
        IEmitEffect emit => Remember(emit.Effect, emit.With),
        _ => () => action,
    };

    private static Func<ActorAction> Remember(TellActor tell)
    {
        var back = new Snapshot<ICommand?>(tell.IfRefused);
        return Remember(tell.Message, message => tell with { Message = message, IfRefused = back.Value });
    }

    private static Func<ActorAction> Remember<T>(T message, Func<T, ActorAction> actionOf)
    {
        var snapshot = new Snapshot<T>(message);
        return () => actionOf(snapshot.Value);
    }

    private sealed class Snapshot<T>(T original)
    {
        /// <summary>A node keeps the fields of tuples, too.</summary>
        private static readonly JsonSerializerOptions Options = new() { IncludeFields = true };

        private readonly string? _json = Write(original);
        private object? _copy;

        public T Value => _json is null || _json == Write(original) ? original : (T)(_copy ??= Read() ?? original!);

        /// <summary>The service may have a codec for what the default JSON can't handle.</summary>
        private static string? Write(object? value) =>
            value is null ? null : UserCode.OrDefault(() => JsonSerializer.Serialize(value, value.GetType(), Options));

        private object? Read() =>
            UserCode.OrDefault(() => JsonSerializer.Deserialize(_json!, original!.GetType(), Options)) is { } copy
            && Write(copy) == _json
                ? copy
                : null;
    }
}
