using System.Security.Cryptography;
using Google.Protobuf;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>What an actor answers, and how the caller gets it.</summary>
internal static class Outcomes
{
    /// <summary>Ends the type of a message that has lost its content. No handler has it, so every build refuses it.</summary>
    public const string TooLarge = "(too large)";

    /// <summary>Ends the refusal of a command with a key that the leader would misread. Callers get it as a failure.</summary>
    public const string KeyIsUnused = " The idempotency key does not keep this answer.";

    public static Outcome Done(ReadOnlyMemory<byte> result) => new() { Result = UnsafeByteOperations.UnsafeWrap(result) };

    public static Outcome Parse(ReadOnlyMemory<byte> bytes) =>
        Written.TryGet<Outcome>(bytes, out var outcome) ? outcome : Outcome.Parser.ParseFrom(bytes.Span);

    public static Outcome Refused(string why) => new() { Refused = why };

    public static Outcome Failed(string why) => new() { Failed = why };

    /// <summary>The answer of an actor whose handler has thrown something other than a refusal.</summary>
    public static Outcome Failed(string kind, Exception failure) => Failed(failure is ActorDefinitionException
        ? failure.Message
        : $"{kind} failed ({failure.GetType().Name}); its state is unchanged. The log of the node has the exception.");

    /// <summary>The answer to a message that has no handler.</summary>
    public static Outcome Unknown(Call call, int version) => new()
    {
        Refused = $"{call.Kind} does not handle {(call.FullType.Contains('<') ? call.FullType : call.Type)} in version "
            + $"{version} of its group. If it is new, raise the version when all nodes run the new program. If it was "
            + "renamed, give it its former name with [StoredName].",
        Setback = call.Type.EndsWith(TooLarge, StringComparison.Ordinal) ? Setback.None : Setback.Unsupported,
    };

    /// <summary>The answer to a message whose sender knew only one of the types that have its name here.</summary>
    public static Outcome Ambiguous(Call call, IEnumerable<string> names) => new()
    {
        Refused = $"{call.Kind} can't tell whether {call.Type} is {string.Join(" or ", names.Order(StringComparer.Ordinal))}: "
            + "update the sender, or handle a stored message with a build that has only its type.",
        Setback = Setback.Unsupported,
    };

    /// <summary>The answer of an actor whose state or message this build can't read.</summary>
    public static Outcome Unreadable(string why) => new() { Failed = why, Setback = Setback.Unsupported };

    /// <summary>The answer to a handler's call that the library refuses.</summary>
    public static Outcome CallRefused(string why) => new() { Refused = why, Setback = Setback.CallRefused };

    /// <inheritdoc cref="Setback.Behind"/>
    public static Outcome Behind() => new() { Refused = "An earlier message has failed.", Setback = Setback.Behind };

    /// <summary>Whether the handler has succeeded or refused on purpose, so that another attempt would be wrong.</summary>
    public static bool IsFinal(this Outcome outcome) => !outcome.HasFailed && outcome.Setback == Setback.None;

    /// <summary>Returns the exception for an answer without a result.</summary>
    public static Exception ToException(this Outcome outcome) => outcome.HasRefused
        ? new ActorRefusedException(outcome.Refused) { Outcome = outcome }
        : new ActorFailedException(outcome.Failed) { Outcome = outcome };

    /// <summary>Returns the answer that an exception stands for; null if it is not one of actors.</summary>
    public static Outcome? Of(Exception failure) => failure switch
    {
        ActorRefusedException refused => refused.Outcome as Outcome ?? Refused(refused.Message),
        ActorFailedException failed => failed.Outcome as Outcome ?? Failed(failed.Message),
        _ => null,
    };

    /// <summary>Returns the result.</summary>
    /// <exception cref="ActorRefusedException">The actor refused.</exception>
    /// <exception cref="ActorFailedException">The actor failed.</exception>
    public static ReadOnlyMemory<byte> ResultOf(ReadOnlyMemory<byte> bytes) => ResultOf(Parse(bytes));

    /// <inheritdoc cref="ResultOf(ReadOnlyMemory{byte})"/>
    /// <remarks>A result with a shape remembers its answer, so that the shape reaches whoever reads it.</remarks>
    public static ReadOnlyMemory<byte> ResultOf(Outcome outcome) =>
        outcome.HasRefused || outcome.HasFailed ? throw outcome.ToException()
        : outcome is { ResultShape.IsEmpty: true, ResultShapeId: 0 } ? outcome.Result.Memory
        : Written.From(outcome, outcome.Result.ToByteArray());

    /// <summary>Returns <see cref="Outcome.Requester"/> for a call.</summary>
    public static ByteString RequesterOf(Call call) => ByteString.CopyFrom(SHA256.HashData(call.Request.Span).AsSpan(0, 16));
}
