using Google.Protobuf;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>What an actor answers, and how the caller gets it.</summary>
internal static class Outcomes
{
    public static Outcome Done(ReadOnlyMemory<byte> result) => new() { Result = UnsafeByteOperations.UnsafeWrap(result) };

    public static Outcome Refused(string why) => new() { Refused = why };

    public static Outcome Failed(string why) => new() { Failed = why };

    /// <summary>The answer of an actor whose handler has thrown something other than a refusal.</summary>
    public static Outcome Failed(string kind, Exception failure) => Failed(failure is ActorDefinitionException
        ? failure.Message
        : $"{kind} failed ({failure.GetType().Name}); its state is unchanged. The log of the node has the exception.");

    /// <summary>The answer to a message that has no handler.</summary>
    public static Outcome Unknown(Call call, int version) => Refused(
        $"{call.Kind} does not handle {call.Type} in version {version} of its group. If it is new, raise the version when all "
        + "nodes run the new program.");

    /// <summary>Returns the result.</summary>
    /// <exception cref="ActorRefusedException">The actor refused.</exception>
    /// <exception cref="ActorFailedException">The actor failed.</exception>
    public static ReadOnlyMemory<byte> ResultOf(ReadOnlyMemory<byte> bytes) => ResultOf(Outcome.Parser.ParseFrom(bytes.Span));

    /// <inheritdoc cref="ResultOf(ReadOnlyMemory{byte})"/>
    public static ReadOnlyMemory<byte> ResultOf(Outcome outcome)
    {
        return outcome.OutcomeCase switch
        {
            Outcome.OutcomeOneofCase.Refused => throw new ActorRefusedException(outcome.Refused),
            Outcome.OutcomeOneofCase.Failed => throw new ActorFailedException(outcome.Failed),
            _ => outcome.Result.Memory,
        };
    }
}
