using Raft.Actors.Protocol;

namespace Raft.Actors.Sessions;

/// <summary>The first reply to a command, for attempts that arrive later.</summary>
/// <param name="First">The reply, without its result if that was dropped.</param>
/// <param name="IsDropped">Whether the result was dropped, because the stored results exceeded their limit.</param>
/// <param name="IsSkipped">Whether an operator had the command skipped, so that it never had a result.</param>
internal readonly record struct StoredReply(CommandApplied First, bool IsDropped, bool IsSkipped = false)
{
    /// <summary>Size of the result in bytes.</summary>
    public int Bytes => First.Result.Length;

    /// <summary>The answer to a later attempt. The command is never applied again, even if its result is lost.</summary>
    public ClientReply Reply => this switch
    {
        { IsSkipped: true } => new RequestRefused(
            RequestId: 0, $"An operator had the command at index {First.Index} skipped, so it had no effect. Don't repeat it."),
        { IsDropped: true } => new OutcomeUnknown(
            RequestId: 0, $"The command was applied at index {First.Index}, but its result is no longer stored.")
        { IsFinal = true },
        _ => First,
    };

    /// <summary>The reply without its result.</summary>
    public StoredReply Dropped() => this with { First = First with { Result = default }, IsDropped = true };
}
