using Raft.Actors.Protocol;

namespace Raft.Actors.Clients;

/// <summary>Turns the reply that has completed a request into what its caller gets.</summary>
internal static class ClientResults
{
    public static Applied<ReadOnlyMemory<byte>> AppliedOf(ClientReply reply)
    {
        var applied = (CommandApplied)reply;
        return new(applied.Index, applied.Term, applied.Result);
    }

    public static Answered<ReadOnlyMemory<byte>> AnsweredOf(ClientReply reply)
    {
        var answered = (QueryAnswered)reply;
        return new(answered.AppliedIndex, answered.Result);
    }
}
